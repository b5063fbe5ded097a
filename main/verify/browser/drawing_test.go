package browser

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/trace"
)

// traceOf numbers events, and returns a run that passed and has them all in one instant.
func traceOf(events ...trace.Event) *trace.Trace {
	for i := range events {
		events[i].Seq = i
		events[i].At = time.Second
	}
	return &trace.Trace{
		Header: trace.Header{Version: trace.Version, Suite: "lab", Scenario: "TestX"},
		Events: events,
		Footer: &trace.Footer{OK: true},
	}
}

func reportOf(node, state string) trace.Event {
	return trace.Event{Kind: trace.KindReport, Node: node, State: json.RawMessage(state)}
}

// colorAfter returns the color of the diagram between event i and the next. y is an expression.
func colorAfter(t *testing.T, tab context.Context, i int, y string) string {
	t.Helper()
	return eval[string](t, tab, fmt.Sprintf(`(() => {
		diagram.drawNow();
		const copy = new OffscreenCanvas(1, 1).getContext('2d');
		copy.drawImage(at('diagram'), -Math.round(plane.X(%d) + 7), -Math.round(%s));
		return 'rgb(' + copy.getImageData(0, 0, 1, 1).data.slice(0, 3).join(', ') + ')';
	})()`, i, y))
}

func TestDiagramShowsFaultsWhileTheyLast(t *testing.T) {
	const (
		leads     = `{"Role":"leader","Term":2,"LastIndex":0}`
		partition = "1.000000s for 1s partition a b | c"
		faultRow  = "plane.top + 1"
	)
	note := trace.Event{Kind: trace.KindNote, Node: "b"}
	tr := traceOf([]trace.Event{
		0:  reportOf("a", leads),
		1:  {Kind: trace.KindBegan, Text: "1.000000s restart c"},
		2:  {Kind: trace.KindRestart, Node: "c"},
		3:  {Kind: trace.KindBegan, Text: partition},
		4:  note,
		5:  {Kind: trace.KindEnded, Text: partition},
		6:  {Kind: trace.KindCrash, Node: "a"},
		7:  {Kind: trace.KindRestart, Node: "a"},
		8:  reportOf("a", leads),
		9:  {Kind: trace.KindBegan, Text: "1.000000s isolate b"},
		10: {Kind: trace.KindBegan, Text: "1.000000s for 9ms cut a → b"},
		11: note,
	}...)
	tab := start(t, 1366, 800)
	defer listen(t, tab).quiet(t)
	require.NoError(t, chromedp.Do(tab, open(pageOf(t, tr))))
	blank := eval[string](t, tab, "ink.color('--back')")
	green := eval[string](t, tab, "ink.color('--leader')")

	for i, hasFault := range map[int]bool{0: false, 2: false, 4: true, 6: false, 11: true} {
		require.Equal(t, hasFault, colorAfter(t, tab, i, faultRow) != blank, "event %d", i)
	}
	for i, isLeader := range map[int]bool{4: true, 6: false, 7: false, 8: true} {
		require.Equal(t, isLeader, colorAfter(t, tab, i, "plane.Y(0)") == green, "event %d", i)
	}
	require.Equal(t, blank, colorAfter(t, tab, 4, "plane.Y(1) + 20"), "the larger side")
	require.NotEqual(t, blank, colorAfter(t, tab, 4, "plane.Y(2) + 20"), "the smaller side")
	require.Contains(t, textsInView(t, tab),
		"all messages from a to b are lost (for 9ms) · b is disconnected", "both in one row")
}

