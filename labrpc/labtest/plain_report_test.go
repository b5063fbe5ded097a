package labtest

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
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
