package flow

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const ms = time.Millisecond

func newInflight() *inflight {
	return &inflight{
		rtt:  roundTrip{least: 100 * time.Millisecond, most: 300 * time.Millisecond},
		pace: newPace(50*time.Millisecond, 8<<20),
	}
}

func entriesSpan(from, to int) Span { return Span{Position{Index: from}, Position{Index: to}} }

func seqsOf(list []sentMessage) (seqs []int) {
	for _, m := range list {
		seqs = append(seqs, m.seq)
	}
	return seqs
}

// TestLossByLaterReply: a message is presumed lost when a later one was answered, after an
// allowance for reordering. A late reply still gives a round-trip sample.
func TestLossByLaterReply(t *testing.T) {
	f := newInflight()
	f.answer(20*ms, f.send(0, Span{}, 0, Position{}))
	for i := range 4 {
		f.send(time.Duration(100+i)*ms, entriesSpan(i+1, i+2), 10, Position{})
	}
	require.Equal(t, 4, f.open)
	f.answer(121*ms, 3)
	require.Empty(t, f.takeLost(121*ms), "it may only be reordered")
	due := f.due()
	require.Greater(t, due, 121*ms)
	require.Less(t, due, 200*ms)
	require.Equal(t, []int{2}, seqsOf(f.takeLost(due)))
	require.Equal(t, 2, f.open)
	require.Equal(t, 20, f.bytes)
	f.answer(due, 4)
	f.answer(due, 5)
	require.Equal(t, never, f.due())
	require.Equal(t, sentMessage{}, f.answer(due, 5), "a duplicate")
	require.Equal(t, 2, f.answer(due, 2).seq)
}

// TestLossByTimeout: if nothing is answered, everything is presumed lost after a timeout that
// follows the round-trip time. It doubles once for all that was in flight together.
func TestLossByTimeout(t *testing.T) {
	f := newInflight()
	f.send(0, entriesSpan(1, 2), 10, Position{})
	require.Equal(t, 300*ms, f.due(), "before the first sample")
	f.answer(200*ms, 1)
	for i := range 20 {
		now := time.Duration(i+1) * time.Second
		f.answer(now+200*ms, f.send(now, entriesSpan(1, 2), 10, Position{}))
	}
	now := 30 * time.Second
	f.send(now, entriesSpan(2, 3), 10, Position{})
	f.send(now, entriesSpan(3, 4), 10, Position{})
	f.send(now+ms, entriesSpan(4, 5), 10, Position{})
	timeout := f.due() - now
	require.InDelta(t, 200*ms, timeout, float64(5*ms))
	require.Len(t, f.takeLost(now+timeout), 2)
	require.Len(t, f.takeLost(now+ms+2*timeout), 1)
	now += time.Second
	f.send(now, entriesSpan(2, 3), 10, Position{})
	require.Equal(t, now+2*timeout, f.due())
}

// TestRoundTrip compares with the formulas of RFC 6298 for the first two samples.
func TestRoundTrip(t *testing.T) {
	r := roundTrip{least: ms, most: time.Hour}
	r.sample(100 * ms)
	require.Equal(t, 300*ms, r.timeout())
	r.sample(180 * ms)
	require.Equal(t, 110*ms, r.smooth)
	require.Equal(t, 57500*time.Microsecond, r.variance)
}
