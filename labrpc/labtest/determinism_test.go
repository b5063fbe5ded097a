package labtest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
)

func TestEventLogKeepsEveryEvent(t *testing.T) {
	var l eventLog
	const n = 2*pieceSize + 1
	for i := range n {
		l.add(sim.Event{Seq: i})
	}
	require.Equal(t, n, l.n)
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
	same := &divergence{first: logOf(first)}
	for _, e := range first {
		same.sink(e)
	}
	same.close()
	require.False(t, same.found)

	other := &divergence{first: logOf(first)}
	other.sink(first[0])
	other.sink(sim.Event{Kind: "x", Seq: 1})
	other.sink(first[2])
	other.close()
	require.True(t, other.found)
	require.Contains(t, other.violation().Text, " 1    0.000000s  b ")
	require.Contains(t, other.violation().Text, " 1    0.000000s  x ")

	short := &divergence{first: logOf(first)}
	short.sink(first[0])
	short.close()
	require.True(t, short.found)
	long := &divergence{first: logOf(first[:1])}
	long.sink(first[0])
	long.sink(first[1])
	require.True(t, long.found)
}

func TestDivergenceShowsWhatStatesDifferIn(t *testing.T) {
	type state struct {
		Term, Commit int
		Log          []string
	}
	l := new(eventLog)
	l.add(sim.Event{Kind: "report", State: state{3, 7, []string{"a", "b"}}})
	d := &divergence{first: l}
	d.sink(sim.Event{Kind: "report", State: state{3, 8, []string{"a", "b"}}})
	require.Regexp(t, `(?m)^-.*"Commit":.*7`, d.violation().Text)
	require.Regexp(t, `(?m)^\+.*"Commit":.*8`, d.violation().Text)
	require.NotRegexp(t, `(?m)^[-+].*"Term"`, d.violation().Text)
}
