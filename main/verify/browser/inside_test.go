package browser

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/trace"
)

// TestInsideTheServer opens the run of a server that prints, stalls, and keeps an old vote.
func TestInsideTheServer(t *testing.T) {
	const markup = "</script><img src=x onerror=alert(1)>"
	tr := &trace.Trace{Header: trace.Header{Version: trace.Version, Suite: "raft",
		Scenario: "TestX"},
		Events: []trace.Event{{Kind: "start", Node: "raft/0"}},
		Footer: &trace.Footer{Check: "a leader is elected", At: time.Second, Seq: 1,
			Stalls: "raft/0 stalled between Unlock and Lock"}}
	show := func(at time.Duration, node, text, state string) {
		tr.Events = append(tr.Events, trace.Event{At: at * time.Millisecond, Kind: trace.Shown,
			Node: node, Text: text, N: uint64(time.Millisecond), State: json.RawMessage(state)})
	}
	show(0, "raft/0", trace.Fields,
		`{"Raft.currentTerm":1,"Raft.votedFor":2,"Raft.x":"`+markup+`"}`)
	show(200, "", trace.FaultBegan, `"0.000000s isolate raft/0"`)
	show(300, "raft/0", trace.Printed, `"`+markup+`"`)
	show(400, "raft/0", trace.Stalled, `"stalls in Start"`)
	show(500, "raft/0", trace.Fields, `{"Raft.currentTerm":7}`)
	show(500, "raft/0", trace.Guessed+"RequestVote",
		`{"Role":"follower","Term":7,"VotedFor":-1,"LastIndex":0,"CommitIndex":0}`)
	tr.Events = append(tr.Events,
		trace.Event{Seq: 1, At: time.Second, Kind: "note", Node: "raft/0"})

	tab := start(t, 1400, 1000)
	console := listen(t, tab)
	require.NoError(t, chromedp.Do(tab, open(pageOf(t, tr))))
	reveal(t, tab, "state", "event")
	require.NoError(t, chromedp.Do(tab, chromedp.Click(chromedp.CSS(".verdict summary"))))
	lens := func(name string) string {
		run(t, tab, `[...document.querySelectorAll('#tabs button')].find(b => b.textContent === '`+
			name+`').click()`)
		shoot(t, tab, "inside-"+name)
		return text(t, tab, "#lens")
	}
	require.Regexp(t, `raft/0\s+follower\?\s+7\s+2\s+0\?\s+0\?`, lens("Raft"))
	require.Regexp(t, `Raft.currentTerm\s+7\s+Raft.votedFor\s+2\s`, lens("Fields"))
	require.Contains(t, lens("Log"), markup)
	require.Contains(t, text(t, tab, "#story"), "raft/0 » "+markup)
	require.Contains(t, text(t, tab, "#story"), "raft/0 stalls in Start")
	require.Contains(t, text(t, tab, ".verdict"), tr.Footer.Stalls)
	require.Contains(t, text(t, tab, "#event"), "raft/0 is disconnected, since 0.200000s")
	require.Zero(t, eval[int](t, tab, "document.images.length"))
	console.quiet(t)
}
