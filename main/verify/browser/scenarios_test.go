package browser

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
)

// scenarioTest matches a test that runs the scenario of its name.
var scenarioTest = regexp.MustCompile(`func (Test\w+)\(t \*testing\.T\) +\{ suite\.Test\(t\) \}`)

// scenariosOf returns the names of the scenarios that the package in dir runs.
func scenariosOf(t *testing.T, dir string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	require.NoError(t, err)
	var names []string
	for _, file := range files {
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, match := range scenarioTest.FindAllSubmatch(source, -1) {
			names = append(names, string(match[1]))
		}
	}
	require.NotEmpty(t, names)
	return names
}

// unexplainedLosses lists the messages that a fault has lost, though the page shows none by then.
const unexplainedLosses = `[...Array(run.n).keys()]
	.filter(i => run.cause[i] >= 0 && run.kind(i).endsWith('dropped'))
	.filter(i => ['cut', 'drop', 'hook', 'unreliable', 'queue full'].includes(run.text(i)))
	.filter(i => !faults.all.some(f => f.From <= run.at[i] && run.at[run.cause[i]] <= f.To))
	.slice(0, 3).map(i => seconds(run.at[i]) + ' ' + what(i))`

// requireSoundPage opens a page, and shows its state at the start and at the end.
func requireSoundPage(t *testing.T, tab context.Context, url string) {
	t.Helper()
	require.NoError(t, chromedp.Do(tab, chromedp.Navigate(url)))
	require.True(t, eval[bool](t, tab, "'ready' in document.documentElement.dataset"),
		"the page's program has stopped")
	run(t, tab, "diagram.drawNow()")
	require.NotRegexp(t, `undefined|NaN|\[object|%!`,
		eval[string](t, tab, "at('story').textContent"))
	require.Empty(t, eval[[]string](t, tab, unexplainedLosses))
	shoot(t, tab, filepath.Base(filepath.Dir(t.Name()))+"-"+filepath.Base(t.Name()))
	run(t, tab, "toggles.set('state', true), choose(run.n - 1), diagram.drawNow()")
}

func TestPageOfEveryScenario(t *testing.T) {
	tier.Long(t, "it records and opens more than 400 runs")
	for _, lab := range []string{"raft", "kvraft", "shardctrler", "shardkv", "mr", "pow"} {
		t.Run(lab, func(t *testing.T) {
			source, build := filepath.Join("../../..", lab), t.TempDir()
			program := filepath.Join(build, "lab.test")
			command(t, build, "test", "-vet=off", "-c", "-o", program, "./"+lab)
			tab := start(t, 1366, 800)
			defer listen(t, tab).quiet(t)
			for _, scenario := range scenariosOf(t, source) {
				t.Run(scenario, func(t *testing.T) {
					dir := t.TempDir()
					c := exec.Command(program, "-test.run=^"+scenario+"$", "-lab.seed=1",
						"-lab.trace="+dir)
					c.Dir = source
					out, err := c.CombinedOutput()
					require.NoError(t, err, "%s", out)
					traces, err := filepath.Glob(filepath.Join(dir, "*.jsonl"))
					require.NoError(t, err)
					if len(traces) == 0 {
						t.Skip("the reference skips it, or it needs -race")
					}
					url, _ := page(t, traces[0])
					requireSoundPage(t, tab, url)
				})
			}
		})
	}
}
