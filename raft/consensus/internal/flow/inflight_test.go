package flow

import (
	"math/rand/v2"
	"slices"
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

func TestTimeoutIsBoundedAndBacksOffEightfoldAtMost(t *testing.T) {
	for sample, want := range map[time.Duration]time.Duration{
		0: 100 * ms, 50 * ms: 150 * ms, time.Second: 300 * ms,
	} {
		r := &newInflight().rtt
		r.backOff()
		require.Equal(t, 600*ms, r.timeout(), "before the first sample")
		r.sample(sample)
		for _, factor := range []time.Duration{1, 2, 4, 8, 8} {
			require.Equal(t, factor*want, r.timeout())
			r.backOff()
		}
	}
	r := roundTrip{most: time.Hour}
	r.sample(80 * ms)
	r.sample(160 * ms)
	require.Equal(t, 160*ms+4*50*ms, r.reordering(), "the latest sample counts if it is slower")
}

// The window behaves like a plain list of messages that are each open, closed or gone.
func TestInflightIsAListOfMessages(t *testing.T) {
	r, f := rand.New(rand.NewPCG(1, 1)), newInflight()
	var now, heardAt time.Duration
	var open []sentMessage
	waiting := map[int]time.Duration{} // when each unanswered message was sent
	answered, backedOff := 0, 0
	for index := 1; index < 3000; index++ {
		now += time.Duration(r.IntN(3)) * 10 * ms
		seq := f.seq - r.IntN(6)
		switch r.IntN(8) {
		case 0:
			waiting[f.send(now, Span{}, 0, Position{})] = now
		case 1, 2, 3:
			m := sentMessage{carries: entriesSpan(index, index+1), bytes: 4096, sentAt: now}
			m.seq = f.send(now, m.carries, m.bytes, Position{})
			open, waiting[m.seq] = append(open, m), now
		case 4, 5:
			sentAt, known := waiting[seq]
			if m := f.answer(now, seq); known {
				require.Equal(t, []any{seq, sentAt}, []any{m.seq, m.sentAt})
				heardAt, answered = now, max(answered, seq)
			} else {
				require.Zero(t, m)
			}
			delete(waiting, seq)
			open = slices.DeleteFunc(open, func(m sentMessage) bool { return m.seq == seq })
		case 6:
			end := index - r.IntN(20)
			f.cancel(Position{Index: end})
			open = slices.DeleteFunc(open, func(m sentMessage) bool {
				return m.carries.To.Index <= end
			})
		case 7:
			if len(open) == 0 {
				require.Equal(t, never, f.due())
				continue
			}
			due := max(open[0].sentAt, heardAt) + f.rtt.timeout()
			if open[0].seq < answered {
				due = open[0].sentAt + f.rtt.reordering()
			}
			require.Equal(t, due, f.due())
			require.Empty(t, f.takeLost(due-1))
			backoff := f.rtt.backoff
			lost := seqsOf(f.takeLost(due))
			require.Equal(t, seqsOf(open[:max(len(lost), 1)]), lost)
			if slices.Max(lost) > max(answered, backedOff) {
				backoff, backedOff = min(backoff+1, 3), f.seq
			}
			require.Equal(t, backoff, f.rtt.backoff, "only a new timeout backs off")
			open = open[len(lost):]
		}
		require.Equal(t, []int{len(open), 4096 * len(open)}, []int{f.open, f.bytes})
		require.Equal(t, len(open) > 0 && open[len(open)-1].seq >= seq, f.openSince(seq))
		require.Equal(t, len(open) >= 5 || f.bytes >= f.pace.window, f.full(5))
		acked := After(index)
		if len(open) > 0 {
			acked = open[0].carries.From
		}
		require.Equal(t, acked, f.acked(After(index), nil))
		require.Zero(t, f.acked(After(index), []Span{{}}))
	}
}

// The list does not grow with the time that a peer is silent, but a late reply finds its message.
func TestUnansweredMessagesAreForgottenAfterEightTimeouts(t *testing.T) {
	f := newInflight()
	f.send(0, entriesSpan(1, 2), 1, Position{})
	for i := range 200 {
		f.send(time.Duration(i)*f.rtt.most, Span{}, 0, Position{})
		require.GreaterOrEqual(t, len(f.list), 1+min(i+1, 9))
		require.Less(t, len(f.list), 40)
	}
	require.Equal(t, 1, f.list[0].seq, "an open message stays")
}
