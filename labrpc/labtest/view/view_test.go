package view_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
)

const ms = time.Millisecond

// sample is a run of two servers and a client, with a duplicated request, a lost one, a crash, a
// fault, an operation, and a text that tries to break out of the page.
func sample() *trace.Trace {
	t := &trace.Trace{
		Header: trace.Header{Version: trace.Version, Suite: "raft", Scenario: "TestX", Seed: 7,
			Doc: "a thing is tried", Paper: "§5.1",
			Again: "go test ./raft -run '^TestX$' -lab.seed=7"},
		Events: []trace.Event{
			{Kind: "start", Node: "raft/0"},
			{Kind: "start", Node: "raft/10"},
			{Kind: "start", Node: "raft/2"},
			{At: 1 * ms, Kind: "invoke", Node: "client/0", State: json.RawMessage(`{"Key":"k"}`)},
			{At: 2 * ms, Kind: "began", Text: "0.002s for 9ms cut raft/0 → raft/2"},
			{At: 3 * ms, Kind: "sent", Node: "raft/0", To: "raft/2", Method: "Raft.X", N: 1,
				Bytes: 3},
			{At: 3 * ms, Kind: "duplicated", Node: "raft/0", To: "raft/2", Method: "Raft.X", N: 1,
				Copy: 1, Bytes: 3},
			{At: 4 * ms, Kind: "delivered", Node: "raft/0", To: "raft/2", Method: "Raft.X", N: 1,
				Copy: 1, Bytes: 3},
			{At: 4 * ms, Kind: "report", Node: "raft/2", Text: "</script><b>",
				State: json.RawMessage(`{"Role":"leader","Term":1,"LastIndex":0}`)},
			{At: 4 * ms, Kind: "replied", Node: "raft/0", To: "raft/2", Method: "Raft.X", N: 1,
				Copy: 1, Bytes: 2},
			{At: 5 * ms, Kind: "dropped", Node: "raft/0", To: "raft/2", Method: "Raft.X", N: 1,
				Text: "cut"},
			{At: 6 * ms, Kind: "returned", Node: "raft/0", To: "raft/2", Method: "Raft.X", N: 1,
				Copy: 1, Bytes: 2},
			{At: 7 * ms, Kind: "crash", Node: "raft/2"},
			{At: 9 * ms, Kind: "start", Node: "raft/2"},
			{At: 10 * ms, Kind: "return", Node: "client/0",
				State: json.RawMessage(`{"Value":"v"}`)},
			{At: 11 * ms, Kind: "ended", Text: "0.002s for 9ms cut raft/0 → raft/2"},
		},
		Contents: map[int]json.RawMessage{5: json.RawMessage(`{"Term":1}`)},
		Story: []trace.Told{{At: 2 * ms, Who: "FAULT", Text: "cut raft/0 → raft/2, for 9ms"},
			{At: 4 * ms, Who: "raft/2", Text: "leads term 1", Minor: true}},
		Orders: []trace.Order{{Order: []trace.Operation{{Client: "client/0"}}, Legal: true}},
	}
	for i := range t.Events {
		t.Events[i].Seq = i
	}
	t.Footer = &trace.Footer{Digest: "abc", Check: "nothing is <lost>", Paper: "§5.4",
		Text: "it was", At: 10 * ms, Seq: 13}
	return t
}

var update = flag.Bool("update", false, "write the golden files")

func write(t *testing.T, format string, tr *trace.Trace, most int) string {
	t.Helper()
	f, err := view.FormatNamed(format)
	require.NoError(t, err)
	var b strings.Builder
	require.NoError(t, f.Write(&b, tr, most))
	return b.String()
}

// TestFormats compares the text, ShiViz and Chrome formats with golden files.
func TestFormats(t *testing.T) {
	for _, name := range []string{"text", "story", "shiviz", "chrome"} {
		golden := filepath.Join("testdata", "sample."+name)
		got := write(t, name, sample(), 0)
		if *update {
			require.NoError(t, os.WriteFile(golden, []byte(got), 0o644))
		}
		want, err := os.ReadFile(golden)
		require.NoError(t, err)
		require.Equal(t, string(want), got, name)
	}
	_, err := view.FormatNamed("pdf")
	require.EqualError(t, err, `unknown format "pdf"; known: html, text, story, shiviz, chrome`)
}

