package browser

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/trace"
)

// reader opens a page on a laptop. When the test ends, the console must be silent.
func reader(t *testing.T, url string) *player {
	t.Helper()
	p := &player{t: t, tab: start(t, 1280, 800)}
	said := listen(t, p.tab)
	t.Cleanup(func() { said.quiet(t) })
	p.do(chromedp.EmulateViewport(1280, 800), open(url))
	return p
}

// reload loads the page again, as the browser's button does.
func (p *player) reload() {
	p.t.Helper()
	p.do(chromedp.Reload(), chromedp.WaitReady(chromedp.CSS("html[data-ready=true]")))
}

// texts returns the texts of all elements that a selector matches.
func texts(t testing.TB, tab context.Context, selector string) []string {
	t.Helper()
	return eval[[]string](t, tab,
		fmt.Sprintf("[...document.querySelectorAll(%q)].map(e => e.textContent.trim())", selector))
}

// longLogs returns the page of three Raft servers whose logs differ in their last entries. Each
// event number has two rows, as when the scenario annotates an event.
func longLogs(t *testing.T) string {
	t.Helper()
	tr := &trace.Trace{Footer: &trace.Footer{OK: true}, Header: trace.Header{
		Version: trace.Version, Suite: "raft", Scenario: "TestX", Again: "go test"}}
	for i, role := range []string{"pre-candidate", "leader", "candidate"} {
		log := slices.Repeat([]map[string]int{{"Term": 1}}, 120+i)
		state, err := json.Marshal(map[string]any{"Role": role, "Term": 2, "VotedFor": 1,
			"CommitIndex": 120, "LastIndex": len(log), "From": 1, "Log": log})
		require.NoError(t, err)
		e := trace.Event{Seq: i, At: time.Duration(i) * time.Second, Kind: "start",
			Node: fmt.Sprint("raft/", i)}
		tr.Events = append(tr.Events, e)
		e.Kind, e.State = "shown", state
		tr.Events = append(tr.Events, e)
	}
	return pageOf(t, tr)
}

func TestStorySaysWhenTheAddedFaultsEnded(t *testing.T) {
	url, _ := page(t,
		record(t, "kvraft", "TestConcurrent3A", 1, "-lab.inject=isolate=leader@1s..4s"))
	p := reader(t, url)
	press(t, p.tab, kb.End)
	shoot(t, p.tab, "faults-ended")
	require.Regexp(t, `the last added fault ended at 4s, and the next answer came at 4(\.\d+)?s`,
		text(t, p.tab, "#story"))
	require.NotContains(t, text(t, p.tab, "#story"), "all faults have ended")
}

func TestAddressNamesTheSelectedRow(t *testing.T) {
	p := reader(t, longLogs(t))
	p.do(chromedp.Click(chromedp.CSS("#story a")))
	selected := text(t, p.tab, "#selected")
	require.Contains(t, selected, "leader of term 2")
	require.Equal(t, p.attribute("#story a", "href"), eval[string](t, p.tab, "location.hash"))
	p.reload()
	shoot(t, p.tab, "address")
	assert.Equal(t, selected, text(t, p.tab, "#selected"))

	for _, hash := range []string{"2", "99", "2.5", "x"} { // only the first names a row
		run(t, p.tab, fmt.Sprintf("location.hash = %q", hash))
		require.Eventually(t, func() bool {
			return eval[bool](t, p.tab, "view.sel === 4 && location.hash === '#2'")
		}, 10*time.Second, 10*time.Millisecond, hash)
	}
}

func TestStateShowsTheEndsOfTheLogs(t *testing.T) {
	p := reader(t, longLogs(t))
	reveal(t, p.tab, "state")
	for _, width := range []int64{1280, 800, 390} {
		p.do(chromedp.EmulateViewport(width, 800))
		press(t, p.tab, kb.End)
		run(t, p.tab, "at('state').scrollIntoView()")
		shoot(t, p.tab, fmt.Sprint("logs-", width))
		assert.Subset(t, texts(t, p.tab, "#lens th"), []string{"role", "118", "122"}, width)
		assert.Zero(t, eval[int](t, p.tab, `Math.max(...[...document.querySelectorAll('.wide')]
			.map(e => e.scrollWidth - e.clientWidth))`), "pixels out of view at %d", width)
	}
}

func TestRepeatedTaskIsMarked(t *testing.T) {
	url, _ := page(t, record(t, "mr", "TestWordCount", 1, "-lab.inject=crash=worker@map"))
	p := reader(t, url)
	assert.Regexp(t, `^Added faults: crash=worker@map\. .*: nothing fails`,
		text(t, p.tab, ".about"))
	const repeated = "story.lines.filter(l => l.text.endsWith(' again'))"
	require.Equal(t, 1, eval[int](t, p.tab, repeated+".length"))
	run(t, p.tab, "choose("+repeated+"[0].i), diagram.show(view.sel, true)")
	shoot(t, p.tab, "repeated-task")
	require.Regexp(t, `is given map \d again`, text(t, p.tab, "#story .fault[aria-current]"))
	require.Regexp(t, `map \d again`, fmt.Sprint(textsInView(t, p.tab)))
}

func TestSmallControlsOfARunsPage(t *testing.T) {
	p := reader(t, longLogs(t))
	assert.Contains(t, text(t, p.tab, "#plot"), "nothing to time")

	press(t, p.tab, kb.Home)
	press(t, p.tab, kb.ArrowDown+kb.ArrowDown)
	assert.Contains(t, texts(t, p.tab, "#selected")[0], "candidate of term 2")
	press(t, p.tab, kb.ArrowUp)
	assert.Contains(t, texts(t, p.tab, "#selected")[0], "leader of term 2")

	press(t, p.tab, "d")
	p.reload()
	assert.Equal(t, "dark", eval[string](t, p.tab, "document.documentElement.dataset.theme ?? ''"))
	legible(t, p.tab)

	clipboards := map[string]string{"copied": "{writeText() {}}", "selected": "{}"}
	for says, clipboard := range clipboards {
		run(t, p.tab,
			"Object.defineProperty(navigator, 'clipboard', {configurable: true, value: "+
				clipboard+"})")
		p.do(chromedp.Click(chromedp.CSS("#copy")))
		drawn(t, p.tab)
		assert.Contains(t, text(t, p.tab, "#copy"), says)
		if says == "selected" {
			assert.Equal(t, "go test", eval[string](t, p.tab, "String(getSelection())"))
		}
	}
	shoot(t, p.tab, "small-controls")
}

func TestPageOfASweep(t *testing.T) {
	dir := t.TempDir()
	command(t, dir, "test", "./kvraft", "-count=1", "-run", "^TestConcurrent3A$", "-lab.seeds=2",
		"-lab.inject=drop=0%,30%", "-lab.page="+dir)
	tab := start(t, 390, 800)
	defer listen(t, tab).quiet(t)
	require.NoError(t, chromedp.Do(tab, chromedp.EmulateViewport(390, 800),
		chromedp.Navigate("file://"+filepath.Join(dir, "sweep.html"))))
	shoot(t, tab, "sweep")
	titles := texts(t, tab, "svg:has(polyline) > text:first-of-type")
	require.NotEmpty(t, titles)
	require.Equal(t, texts(t, tab, "th")[1:], titles, "a chart for each figure of the table")
	require.Zero(t, eval[int](t, tab,
		"document.documentElement.scrollWidth - document.documentElement.clientWidth"))
}
