package workspace

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/gotool"
	"6.824/main/lab/internal/home"
	"6.824/main/lab/internal/skeleton"
)

func TestModuleOfAnotherMachineGetsALibrary(t *testing.T) {
	root, err := home.Find(t.Context())
	require.NoError(t, err)
	dir := filepath.Join(t.TempDir(), "mine")
	require.NoError(t, skeleton.Write("raft", dir, root))
	require.NoError(t, os.Remove(filepath.Join(dir, "go.sum")))
	// As release 4ec09759 wrote it on Windows.
	const mod = "module example.com/raft\r\n\r\ngo 1.26\r\n\r\nrequire 6.824 v0.0.0\r\n\r\n" +
		"replace 6.824 => \"C:/Users/li/6.824\"\r\n\r\ntool 6.824/main/lab\r\n"
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte(mod), 0o644))
	tool, err := gotool.Find()
	require.NoError(t, err)
	var warnings []string
	l := &lender{tool: tool, root: root, scratch: t.TempDir(), files: map[string]string{},
		warn: func(text string) { warnings = append(warnings, text) }}
	tool = tool.WithModFiles(func(dir string) string { return l.modFile(t.Context(), dir) })
	for range 2 {
		found, err := tool.In(dir).List(t.Context(), "6.824/raft/rafttest")
		require.NoError(t, err)
		require.Equal(t, filepath.Join(root, "raft", "rafttest"), found[0].Dir)
	}
	require.Len(t, warnings, 1)
	require.Contains(t, warnings[0], "lab new -update ")
	after, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	require.NoError(t, err)
	require.Equal(t, mod, string(after))
}