// ShiViz parses events with the regular expression at the top of the log. In their vector clocks,
// a host's own entry counts its events, and an arrival includes the sender's clock.
func TestShiVizClocks(t *testing.T) {
	lines := strings.Split(write(t, "shiviz", sample(), 0), "\n")
	require.Equal(t, `(?<host>\S*) (?<clock>{.*})\n(?<event>.*)`, lines[0])
	pattern := regexp.MustCompile(`(?m)^(\S*) ({.*})\n(.*)$`)
	events := pattern.FindAllStringSubmatch(strings.Join(lines[2:], "\n"), -1)
	require.Len(t, events, 14, "every event that belongs to a host")
	own := map[string]int{}
	for _, e := range events {
		var clock map[string]int
		require.NoError(t, json.Unmarshal([]byte(e[2]), &clock))
		own[e[1]]++
		require.Equal(t, own[e[1]], clock[e[1]], e[3])
		if strings.Contains(e[3], "delivered") {
			require.Equal(t, map[string]int{"raft/0": 3, "raft/2": 2}, clock,
				"start, sent and duplicated, and then this")
		}
	}
}

func TestChromeEventsAreJSON(t *testing.T) {
	var doc struct {
		TraceEvents []struct {
			Name, Ph string
			ID       int
		}
	}
	require.NoError(t, json.Unmarshal([]byte(write(t, "chrome", sample(), 0)), &doc))
	begun, ended := map[int]bool{}, map[int]bool{}
	for _, e := range doc.TraceEvents {
		switch e.Ph {
		case "s":
			begun[e.ID] = true
		case "f":
			ended[e.ID] = true
		}
	}
	require.Equal(t, map[int]bool{7: true, 10: true}, ended)
	for id := range ended {
		require.True(t, begun[id], "a flow that ends has begun: %d", id)
	}
}

// No text can break out of the page's JSON.
func TestPage(t *testing.T) {
	page := write(t, "html", sample(), 0)
	require.Contains(t, page, "<title>raft/TestX seed 7</title>")
	require.Contains(t, page, "<h2>nothing is &lt;lost&gt;</h2>")
	require.Contains(t, page, "go test ./raft -run &#39;^TestX$&#39; -lab.seed=7")
	require.NotContains(t, page, "</script><b>")
	require.NotRegexp(t, `(src|href)="?https?:`, page, "it needs no network")
	require.Equal(t, 2, strings.Count(page, "</script>"))
	require.NotContains(t, page, "ZgotmplZ")

	data := dataOf(t, page)
	require.Equal(t, []string{"raft/0", "raft/2", "raft/10", "client/0"}, data.Lanes,
		"nodes first, numbers in their order")
	require.Equal(t, []int{0, 2, 1, 3, -1, 0, 0, 1, 1, 1, -1, 0, 1, 1, 3, -1}, data.Lane)
	require.Equal(t, []int{-1, -1, -1, -1, -1, -1, -1, 6, -1, -1, 5, 9, -1, -1, -1, -1},
		data.Cause)
	require.Equal(t, 13, data.Break)
	require.Len(t, data.Bands, 2)
	require.Equal(t, view.Band{From: 2 * ms, To: 11 * ms,
		Text: "0.002s for 9ms cut raft/0 → raft/2", Lanes: []int{0, 1}}, data.Bands[0])
	require.Equal(t, view.Band{From: 7 * ms, To: 9 * ms, Text: "down", Lanes: []int{1},
		Down: true}, data.Bands[1])
}

// The page of a long run shows its last events and keeps earlier ones that report state.
func TestPageOfALongRun(t *testing.T) {
	page := write(t, "html", sample(), 6)
	require.Contains(t, page, "the last 6 of 16 events, from 0.005000s on")
	data := dataOf(t, page)
	require.Equal(t, 5, data.First, "three starts, an operation that began and a report")
	require.Len(t, data.Lane, 11)
	require.Contains(t, write(t, "text", sample(), 6),
		"(the last 6 of 16 events, from 0.005000s on")
}

