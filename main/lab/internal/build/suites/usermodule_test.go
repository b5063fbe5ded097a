package suites

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/gotool"
)

func TestModuleThatGoWorkLeavesOutIsAnError(t *testing.T) {
	above := t.TempDir()
	for name, text := range map[string]string{"go.work": "go 1.22\nuse ./other\n",
		"other/go.mod": "module other\ngo 1.22\n", "mine/go.mod": "module mine\ngo 1.22\n"} {
		file := filepath.Join(above, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
		require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
	}
	tool, err := gotool.Find()
	require.NoError(t, err)
	c, mine := &Catalog{tool: tool}, filepath.Join(above, "mine")

	t.Setenv("GOWORK", "")
	_, _, err = c.ResolveInUserModule(t.Context(), mine, mine, "raft")
	require.ErrorContains(t, err, "go.work")

	t.Setenv("GOWORK", "off")
	_, _, err = c.ResolveInUserModule(t.Context(), mine, mine, "raft")
	require.NoError(t, err)
}
