package sim

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/linear"
)

// added is the state of a run with added faults. World.mu guards its fields that are not atomic.
type added struct {
	fault.Added
	limit time.Duration // of the run, and again of the check of progress

	held, begun, ended atomic.Bool // the faults
	linked             atomic.Bool // those on links are active
	stopped            atomic.Bool // the scenario
	unproven           atomic.Bool // a breach was set aside in the check of progress itself

	progress func()                       // see OnRecovery; nil without it
	checker  atomic.Pointer[stalls.Owner] // its goroutine
	targets  []*Machine                   // nil means all
	restore  func()                       // undoes what the scenario has done to the network

	// actors has the scenario and its actors, with true for those started before OnRecovery.
	actors  map[*stalls.Owner]bool
	waiting map[*stalls.Owner]*linear.Operation // those that wait for an answer
}

// HoldAddedFaults keeps added faults from beginning until [World.OnRecovery] is called. It is for
// a system that takes time to set up.
func (w *World) HoldAddedFaults() {
	if w.added != nil {
		w.added.held.Store(true)
	}
}

// Spare keeps added faults from crashing a machine whose code need not survive that. It
// returns m.
func (m *Machine) Spare() *Machine {
	m.spared.Store(true)
	return m
}

// newAdded returns nil if a run has no added faults.
func newAdded(c *Config) *added {
	if c.Added.IsZero() {
		return nil
	}
	a := &added{Added: c.Added, limit: c.Limit, actors: map[*stalls.Owner]bool{},
		waiting: map[*stalls.Owner]*linear.Operation{}}
	a.For = cmp.Or(a.For, time.Minute)
	a.begun.Store(c.Plan != nil)
	return a
}

// addFaults starts the added faults, unless a plan lists them among its own.
func (w *World) addFaults() {
	a := w.added
	if a == nil {
		return
	}
	if w.enterScript(false); w.plan != nil {
		return
	}
	w.addLinkFaults()
	w.addEvery("partitions", a.Partition, a.DrawPartition, func(*Machine) bool { return true })
	w.addEvery("crashes", a.Crash, a.DrawCrash,
		func(m *Machine) bool { return m.Up() && !m.spared.Load() })
}

// addLinkFaults makes links lose and delay messages, once the present step is over.
func (w *World) addLinkFaults() {
	w.after(w.Now()+time.Microsecond, "added links", func() {
		a := w.added
		if w.plan != nil || a.held.Load() || len(w.Machines()) == 0 || a.linked.Swap(true) {
			return
		}
		for _, f := range a.OnLinks() {
			w.add(f)
		}
	})
}

// addEvery draws a fault once in each period, among the machines that fit it.
func (w *World) addEvery(name string, period time.Duration,
	draw func(*rand.Rand, []string) fault.Fault, fits func(*Machine) bool) {
	if period == 0 {
		return
	}
	a, r := w.added, w.Rand("added "+name)
	var next func()
	next = func() {
		var nodes []string
		for _, m := range w.Machines() {
			if (a.targets == nil || slices.Contains(a.targets, m)) && !fault.IsClient(m.name) &&
				fits(m) {
				nodes = append(nodes, m.name)
			}
		}
		if nodes != nil && !a.held.Load() {
			w.add(draw(r, nodes))
		}
		if w.Now()+period < a.For {
			w.after(w.Now()+period, "added "+name, next)
		}
	}
	w.after(1+time.Duration(r.Int64N(int64(min(period, a.For)))), "added "+name, next)
}

// add begins an added fault now, unless their time is over.
func (w *World) add(f fault.Fault) {
	if left := w.added.For - w.Now(); left > 0 && !w.added.ended.Load() && !w.rec.over() {
		f.At, f.For = w.Now(), min(cmp.Or(f.For, left), left)
		w.added.begun.Store(true)
		w.schedule(fault.Schedule{w.survivable(f)}, "the user", moment{At: -1})
	}
}

// healAdded follows [World.Heal], which has ended the active added faults with all others.
func (w *World) healAdded() {
	switch a := w.added; {
	case a == nil, a.held.Load():
	case w.plan != nil && w.plan.Played: // whose added faults may go on
	case a.progress == nil:
		a.ended.Store(true)
	default:
		a.linked.Store(false)
		w.addLinkFaults()
	}
}
