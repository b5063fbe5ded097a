package atomicfile

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWorkIsKeptIfTheTargetCannotBeReplaced(t *testing.T) {
	name := filepath.Join(t.TempDir(), "grades")
	err := Replace(name, func(w io.Writer) error {
		require.NoError(t, os.MkdirAll(filepath.Join(name, "in the way"), 0o755))
		_, err := io.WriteString(w, "an hour of work")
		return err
	})
	require.Error(t, err)
	_, kept, _ := strings.Cut(err.Error(), "the new contents are in ")
	text, err := os.ReadFile(kept)
	require.NoError(t, err)
	require.Equal(t, "an hour of work", string(text))
}
