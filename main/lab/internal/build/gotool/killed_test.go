//go:build unix

package gotool

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// A failed build would make lab go on without stalls, or call the lab broken.
func TestAKilledBuildRunsAgain(t *testing.T) {
	for _, death := range []string{
		"kill -TERM $$",
		"echo 'fatal error: runtime: out of memory' >&2; exit 1",
		"echo 'raft: /go/pkg/tool/linux_amd64/compile: signal: killed' >&2; exit 1",
	} {
		dir := t.TempDir()
		script := "if mkdir died; then " + death + "; fi"
		require.NoError(t, os.WriteFile(filepath.Join(dir, "script"), []byte(script), 0o644))
		tool := Tool{path: "/bin/sh", dir: dir}
		require.NoError(t, tool.compile(t.Context(), "raft", dir, BuildOptions{},
			[]string{"script"}))
		require.DirExists(t, filepath.Join(dir, "died"))
	}
}
