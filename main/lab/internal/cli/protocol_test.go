package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

// newRegister begins a protocol. It returns a correct one, one with a bug that needs a node to be
// silent for longer than the others' patience, and a function that runs such code.
func newRegister(t *testing.T) (correct, wrong string,
	run func(want int, code string, args ...string) string) {
	tier.Long(t, buildsCode)
	correct = readFile(t, "testdata/protocols/abd.go.txt")
	wrong = strings.Replace(correct, "then(latest) // without", "then(v) // without", 1)
	dir := filepath.Join(t.TempDir(), "abd")
	onCode(t, command.Success, "", "new", "protocol", dir)
	return correct, wrong, func(want int, code string, args ...string) string {
		t.Helper()
		require.NoError(t, os.WriteFile(filepath.Join(dir, "protocol.go"), []byte(code), 0o644))
		status, out, errOut := labIn(t, t.Context(), dir, append([]string{"run"}, args...)...)
		require.Equal(t, want, status, out+errOut)
		return out
	}
}

func TestStarterOutlastsTimeouts(t *testing.T) {
	tier.Long(t, buildsCode)
	correct, wrong, run := newRegister(t)
	run(command.Success, correct, "-seeds=10")
	run(command.Success, wrong, "./TestRestarts", "-seeds=20")
	run(command.Failure, wrong, "./TestOutages", "-seeds=20", "-shrink=false")
	run(command.Failure, wrong, "./TestTakeovers", "-seeds=20", "-shrink=false")
}

func TestStarterSeesLostPuts(t *testing.T) {
	correct, _, run := newRegister(t)
	forgetful := strings.Replace(correct, "n.disk.Sync()", "", 1)
	require.Contains(t, run(command.Failure, forgetful, "./TestLastPuts", "-seeds=10",
		"-shrink=false"), "linearizability")
}

func TestFixedNeedsTheSavedCaseToPass(t *testing.T) {
	tier.Long(t, buildsCode)
	correct, wrong, run := newRegister(t)
	out := run(command.Failure, wrong, "./TestTakeovers", "-seeds=20")
	saved := regexp.MustCompile(`lab replay .*\.case`).FindString(out)
	require.NotEmpty(t, saved, out)

	// Here the seeds pass, as after a change of a timer, but the case does not.
	const inCase = `if strings.Contains(strings.Join(os.Args, " "), "-lab.replay") { latest = v }; `
	hidden := strings.NewReplacer(`"time"`, `"os"; "time"`,
		"then(latest) // without", inCase+"then(latest) // without").Replace(correct)
	out = run(command.Failure, hidden, "./TestTakeovers", "-seeds=20")
	require.Regexp(t, `red on a closer look: .*\n +again +.*`+regexp.QuoteMeta(saved), out)
	require.Contains(t, out, "FAIL: 20 seeds of 1 scenario pass, but a saved case")
	require.NotContains(t, out, "fixed since")
	require.Contains(t, run(command.Success, correct, "./TestTakeovers", "-seeds=20"),
		"fixed since the last run")
}

func TestBugThatASearchHasFoundIsLookedForAgain(t *testing.T) {
	tier.Long(t, buildsCode)
	correct, wrong, run := newRegister(t)
	run(command.Failure, wrong, "./TestTakeovers", "-for=10m", "-failfast", "-jobs=1")
	out := run(command.Success, correct, "./TestTakeovers", "-for=10m", "-seeds=1")
	require.Regexp(t, `not seen in \d+ seeds; before`, out)
}
