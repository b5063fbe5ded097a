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

// The end of a round sets the window by the first rule that applies. The path takes 2^20 ns, and
// a heartbeat may queue for twice as long.
func TestWindowAfterARound(t *testing.T) {
	const path, k = 1 << 20, 1 << 10
	for name, tc := range map[string]struct {
		window, inflight int
		rtt              time.Duration
		before           float64 // the bandwidth of the last round
		want             int
		minRTT           time.Duration
	}{
		"less than half full":   {128 * k, 63 * k, path, 0, 126 * k, path},
		"hardly used":           {128 * k, k, path, 0, initialWindow, path},
		"half full, and faster": {128 * k, 64 * k, path, 0, 256 * k, path},
		"as fast as before":     {128 * k, 128 * k, path, 1. / 8, 432 * k, path},
		"little delay":          {128 * k, 128 * k, 2 * path, 0, 256 * k, path},
		"queued":                {128 * k, 128 * k, 4 * path, 0, 96 * k, path},
		"at the limit":          {1024 * k, 1024 * k, path, 0, 1024 * k, path},
		"shorter path":          {128 * k, 128 * k, path / 2, 0, 256 * k, path / 2},
		"longer path": {initialWindow, initialWindow, 4 * path, 0, initialWindow,
			4 * path},
		"a queue may explain it": {initialWindow, initialWindow, 3 * path, 0, initialWindow, path},
	} {
		p := newPace(2*path, 1024*k)
		p.answered(0, path, 0, 5)
		p.window, p.bandwidth = tc.window, tc.before
		p.sent(tc.inflight)
		p.answered(4, tc.rtt, tc.inflight, 8)
		require.Equal(t, tc.window, p.window, "%s: the round goes on", name)
		p.answered(5, tc.rtt+1, 0, 9)
		require.Equal(t, pace{maxDelay: 2 * path, maxWindow: 1024 * k, window: tc.want,
			minRTT: tc.minRTT, bandwidth: float64(tc.inflight) / float64(tc.rtt), roundEnd: 9,
			roundMinRTT: never}, p, name)
	}
}
