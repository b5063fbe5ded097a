package loop

import (
	"slices"
	"time"

	"6.824/labrpc/internal/simulated"
)

// A Timer runs a function on a node's loop at a later time. Use it on the loop only.
type Timer struct {
	node *Node
	at   time.Duration
	f    func()
}

// After runs f on the loop after d has passed by the host's clock. Call it on the loop only.
func (n *Node) After(d time.Duration, f func()) *Timer {
	if n.isSimulated {
		simulated.SetsTimer(n.loop.host)
	}
	t := &Timer{node: n, f: f}
	t.Reset(d)
	return t
}

// Every runs f on the loop at intervals of d by the host's clock, until the timer is stopped. Call
// it on the loop only.
func (n *Node) Every(d time.Duration, f func()) *Timer {
	var t *Timer
	t = n.After(d, func() {
		t.Reset(d)
		f()
	})
	return t
}

// Stop prevents the timer from firing until it is reset.
func (t *Timer) Stop() {
	if i := slices.Index(t.node.timers, t); i >= 0 {
		t.node.timers = slices.Delete(t.node.timers, i, i+1)
	}
}

// Reset makes the timer fire once d has passed from now, whether or not it has fired before.
func (t *Timer) Reset(d time.Duration) {
	t.Stop()
	// Wait at least 1 ns, so that the timer fires in a later turn. Otherwise a timer that resets
	// itself without a delay would keep the loop in this turn forever.
	t.at = t.node.now + max(d, 1)
	i, _ := slices.BinarySearchFunc(t.node.timers, t.at, func(other *Timer, at time.Duration) int {
		if other.at <= at {
			return -1
		}
		return 1
	})
	t.node.timers = slices.Insert(t.node.timers, i, t)
}

// timers holds the active timers by time, and those of one time in the order in which they were
// set.
type timers []*Timer

// fire runs the timers that are due and returns the time of the next one.
func (ts *timers) fire(now time.Duration) (next time.Duration) {
	for len(*ts) > 0 && (*ts)[0].at <= now {
		t := (*ts)[0]
		*ts = slices.Delete(*ts, 0, 1)
		t.f()
	}
	if len(*ts) == 0 {
		return Never
	}
	return (*ts)[0].at
}
