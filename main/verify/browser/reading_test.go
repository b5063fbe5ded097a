package browser

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/trace"
)

// sel is the selected event, as a short description.
func sel(t *testing.T, tab context.Context) string {
	t.Helper()
	return eval[string](t, tab, "what(view.sel)")
}

// below returns how far an element's lower edge is from the window's; negative above it.
func below(t *testing.T, tab context.Context, selector string) float64 {
	t.Helper()
	return eval[float64](t, tab,
		fmt.Sprintf("document.querySelector(%q).getBoundingClientRect().bottom - innerHeight", selector))
}

// TestFirstSight reads the page of a run that passed, as somebody who has never seen one: a line
// that explains it, a legend, a story whose lines lead to events, and after one click the state,
// all without scrolling.
func TestFirstSight(t *testing.T) {
	path := record(t, "raft", "TestSwarm", 1)
	for _, size := range [][2]int{{1400, 900}, {1280, 720}} {
		t.Run(fmt.Sprintf("%dx%d", size[0], size[1]), func(t *testing.T) {
			tab := start(t, size[0], size[1])
			said := listen(t, tab)
			url, _ := page(t, path)
			require.NoError(t, chromedp.Do(tab, open(url)))
			shoot(t, tab, fmt.Sprintf("first-%d", size[0]))
			require.Contains(t, text(t, tab, "#hint"), "Each row is a node")
			reveal(t, tab, "state")
			require.Less(t, below(t, tab, "#lens tr:nth-child(4)"), 0.0, "the state is in sight")

			legend := text(t, tab, "#legend")
			for _, sign := range []string{"request", "reply", "lost", "call failed", "fault active",
				"leader", "T2: term 2"} {
				require.Contains(t, legend, sign)
			}

			require.Regexp(t, `^fault began: `, sel(t, tab), "it opens at the first fault")
			run(t, tab,
				"[...document.querySelectorAll('#story a')].find(a => a.textContent.includes('becomes leader')).click()")
			require.Contains(t, sel(t, tab), "leader of term")
			require.Contains(t, text(t, tab, "#story a[aria-current]"), "becomes leader")
			press(t, tab, "n")
			require.NotContains(t, text(t, tab, "#story a[aria-current]"), "undefined")
			said.quiet(t)
		})
	}
}

// TestPlay lets the page step by itself, until a key takes over.
func TestPlay(t *testing.T) {
	tab := start(t, 1400, 900)
	url, _ := page(t, record(t, "raft", "TestFigure8Exactly", 1))
	require.NoError(t, chromedp.Do(tab, open(url)))
	begin := eval[int](t, tab, "view.sel")
	press(t, tab, " ")
	require.Eventually(t, func() bool { return eval[int](t, tab, "view.sel") > begin+2 },
		10*time.Second, 20*time.Millisecond)
	press(t, tab, kb.ArrowLeft)
	require.Equal(t, "false", eval[string](t, tab, "at('play').getAttribute('aria-pressed')"))
	require.Equal(t, 0, eval[int](t, tab, "playing"))
}

// TestFilterHelp types a filter that matches nothing, and gets conditions that match something in
// this lab.
func TestFilterHelp(t *testing.T) {
	tab := start(t, 1400, 900)
	url, _ := page(t, record(t, "mr", "TestSwarm", 1))
	require.NoError(t, chromedp.Do(tab, open(url)))
	require.Contains(t, eval[string](t, tab, "at('filter').placeholder"), "node:mr/")
	require.NotContains(t, eval[string](t, tab, "at('filter').placeholder"), "raft")
	require.NoError(t, chromedp.Do(tab, chromedp.KeyEvent("/node:raft/0")))
	require.Equal(t, "node:raft/0", eval[string](t, tab, "at('filter').value"),
		"the slash is not in it, the first key is")
	require.NoError(t, chromedp.Do(tab, chromedp.WaitVisible(chromedp.CSS("#suggestions"))))
	require.Contains(t, text(t, tab, "#suggestions"), "node:mr/coordinator")
	legible(t, tab)
	shoot(t, tab, "suggestions")
	require.NoError(t, chromedp.Do(tab, chromedp.Click(chromedp.CSS("#suggestions button"))))
	require.True(t, eval[bool](t, tab, "at('suggestions').hidden"))
	require.Regexp(t, `^[1-9][\d,]* events?$`, text(t, tab, "#matches"))
}

// TestLabels looks at the texts on the diagram: none is below a dot.
func TestLabels(t *testing.T) {
	tab := start(t, 1400, 900)
	url, _ := page(t, record(t, "pow", "TestPartition", 1))
	require.NoError(t, chromedp.Do(tab, open(url)))
	reveal(t, tab, "state")
	press(t, tab, kb.End)
	legible(t, tab)
	require.LessOrEqual(t, eval[float64](t, tab,
		"document.querySelector('#lens svg').getBoundingClientRect().right - document.getElementById('state').getBoundingClientRect().right"),
		0.0, "the tips of the ledger are in sight")
	shoot(t, tab, "ledger")
}

// TestPartialLinearizations points at operations: at one that is in the longest order, and at one
// that only another order has.
func TestPartialLinearizations(t *testing.T) {
	tr := &trace.Trace{Header: trace.Header{Version: trace.Version, Suite: "kvraft", Scenario: "TestX"},
		Footer: &trace.Footer{Check: "linearizability"}}
	for i, e := range []trace.Event{
		{Kind: "invoke", Node: "client/0"}, {Kind: "invoke", Node: "client/1"},
		{Kind: "return", Node: "client/0"}, {Kind: "return", Node: "client/1"},
		{Kind: "invoke", Node: "client/2"}, {Kind: "return", Node: "client/2"},
	} {
		e.Seq, e.At = i, time.Duration(i)*time.Millisecond
		e.State = []byte(`{"Kind":"get","Key":"k"}`)
		tr.Events = append(tr.Events, e)
	}
	op := func(client string) trace.Operation { return trace.Operation{Client: client} }
	tr.Orders = []trace.Order{{Order: []trace.Operation{op("client/1"), op("client/0")},
		Left: []trace.Operation{op("client/2")}, Breaks: []trace.Operation{op("client/2")},
		Partial: [][]trace.Operation{{op("client/2")}}}}
	tab := start(t, 1400, 900)
	require.NoError(t, chromedp.Do(tab, open(pageOf(t, tr))))
	for lane, want := range [][]int{{1, 0}, {1, 0}, {2}} {
		spot := eval[[]float64](t, tab, fmt.Sprintf(
			`(() => { const s = document.getElementById('scroll').getBoundingClientRect(), op = lenses.find(l => l.ops).ops[%d], [x, y] = diagram.place(op.from); return [s.left + x + 6, s.top + y + 4]; })()`, lane))
		require.NoError(t, chromedp.Do(tab, chromedp.MouseEvent("mouseMoved", spot[0], spot[1])))
		drawn(t, tab)
		require.Equal(t, want, eval[[]int](t, tab, "diagram.hovered().order().map(p => p.lane)"), lane)
		shoot(t, tab, fmt.Sprintf("order-%d", lane))
	}
}
