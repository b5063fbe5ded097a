//go:build unix && !race

package manual

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
)

func TestCommandsWork(t *testing.T) {
	tier.Long(t, "it builds and runs every lab")
	repository, err := filepath.Abs(root)
	require.NoError(t, err)
	bin := t.TempDir()
	build := exec.CommandContext(t.Context(), "go", "build", "-o", bin, "6.824/main/lab")
	out, err := build.CombinedOutput()
	require.NoError(t, err, "%s", out)
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	t.Setenv("REPO", repository)
	t.Setenv("FIXTURES", filepath.Join(repository, "main/lab/internal/build/course/testdata"))
	t.Setenv("LAB_CACHE", cmp.Or(os.Getenv("LAB_CACHE"), t.TempDir()))
	t.Setenv(tier.Variable, "")

	for _, s := range sessions(t) {
		t.Run(s.Name, func(t *testing.T) {
			if s.NotRun != "" {
				t.Skip(s.NotRun)
			}
			work := t.TempDir()
			require.NoError(t, os.Mkdir(filepath.Join(work, "here"), 0o777))
			t.Setenv("WORK", work)
			t.Setenv("LAB_TRACES", filepath.Join(work, "lab.trace"))
			for _, step := range s.Steps {
				s.run(t, step)
			}
		})
	}
}

// run runs a step. It ends the test only if a preparation fails.
func (s session) run(t *testing.T, st step) {
	script := s.script(st)
	began := time.Now()
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
	cmd.Dir = os.ExpandEnv(cmp.Or(st.In, s.In, "$WORK/here"))
	out, err := cmd.CombinedOutput()
	t.Logf("%.1f s: %s", time.Since(began).Seconds(), script)
	if st.Command == "" {
		require.NoError(t, err, "%s", out)
		return
	}
	assert.Equal(t, st.Status, cmd.ProcessState.ExitCode(), "%s: %v\n%s", script, err, out)
	// go test reports these with the status of a pass, or of a failed test.
	const nothingRan = `\[(no tests to run|no test files|build failed|setup failed)\]|` +
		`flag provided but not defined`
	assert.NotRegexp(t, nothingRan, string(out), script)
}
