package handout

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/gotool"
)

// updated returns a workflow after an update of its module.
func updated(t *testing.T, workflow string) string {
	dir := t.TempDir()
	require.NoError(t, writeFiles(dir, bundle.Files{workflowFile: []byte(workflow)}))
	require.NoError(t, updateWorkflow(dir, true))
	got, err := os.ReadFile(filepath.Join(dir, workflowFile))
	require.NoError(t, err)
	return string(got)
}

func TestUpdateRaisesAWorkflowsOldGo(t *testing.T) {
	needed := `"` + gotool.MinVersion[len("go"):] + `"`
	for _, layout := range []string{
		strings.Replace(string(labWorkflow(".")), needed, "VERSION", 1),
		"# mine, for 1.26\r\n    go-version: VERSION\r\n    cache: false\r\n",
		"    go-version: VERSION # pinned\n",
		"    go-version: VERSION",
	} {
		require.Contains(t, layout, "VERSION")
		for _, had := range []string{`"1.26"`, `"1.26.8"`, `1.26.x`, `'1.9'`, `"1.26.0-rc.1"`,
			`"1.26.*"`, `1.26rc1`} {
			workflow := strings.Replace(layout, "VERSION", had, 1)
			require.Equal(t, strings.Replace(layout, "VERSION", needed, 1), updated(t, workflow))
		}
	}
}

func TestUpdateLeavesOtherWorkflowsAlone(t *testing.T) {
	for _, workflow := range []string{
		string(labWorkflow(".")),
		`  go-version: "1.99"`,
		`  go-version: stable`,
		`  go-version: "1.26 || 1.27"`,
		`  go-version: "1.25, 1.26"`,
		`  min-go-version: 1.22`,
		`  # was go-version: 1.25`,
		`  run: echo "go-version: 1.26"`,
		"matrix:\n  go-version: [1.26, 1.27]\n  exclude:\n  - os: windows\n    go-version: 1.26\n",
	} {
		require.Equal(t, workflow, updated(t, workflow))
	}
}

func TestUpdateGoesOnIfTheWorkflowIsUnreadable(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Join(dir, workflowFile), 0o755))
	require.NoError(t, updateWorkflow(dir, true))
}
