package labtest

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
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
