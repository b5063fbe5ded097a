package workspace

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/home"
	"6.824/main/lab/internal/suites"
	"6.824/main/lab/internal/testbin"
)

// The newer labs are in a module of their own, and their cases name packages from there.
func TestSuiteOfACase(t *testing.T) {
	root, err := home.Find(t.Context())
	require.NoError(t, err)
	c := testbin.Case{Case: "raft/TestFigure82C", Package: "./raft"}
	require.Equal(t, filepath.Join(root, "raft"), suiteOf(c, root))
	require.Equal(t, "raft", suiteOf(c, t.TempDir()))
	c = testbin.Case{Case: "lock/TestTwoLocks", Package: "./kvsrv1/lock/locktest/tinylock"}
	require.Equal(t, filepath.Join(root, suites.NewerDir, c.Package), suiteOf(c, root))
}
