package labtest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
)

func TestEventLogKeepsEveryEvent(t *testing.T) {
	var l eventLog
	const n = 2*chunkSize + 1
	for i := range n {
		l.add(sim.Event{Seq: i})
	}
	require.Equal(t, n, l.count)
	for i := range n {
		require.Equal(t, i, l.at(i).Seq)
	}
}

func TestDivergenceNamesTheFirstDifference(t *testing.T) {
	first := []sim.Event{{Kind: "a"}, {Kind: "b", Seq: 1}, {Kind: "c", Seq: 2}}
	logOf := func(events []sim.Event) *eventLog {
		l := new(eventLog)
		for _, e := range events {
			l.add(e)
		}
		return l
	}
	same := &runComparison{firstRun: logOf(first)}
	for _, e := range first {
		same.compareNext(e)
	}
	same.finish()
	require.Nil(t, same.divergence)

	other := &runComparison{firstRun: logOf(first)}
	other.compareNext(first[0])
	other.compareNext(sim.Event{Kind: "x", Seq: 1})
	other.compareNext(first[2])
	other.finish()
	require.NotNil(t, other.divergence)
	require.Contains(t, other.violation().Failure.What.String(), " 1    0.000000s  b ")
	require.Contains(t, other.violation().Failure.What.String(), " 1    0.000000s  x ")

	short := &runComparison{firstRun: logOf(first)}
	short.compareNext(first[0])
	short.finish()
	require.NotNil(t, short.divergence)
	long := &runComparison{firstRun: logOf(first[:1])}
	long.compareNext(first[0])
	long.compareNext(first[1])
	require.NotNil(t, long.divergence)
}

func TestDivergenceShowsWhatStatesDifferIn(t *testing.T) {
	type state struct {
		Term, Commit int
		Log          []string
	}
	l := new(eventLog)
	l.add(sim.Event{Kind: "report", State: state{3, 7, []string{"a", "b"}}})
	d := &runComparison{firstRun: l}
	d.compareNext(sim.Event{Kind: "report", State: state{3, 8, []string{"a", "b"}}})
	require.Regexp(t, `(?m)^-.*"Commit":.*7`, d.violation().Failure.What.String())
	require.Regexp(t, `(?m)^\+.*"Commit":.*8`, d.violation().Failure.What.String())
	require.NotRegexp(t, `(?m)^[-+].*"Term"`, d.violation().Failure.What.String())
}
