package sim

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/trace"
)

// added is the state of a run with added faults. World.mu guards its fields that are not atomic.
type added struct {
	fault.Added
	span  time.Duration // see Config.Span
	swarm []string      // see Config.Swarm
	limit time.Duration // of the run, and again of the check of progress

	ownSpan bool // the suite has set Config.Span

	held, begun, ended atomic.Bool // the faults
	stopped            atomic.Bool // the scenario
	inHook             atomic.Bool // a hook of the stopped scenario runs
	healthy            atomic.Bool // all faults have ended, so checks of liveness count
	unproven           atomic.Bool // a breach was set aside in the check of progress itself

	faults   []*fault.Fault               // those that are not the scenario's own
	load     func() (finish func())       // see OnLoad; nil without it
	progress func()                       // see OnRecovery; nil without it
	checker  atomic.Pointer[stalls.Owner] // their goroutine
	targets  []*Machine                   // nil means all
	restore  func()                       // undoes what the scenario has done to the network
	spared   map[string][]string          // machines by kind of fault: see SpareFrom
	before   map[string]int64             // the counters when the faults were let loose

	// actors has the scenario and its actors, with true for those started before OnRecovery.
	actors  map[*stalls.Owner]bool
	waiting map[*stalls.Owner]*linear.Operation // those that wait for an answer
	open    []*linear.Operation                 // with those that they have given up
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

// SpareFrom keeps added faults of one kind away from machines, or of all kinds if kind is "*".
// That is for a cluster that only helps the scenario, or for a setting that rules a fault out.
func (w *World) SpareFrom(kind string, machines ...string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.added != nil {
		w.added.spared[kind] = append(w.added.spared[kind], machines...)
	}
}

// spares reports whether added faults of a kind must leave a machine alone.
func (w *World) spares(kind, machine string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	m := w.cluster.machines[machine]
	return slices.Contains(w.added.spared[kind], machine) ||
		(kind == fault.KindCrash && m != nil && m.spared.Load())
}

// newAdded returns nil if a run has no added faults.
func newAdded(c *Config) *added {
	if c.Added.IsZero() {
		return nil
	}
	a := &added{Added: c.Added, span: cmp.Or(c.Span, 10*time.Second), swarm: c.Swarm,
		ownSpan: c.Span != 0, limit: c.Limit, spared: map[string][]string{},
		actors: map[*stalls.Owner]bool{}, waiting: map[*stalls.Owner]*linear.Operation{}}
	a.begun.Store(c.Plan != nil)
	return a
}

// addFaults lets the added faults begin once the scenario has added its machines, unless it holds
// them back.
func (w *World) addFaults() {
	if a := w.added; a != nil {
		w.enterScript(false)
		w.after(time.Microsecond, "added faults", func() {
			if !a.held.Load() {
				w.letLoose()
			}
		})
	}
}

// letLoose starts the added faults. Their times count from now.
func (w *World) letLoose() {
	a := w.added
	w.mu.Lock()
	a.before = w.counters.clone()
	w.mu.Unlock()
	if w.config.Plan != nil && w.config.Plan.Played {
		return
	}
	w.after(w.Now()+cmp.Or(a.For, scriptSpans*a.span), "added faults over", func() {
		if a.For == 0 && a.progress != nil && a.hasLoad() {
			w.stopScript(TimeLimit)
		} else {
			w.endAdded()
		}
	})
	if w.config.Plan != nil { // which lists the added faults among its own
		return
	}
	for _, f := range a.OnLinks() {
		w.add(f)
	}
	w.addEvery(fault.KindPartition, a.Partition, a.DrawPartition)
	w.addEvery(fault.KindCrash, a.Crash, a.DrawCrash)
	w.addNamed()
}

// hasLoad reports whether the suite has said what runs under the added faults after its script, or
// for how long. Otherwise they end after a minute, and a longer script goes on without them.
func (a *added) hasLoad() bool { return a.load != nil || a.ownSpan }

// targets returns the machines that an added fault of a kind may hit now.
func (w *World) targets(kind string) (names []string) {
	for _, m := range w.Machines() {
		if (w.added.targets == nil || slices.Contains(w.added.targets, m)) &&
			!fault.IsClient(m.name) && !w.spares("*", m.name) && !w.spares(kind, m.name) &&
			(kind != fault.KindCrash || m.Up()) {
			names = append(names, m.name)
		}
	}
	return names
}

// addEvery draws a fault of a kind once in each period.
func (w *World) addEvery(kind string, period time.Duration,
	draw func(*rand.Rand, []string) fault.Fault) {
	if period == 0 {
		return
	}
	a := w.added
	name := "added " + kind
	r := w.Rand(name)
	var next func()
	next = func() {
		if nodes := w.targets(kind); nodes != nil {
			w.add(draw(r, nodes))
		}
		if !a.ended.Load() {
			w.after(w.Now()+period, name, next)
		}
	}
	first := r.Int64N(int64(min(period, a.span, cmp.Or(a.For, period))))
	w.after(w.Now()+time.Duration(first), name, next)
}

// addNamed draws the faults of the named generators, for one span after the other.
func (w *World) addNamed() {
	const name = "added generators"
	a := w.added
	if a.Generators == "" || a.ended.Load() {
		return
	}
	span := min(a.span, cmp.Or(a.For, a.span))
	if nodes := w.targets("*"); nodes != nil {
		for _, f := range a.DrawNamed(w.Rand(name), nodes, span, a.swarm) {
			w.after(w.Now()+f.At, name, func() { w.add(f) })
		}
	}
	w.after(w.Now()+span, name, w.addNamed)
}

// add begins an added fault now, unless their time is over or its machine is spared.
func (w *World) add(f fault.Fault) {
	a := w.added
	if a.ended.Load() || w.rec.over() || len(w.Machines()) == 0 ||
		slices.ContainsFunc(f.Nodes, func(node string) bool { return w.spares(f.Kind, node) }) {
		return
	}
	if a.spared["*"] != nil && slices.Contains(slices.Concat(f.Nodes, f.From), "*") {
		f.Nodes = w.targets("*")
		f.From = nil
		f.To = nil
	}
	f = w.survivable(f)
	f.At = w.Now()
	f.Added = true
	a.begun.Store(true)
	w.schedule(fault.Schedule{f}, "the user", moment{At: -1})
}

// mayBegin reports whether a fault that is due still happens.
func (w *World) mayBegin(f *fault.Fault) bool {
	if f.Added && w.added != nil {
		return !w.added.ended.Load()
	}
	return !w.isStopped()
}

// endAdded ends the added faults, unless they have ended. Only an event may call it.
func (w *World) endAdded() {
	if w.added.ended.Swap(true) {
		return
	}
	w.countWork()
	w.mu.Lock()
	w.script.endAdded(w.Now())
	w.mu.Unlock()
	for _, f := range w.added.faults {
		w.faults.active.End(f)
	}
}

// countWork counts what was done since the faults were let loose.
func (w *World) countWork() {
	before := w.added.before
	switch {
	case !w.isDisturbed():
	case w.checker.histories != nil:
		w.Add(contract.Work, w.Counter(CountOperations)-before[CountOperations])
	default: // without the messages that were on their way
		w.Add(contract.Work, max(0, w.Counter(trace.KindDelivered)-before[trace.KindSent]))
	}
}
