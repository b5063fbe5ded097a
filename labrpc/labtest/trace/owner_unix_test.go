//go:build unix

package trace

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEachUserHasADirectory(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	me, other := os.Getuid(), os.Getuid()+1
	mine, theirs := userDir(me), userDir(other)
	require.NotEqual(t, mine, theirs)
	require.NoError(t, os.Mkdir(mine, 0o755))
	require.Equal(t, mine, userDir(me))
	require.NoError(t, os.Mkdir(theirs, 0o755))
	require.Equal(t, theirs+"-2", userDir(other), "a directory of another owner was used")
}
