package gotest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/shell"
)

func TestCommandsWorkFromTheRoot(t *testing.T) {
	defer func(was string) { packageDir = was }(packageDir)
	root := t.TempDir()
	nested := filepath.Join(root, "a module")
	require.NoError(t, os.Mkdir(nested, 0o755))
	for _, module := range []string{root, nested} {
		require.NoError(t, os.WriteFile(filepath.Join(module, "go.mod"), nil, 0o644))
	}
	for in, want := range map[string]string{
		root:                          "go test . -v",
		filepath.Join(root, "a", "b"): "go test ./a/b -v",
		filepath.Join(nested, "c"):    "go test -C " + shell.Path(nested) + " ./c -v",
	} {
		packageDir = in
		require.Equal(t, want, strings.Replace(Command("-v"), " -race", "", 1))
	}
}