func TestReportWithoutStateLeavesTheStateAlone(t *testing.T) {
	const (
		moved    = `{"Kind":"moved","Tip":"b2","Height":2,"Connected":["b1","b2"]}`
		noTip    = `{"Kind":%q,"Tip":"00","Height":0,"Connected":null,"Peer":"liar"}`
		badBlock = `{"Kind":"mined","Tip":"b3","Height":3,"Connected":null,"Err":"too late"}`
		task     = `{"What":%q,"ID":{"Phase":"map","N":%d},"Attempt":"0.0","Worker":""}`
		tipRow   = `n/0\s+2\s+…b2`
	)
	tab := start(t, 1366, 800)
	defer listen(t, tab).quiet(t)
	for _, c := range []struct{ state, next, want string }{
		{moved, fmt.Sprintf(noTip, "banned"), tipRow},
		{moved, fmt.Sprintf(noTip, "refused"), tipRow},
		{moved, fmt.Sprintf(noTip, "stalled"), tipRow},
		{moved, fmt.Sprintf(noTip, "failed"), tipRow},
		{moved, badBlock, tipRow},
		{fmt.Sprintf(task, "finished", 1), fmt.Sprintf(task, "over", 0), `map 1\s+done`},
		{`{"Value":7}`, `{}`, "Value: 7"},
	} {
		tr := traceOf(reportOf("n/0", c.state), reportOf("n/0", c.next))
		require.NoError(t, chromedp.Do(tab, open(pageOf(t, tr)+"#1")))
		reveal(t, tab, "state")
		require.Regexp(t, c.want, text(t, tab, "#lens"), c.next)
		require.NotRegexp(t, "genesis|map 0", text(t, tab, "#selected"), c.next)
		require.NotContains(t, textsInView(t, tab), "0 genesis", c.next)
	}
}

// storyOf opens the page of some events, and returns the lines of its story without their times.
func storyOf(t *testing.T, tab context.Context, events ...trace.Event) []string {
	t.Helper()
	requireSoundPage(t, tab, pageOf(t, traceOf(events...)))
	return eval[[]string](t, tab,
		"[...document.querySelectorAll('#story li span')].map(e => e.textContent)")
}

func TestStoryTellsWhatTheRunIsAbout(t *testing.T) {
	tab := start(t, 1366, 800)
	defer listen(t, tab).quiet(t)
	require.Empty(t, storyOf(t, tab), "without events")
	require.Equal(t, []string{"revenue 0.48"},
		storyOf(t, tab, trace.Event{Kind: trace.KindNote, Text: "revenue 0.48"}), "without nodes")

	const (
		serves = `{"GID":1,"Num":1,"Moves":1,"States":["serving","serving"]}`
		gives  = `{"GID":1,"Num":2,"Moves":2,"States":["serving","leaving"]}`
	)
	require.Equal(t, []string{
		"g1/0 takes configuration 1, as the first of group 1; serves shards 0, 1",
		"g1/1 takes configuration 2, as the first of group 1; hands over shard 1",
	}, storyOf(t, tab, reportOf("g1/0", serves), reportOf("g1/1", serves),
		reportOf("g1/1", gives), reportOf("g1/0", gives)))

	payment := func(node, what string) trace.Event {
		return trace.Event{Kind: trace.Shown, Node: node, Text: "payment",
			State: fmt.Appendf(nil, `{"What":%q,"ID":"ab"}`, what)}
	}
	require.Equal(t, []string{"n/1 confirms payment …ab", "n/0 takes back payment …ab",
		"n/0 confirms payment …ab"},
		storyOf(t, tab, reportOf("n/0", `{"Kind":"started","Tip":"","Height":0,"Connected":null}`),
			payment("n/1", "confirms"), payment("n/0", "confirms"), payment("n/0", "takes back"),
			payment("n/0", "confirms"), payment("n/1", "takes back")))
}

func TestRequestsAreLabelledWhereThereIsRoom(t *testing.T) {
	tab := start(t, 1366, 800)
	defer listen(t, tab).quiet(t)
	url, _ := page(t, record(t, "raft", "TestReElection2A", 1))
	require.NoError(t, chromedp.Do(tab, open(url)))
	require.Contains(t, textsInView(t, tab), "AppendEntries")
	run(t, tab, "diagram.zoom(0.1)")
	require.NotContains(t, textsInView(t, tab), "AppendEntries")
}
