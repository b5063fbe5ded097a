package report

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/instrument"
	"6.824/main/lab/internal/explain/reach"
	"6.824/main/lab/internal/run/runner"
)

func gap(kind instrument.BlockKind, file string, line, seeds int) reach.Gap {
	return reach.Gap{Seeds: seeds,
		Spot: instrument.Spot{Kind: kind, Name: "InstallSnapshot", File: file, Line: line}}
}

func printed(v Verdict) string {
	var out bytes.Buffer
	v.Print(screen.Plain(&out))
	return out.String()
}

func TestGreenNamesWhatItDidNotReach(t *testing.T) {
	v := Verdict{IsUserCode: true, Tallies: []*runner.Tally{tally("TestGood", nil)},
		Unreached: []reach.Gap{gap(instrument.Function, "raft/raft.go", 310, 0),
			gap(instrument.Rest, "raft/log.go", 7, 2), gap(instrument.Loop, "raft/log.go", 9, 1),
			gap(instrument.Branch, "raft/raft.go", 212, 0)}}
	v.Tallies[0].Job.Binary.Dir, v.Tallies[0].Done = "raft", 431
	require.Contains(t, printed(v),
		"\nnever ran: InstallSnapshot (raft.go:310), the branch at raft.go:212\n"+
			"ran in at most 2 of 431 seeds: the code at log.go:7, "+
			"the body of the loop at log.go:9\n")
	require.NoError(t, v.Err())

	v.Unreached = append(v.Unreached, gap(instrument.Literal, "kvraft/server.go", 5, 0))
	require.Contains(t, printed(v), "at raft/raft.go:212,\n  the function at kvraft/server.go:5\n")

	v.Tallies[0].Job.Binary.ModuleDir = "raft"
	v.Unreached[4].File = "raft/earlier/rsm/rsm.go"
	require.Regexp(t, `at raft.go:212,\s+the function at earlier/rsm/rsm.go:5\n`, printed(v))

	v.Interrupted = true
	require.NotContains(t, printed(v), "never ran")
	v.Interrupted, v.Tallies = false, append(v.Tallies, tally("TestBad", &runner.Failure{}))
	require.NotContains(t, printed(v), "never ran")
}

func TestRemarkTakesFiveLines(t *testing.T) {
	v := Verdict{IsUserCode: true, Tallies: []*runner.Tally{tally("TestGood", nil)}}
	without := strings.Count(printed(v), "\n")
	for i := range 200 {
		v.Unreached = append(v.Unreached, gap(instrument.Branch, "raft.go", 100+i, i%2))
	}
	text := printed(v)
	require.Equal(t, without+5, strings.Count(text, "\n"), text)
	for line := range strings.Lines(text) {
		require.LessOrEqual(t, screen.Columns(strings.TrimSuffix(line, "\n")), Width)
	}
	require.Regexp(t, `raft.go:116 and 91 more\nran in .*\n.* and 95 more\n`, text)
}
