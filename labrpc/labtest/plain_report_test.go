package labtest

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

func TestShortTimelineKeepsFaultsLongerThanOtherEvents(t *testing.T) {
	events := make([]contract.Line, 10)
	events[0].Fault = true
	events = shortenTimeline(events)
	require.Len(t, events, 9)
	require.True(t, events[0].Fault)
}

func TestPlainReportWithoutAPageNamesTheTrace(t *testing.T) {
	var res result
	res.Report = &contract.Report{Trace: filepath.Join(t.TempDir(), "missing.jsonl")}
	res.Report.Add(contract.TraceField, contract.Verbatim(res.Report.Trace))
	require.Regexp(t, `  page    none: .*\n  trace `, res.plainReport())
}

func TestLeadUpIsTranslatableAndSkipsMinorStalls(t *testing.T) {
	s := newStory(nil, false)
	stall := contract.Say("stalls")
	for range 100 {
		s.addEvent(sim.Event{Kind: trace.Shown, Node: "a", Text: trace.Stalled,
			State: "stalls", Words: &stall})
	}
	s.addViolation(&sim.Violation{})
	lines := s.leadUp()
	require.Len(t, lines, maxMajorStalls)
	require.Contains(t, lines[0].In(contract.Translation{"stalls": "停顿"}), "停顿")
}

func TestLeadUpKeepsBlamedLinesAndEndsAtTheBrokenRule(t *testing.T) {
	s := newStory(nil, false)
	for i := range 200 {
		s.addLine(trace.Told{At: time.Duration(i), Who: "a", Text: "acts", Blamed: i == 0})
	}
	s.addViolation(&sim.Violation{At: 100})
	lines := s.leadUp()
	require.Equal(t, time.Duration(100), lines[len(lines)-1].At)
	require.True(t, lines[0].Blamed)
}

func TestLeadUpTranslatesTheLinesOfTheSuite(t *testing.T) {
	r := runner{suite: &Suite{}}
	r.suite.Narrate(func() func(sim.Event) contract.Message {
		return func(e sim.Event) contract.Message { return contract.Say("leads term %d", e.State) }
	})
	s := r.newStory(false)
	s.addEvent(sim.Event{Kind: trace.KindReport, Node: "a", State: 2})
	chinese := contract.Translation{"leads term %d": "领导任期 %[1]s"}
	require.Contains(t, s.leadUp()[0].In(chinese), "领导任期 2")
}

func TestShortTimelineKeepsTheRestartAfterACrash(t *testing.T) {
	s := newStory(nil, false)
	crash := fault.Fault{Kind: fault.KindCrash, Nodes: []string{"a"}, For: time.Second}
	s.addEvent(sim.Event{Kind: trace.KindEnded, Text: crash.String()})
	s.addEvent(sim.Event{Kind: trace.KindRestart, Node: "a"})
	events := append(s.leadUp(), make([]contract.Line, 10)...)
	require.Regexp(t, ` a +restarts`, shortenTimeline(events)[0].String())
}
