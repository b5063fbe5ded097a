package handout

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/gotool"
)

func TestUpdateRaisesOnlyAWorkflowsOldGo(t *testing.T) {
	needed := `"` + gotool.MinVersion[len("go"):] + `"`
	workflow := func(version string) string {
		return "# mine, for 1.26\r\n    go-version: " + version + "\r\n    cache: false\r\n"
	}
	for had, want := range map[string]string{
		`"1.26"`: needed, `"1.26.8"`: needed, `1.26.x`: needed, `'1.9'`: needed,
		`"1.26.0-rc.1"`: needed, `"1.26.*"`: needed, `1.26rc1`: needed,
		"1.26 # pinned": needed + " # pinned", "1.26 }": needed + " }",
		needed: needed, `"1.99"`: `"1.99"`, "stable": "stable",
		`"1.26 || 1.27"`: `"1.26 || 1.27"`, "[1.26, 1.27]": "[1.26, 1.27]",
	} {
		dir := t.TempDir()
		require.NoError(t, writeFiles(dir, bundle.Files{workflowFile: []byte(workflow(had))}))
		require.NoError(t, updateWorkflow(dir, true))
		got, err := os.ReadFile(filepath.Join(dir, workflowFile))
		require.NoError(t, err)
		require.Equal(t, workflow(want), string(got), had)
	}
}

func TestUpdateGoesOnIfTheWorkflowIsUnreadable(t *testing.T) {
	for _, obstacle := range []string{".github", workflowFile + "/file"} {
		dir := t.TempDir()
		require.NoError(t, writeFiles(dir, bundle.Files{obstacle: []byte("mine")}))
		require.NoError(t, updateWorkflow(dir, true), obstacle)
		require.FileExists(t, filepath.Join(dir, obstacle))
	}
}