func TestPageOpensWithWhatTheViolationIsAbout(t *testing.T) {
	story := []trace.Told{
		{Seq: 1, Who: "kv/1", Text: "leads term 1"},
		{Seq: 2, Who: "client/0", Text: "calls get"},
		{Seq: 3, Who: "client/0", Text: "returns from get with 7"},
	}
	tr := &trace.Trace{Story: story, Events: []trace.Event{
		{Seq: 0, Kind: trace.KindStart, Node: "a"},
		{Seq: 1, Kind: trace.KindStart, Node: "kv/1"},
		{Seq: 2, Kind: trace.KindInvoke, Node: "client/0"},
		{Seq: 3, Kind: trace.KindReturn, Node: "client/0", At: ms},
	}}

	tr.Footer = &trace.Footer{Seq: 2, At: ms, Text: "a log is lost at kv/1.\nclient/0 waits"}
	page := dataOf(t, write(t, "html", tr, 0))
	require.Equal(t, []int{1}, page.Concerned)
	require.Equal(t, 2, page.Break)
	require.Equal(t, story[:1], page.LeadUp)
	require.Equal(t, map[int]string{2: "get"}, page.Calls)

	tr.Footer.Text = "client/0 read an old value"
	tr.Footer.Failure = &contract.Failure{Nodes: []string{"a"}}
	page = dataOf(t, write(t, "html", tr, 0))
	require.Equal(t, []int{0, 2}, page.Concerned)
	require.Equal(t, 3, page.Break, "the answer")
	require.Equal(t, story, page.LeadUp)
}

func TestIncompleteRun(t *testing.T) {
	tr := sample()
	tr.Footer = nil
	require.Contains(t, write(t, "html", tr, 0), "The process died during the run")
	require.Contains(t, write(t, "text", tr, 0), "incomplete: the process died after 16 events")
	require.Contains(t, write(t, "chrome", tr, 0), "incomplete")
	empty := &trace.Trace{Header: tr.Header}
	for _, f := range view.Formats {
		write(t, f.Name, empty, 0)
	}
}

type data struct {
	Lanes       []string
	Lane, Cause []int
	First       int
	Break       int
	Bands       []view.Band
	Concerned   []int
	LeadUp      []trace.Told
	Calls       map[int]string
}

func dataOf(t *testing.T, page string) (d data) {
	t.Helper()
	_, rest, found := strings.Cut(page, `id="data">`)
	require.True(t, found)
	text, _, _ := strings.Cut(rest, "</script>")
	require.NoError(t, json.Unmarshal([]byte(text), &d))
	return d
}

// The linearizability check runs at the end, but the run broke at the answer without explanation.
func TestUnexplainedAnswer(t *testing.T) {
	tr := sample()
	tr.Footer.Check, tr.Footer.Seq = "linearizability", 15
	tr.Orders = []trace.Order{{Left: []trace.Operation{{Client: "client/0"}},
		Breaks: []trace.Operation{{Client: "client/0"}}}}
	lines := strings.Split(write(t, "text", tr, 0), "\n")
	broken := slices.IndexFunc(lines, func(l string) bool { return strings.Contains(l, "BROKEN") })
	require.Positive(t, broken)
	require.Contains(t, lines[broken-1], "return")
	require.Contains(t, lines[broken-1], "client/0")
}

func TestPageHoldsTheFirstBrokenRuleWhereverItIs(t *testing.T) {
	const events, most = 100, 20
	for broke := range events {
		for _, last := range []int{broke, events - 1} { // at which another check has failed
			tr := &trace.Trace{Footer: &trace.Footer{Check: "a rule", Seq: last,
				Failure: &contract.Failure{Check: "the first", Event: broke}}}
			for seq := range events {
				tr.Events = append(tr.Events, trace.Event{Seq: seq, Kind: trace.KindNote,
					Text: fmt.Sprintf("(note %d)", seq)})
			}
			text := write(t, "text", tr, most)
			require.Contains(t, text, tr.Events[broke].Text)
			require.Contains(t, text, "20 of 100 events")
			if last != broke && broke < events-most {
				require.Contains(t, text, "BROKEN  the first")
			}
			if broke%20 == 0 {
				page := write(t, "html", tr, most)
				require.Contains(t, page, tr.Events[broke].Text)
				require.NotEqual(t, view.Nowhere, dataOf(t, page).Break)
			}
		}
	}
}

func TestTextListsAFaultOfTheScenarioInWords(t *testing.T) {
	tr := &trace.Trace{Events: []trace.Event{
		{Seq: 7, Kind: trace.KindStart, Node: "a"},
		{Seq: 7, Kind: trace.Shown, Text: trace.FaultBegan, State: []byte(`"0s partition a | b"`)},
	}}
	require.Regexp(t, `7 +0.000000s  began: the network splits into \{a\} and \{b\}`,
		write(t, "text", tr, 0))
}
