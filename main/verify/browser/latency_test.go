package browser

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/trace"
)

func TestPlotOfLatencies(t *testing.T) {
	tr := &trace.Trace{Header: trace.Header{Version: trace.Version, Suite: "raft",
		Scenario: "TestX"}, Footer: &trace.Footer{OK: true}}
	for i, e := range [][3]string{
		{"start", "raft/0", ""},
		{"report", "raft/0", `{"Role":"leader","Term":2,"LastIndex":0,"CommitIndex":0}`},
		{"invoke", "client/0", `"put"`},
		{"report", "raft/0", `{"Role":"leader","Term":2,"LastIndex":1,"CommitIndex":0}`},
		{"report", "raft/0", `{"Role":"leader","Term":2,"LastIndex":1,"CommitIndex":1}`},
		{"return", "client/0", `1`},
		{"invoke", "client/1", `"get"`},
	} {
		tr.Events = append(tr.Events, trace.Event{Seq: i, At: time.Duration(i) * time.Second,
			Kind: e[0], Node: e[1], State: json.RawMessage(e[2])})
	}
	tab := start(t, 1400, 1000)
	console := listen(t, tab)
	require.NoError(t, chromedp.Do(tab, open(pageOf(t, tr))))
	require.ElementsMatch(t, [][]int{{3, 4}, {2, 5}, {6, -1}},
		eval[[][]int](t, tab, "latency.ops.map(op => [op.from, op.to])"))
	require.Equal(t, []int{1}, eval[[]int](t, tab, "latency.leaders.map(l => l.i)"))
	run(t, tab, `at('latency').dispatchEvent(new MouseEvent('click', {clientX: 850}))`)
	require.Equal(t, 4, eval[int](t, tab, "view.sel"))
	console.quiet(t)
}
