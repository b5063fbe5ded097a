// Package hunt, for suites, strikes at the worst moments: a leader, or the ends of a rare message.
package hunt

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// countStrikes names the counter of the faults that a Hunter has injected.
const countStrikes = "hunted"

// Hunter is a nemesis that hits the leader at the worst moments: right after its election, some
// time into its leadership, and at moments that the suite chooses. It injects ordinary faults, so
// the schedule of the run, given back with -lab.faults, repeats them without a hunter.
type Hunter struct {
	// Nodes are the machines among which it hunts; nil means all.
	Nodes []string
	// Leader returns the present leader. If that takes time, it sleeps by the given handle.
	Leader func(*sim.Actor) (node string, ok bool)
	// Moment reports whether to strike right after an event: a proposal, say, or an append that
	// reached one follower. It is called with every event and must not block. It may be nil.
	Moment func(sim.Event) bool
}

// hunt is a Hunter at work.
type hunt struct {
	Hunter
	w *sim.World

	mu   sync.Mutex
	r    *rand.Rand
	over time.Duration // when the hunt ends
	free time.Duration // when the last strike ends
}

// Hunt hunts for span, as an actor, and counts its strikes as "hunted".
func (h Hunter) Hunt(a *sim.Actor, span time.Duration) {
	w := a.World
	if h.Nodes == nil {
		for _, n := range w.Machines() {
			h.Nodes = append(h.Nodes, n.Name())
		}
	}
	x := &hunt{Hunter: h, w: w, r: w.Rand("hunter"), over: w.Now() + span}
	if h.Moment != nil {
		x.lookOut()
	}
	last := ""
	for w.Now() < x.over {
		a.Sleep(min(x.ms(5, 30), x.over-w.Now()))
		leader, ok := h.Leader(a)
		switch {
		case !ok:
		case leader != last:
			last = leader
			a.Sleep(min(x.ms(0, 30), x.over-w.Now())) // into its first round of messages
			x.strike(a, leader)
		case x.one(40):
			x.strike(a, leader)
		}
	}
}

// lookOut makes the hunter strike after some of its moments.
func (x *hunt) lookOut() {
	r := x.w.Rand("hunter's moments")
	n := 0
	x.w.OnEvent(func(e sim.Event) {
		if e.At < x.over && x.Moment(e) && r.IntN(3) == 0 {
			n++
			x.w.Go(fmt.Sprintf("hunter's strike %d", n), func(a *sim.Actor) {
				if leader, ok := x.Leader(a); ok {
					x.strike(a, leader)
				}
			})
		}
	})
}

func (x *hunt) ms(lo, hi int) time.Duration {
	x.mu.Lock()
	defer x.mu.Unlock()
	return time.Duration(lo+x.r.IntN(hi-lo+1)) * time.Millisecond
}

// one is true with probability 1/n.
func (x *hunt) one(n int) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.r.IntN(n) == 0
}

// aMoment is the delay between the decision to strike and the fault. So the fault has an instant
// of its own, and falls between the same events when the schedule is replayed.
const aMoment = time.Microsecond

// strike hits the leader, unless the last strike still lasts.
func (x *hunt) strike(a *sim.Actor, leader string) {
	x.mu.Lock()
	now := x.w.Now()
	if now < x.free || now >= x.over {
		x.mu.Unlock()
		return
	}
	f := fault.Strike(x.r, x.Nodes, leader)
	f.At = aMoment
	f.For = min(f.For, x.over-now)
	x.free = now + f.For + time.Duration(20+x.r.IntN(600))*time.Millisecond
	x.mu.Unlock()
	x.w.Count(countStrikes)
	a.Inject(fault.Schedule{f})
}
