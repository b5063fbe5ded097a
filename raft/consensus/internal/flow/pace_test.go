package flow

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// link is a network path with limited bandwidth: messages queue, and then take the round trip.
type link struct {
	rtt       time.Duration // without queueing
	bandwidth float64       // bytes per second
	idleAt    time.Duration // when the queue will be empty
}

// send returns how long a message queues, and when its reply arrives.
func (l *link) send(now time.Duration, bytes int) (queued, replyAt time.Duration) {
	l.idleAt = max(l.idleAt, now)
	queued = l.idleAt - now
	l.idleAt += time.Duration(float64(bytes+64) / l.bandwidth * 1e9) // 64: headers
	return queued, l.idleAt + l.rtt
}

// transfer sends size bytes within the window, and a heartbeat every 100 ms. It returns when
// everything has been answered, and how long each heartbeat queued.
func (l *link) transfer(t *testing.T, f *inflight, now time.Duration, size int) (
	end time.Duration, queued []time.Duration,
) {
	type reply struct {
		at  time.Duration
		seq int
	}
	var replies []reply
	send := func(carries Span, bytes int) time.Duration {
		queued, replyAt := l.send(now, bytes)
		replies = append(replies, reply{replyAt, f.send(now, carries, bytes, Position{})})
		return queued
	}
	heartbeat := now
	for at := 0; at < size || f.open > 0; {
		for at < size && !f.full(16) {
			n := min(f.pace.messageSize(), size-at)
			send(Span{Position{1, at}, Position{1, at + n}}, n)
			at += n
		}
		if heartbeat < replies[0].at {
			now = heartbeat
			queued = append(queued, send(Span{}, 0))
			heartbeat += 100 * time.Millisecond
			continue
		}
		now = replies[0].at
		require.Empty(t, f.takeLost(now), "nothing is lost")
		f.answer(now, replies[0].seq)
		replies = replies[1:]
	}
	return now, queued
}

// TestPace: the window reaches a link's capacity within a few round trips, heartbeats queue for
// little longer than they may, and queueing is not mistaken for loss.
func TestPace(t *testing.T) {
	for _, rtt := range []time.Duration{ms, 20 * ms, 200 * ms} {
		for _, bandwidth := range []float64{1 << 28, 1 << 24, 1 << 22, 1 << 20, 1 << 18} {
			l := &link{rtt: rtt, bandwidth: bandwidth}
			f := newInflight()
			possible := min(bandwidth, float64(f.pace.maxWindow)/rtt.Seconds())
			end, queued := l.transfer(t, f, 0, int(4*possible)) // 4 s
			first := min(4, len(queued))
			t.Logf("round trip %v, %.2f MiB/s: took %v (ideal: 4s); heartbeats queued %v, "+
				"and %v at first", rtt, bandwidth/(1<<20), end, slices.Max(queued[first:]),
				slices.Max(queued[:first]))
			require.Less(t, end, 4200*time.Millisecond+12*rtt)
			require.Less(t, slices.Max(queued[2*len(queued)/3:]), 100*time.Millisecond+rtt/10)
			require.Less(t, slices.Max(queued), 150*time.Millisecond+2*rtt)
		}
	}
}

// TestPaceForgets: after a pause, a link is not assumed to be as fast as before.
func TestPaceForgets(t *testing.T) {
	l, f := &link{rtt: time.Millisecond, bandwidth: 1 << 28}, newInflight()
	now, _ := l.transfer(t, f, 0, 64<<20)
	require.Greater(t, f.pace.window, 1<<20)
	for range 3 {
		now += 100 * time.Millisecond
		f.answer(now+l.rtt, f.send(now, Span{}, 0, Position{}))
	}
	require.Equal(t, initialWindow, f.pace.window)
	l.bandwidth = 1 << 20
	_, queued := l.transfer(t, f, now+l.rtt, 2<<20)
	require.Less(t, slices.Max(queued), 150*time.Millisecond)
}

// TestPaceWithoutDelay: replies that take no time give no bandwidth that overflows an int, even if
// that has 32 bits.
func TestPaceWithoutDelay(t *testing.T) {
	p := newPace(50*time.Millisecond, 8<<20)
	for seq := range 20 {
		p.sent(p.window)
		p.answered(seq, 0, p.window, seq+1)
	}
	require.Equal(t, p.maxWindow, p.window)
	require.Equal(t, p.maxWindow/2, p.messageSize())
}

// TestPaceOnLongerPath: a path that has become longer is not mistaken for a queue forever.
func TestPaceOnLongerPath(t *testing.T) {
	l, f := &link{rtt: time.Millisecond, bandwidth: 1 << 24}, newInflight()
	now, _ := l.transfer(t, f, 0, 8<<20)
	l.rtt = 80 * time.Millisecond
	end, _ := l.transfer(t, f, now, 32<<20)
	require.Less(t, end-now, 5*time.Second, "2 s are ideal")
}
