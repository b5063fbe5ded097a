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

// addedFaults is the state of a run in which the user adds faults to those of the scenario: see
// [Config.Added]. recovery.go describes the phases of such a run. World.mu guards the fields that
// are not atomic.
type addedFaults struct {
	fault.Added
	span       time.Duration // see [Config.Span]
	hasOwnSpan bool          // the suite has set Config.Span
	swarm      []string      // see [Config.Swarm]
	limit      time.Duration // the time limit of the script, and again of the recovery

	held     atomic.Bool // the added faults wait for [World.OnRecovery]
	begun    atomic.Bool // an added fault has begun
	ended    atomic.Bool // the added faults are over
	stopped  atomic.Bool // the scenario's script has been stopped
	inHook   atomic.Bool // a hook of the stopped script is running
	healthy  atomic.Bool // all faults have ended, so checks of liveness count
	unproven atomic.Bool // a failure within the check of progress has been excused

	faults          []*fault.Fault      // the added faults so far
	targets         []*Machine          // the machines that they may hit; nil means all
	spared          map[string][]string // machines by kind of fault: see [World.SpareFrom]
	countersAtStart map[string]int64    // the run's counters when the added faults began

	startLoad      func() (finish func())       // see [World.OnLoad]; may be nil
	checkProgress  func()                       // see [World.OnRecovery]; may be nil
	restoreNetwork func()                       // undoes the scenario's settings of the network
	recoveryActor  atomic.Pointer[stalls.Owner] // the actor that calls these three functions

	// actors has the scenario and its actors. The value is true for an actor that was started
	// before OnRecovery, and so belongs to the system and not to the script.
	actors map[*stalls.Owner]bool
	// waiting maps an actor of the script to the operation whose answer it is waiting for.
	waiting map[*stalls.Owner]*linear.Operation
	// open has the script's unanswered operations, including those that their clients gave up.
	open []*linear.Operation
}

// allKinds stands for all kinds of faults in [World.SpareFrom].
const allKinds = "*"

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
func newAdded(c *Config) *addedFaults {
	if c.Added.IsZero() {
		return nil
	}
	a := &addedFaults{Added: c.Added, span: cmp.Or(c.Span, 10*time.Second), swarm: c.Swarm,
		hasOwnSpan: c.Span != 0, limit: c.Limit, spared: map[string][]string{},
		actors: map[*stalls.Owner]bool{}, waiting: map[*stalls.Owner]*linear.Operation{}}
	a.begun.Store(c.Plan != nil)
	return a
}

// scheduleAddedFaults lets the added faults begin just after the scenario has added its machines,
// unless the scenario calls [World.HoldAddedFaults].
func (w *World) scheduleAddedFaults() {
	if a := w.added; a != nil {
		w.enterScript(false)
		w.scheduleAt(time.Microsecond, "added faults", func() {
			if !a.held.Load() {
				w.startAddedFaults()
			}
		})
	}
}

// startAddedFaults starts the added faults. Their times count from now.
func (w *World) startAddedFaults() {
	a := w.added
	w.mu.Lock()
	a.countersAtStart = w.counters.clone()
	w.mu.Unlock()
	if w.config.Plan != nil && w.config.Plan.Played {
		return
	}
	w.scheduleAt(w.Now()+cmp.Or(a.For, scriptSpans*a.span), "added faults over", func() {
		if a.For == 0 && a.checkProgress != nil && a.hasLoad() {
			w.stopScript(TimeLimit)
		} else {
			w.endAdded()
		}
	})
	if w.config.Plan != nil { // a plan lists the added faults among its own
		return
	}
	for _, f := range a.OnLinks() {
		w.beginAdded(f)
	}
	w.addEvery(fault.KindPartition, a.Partition, a.DrawPartition)
	w.addEvery(fault.KindCrash, a.Crash, a.DrawCrash)
	w.addFromGenerators()
}

// hasLoad reports whether the suite has set a load or a span for the time after its script.
// Without either, the added faults end after a minute, and a longer script goes on without them.
func (a *addedFaults) hasLoad() bool { return a.startLoad != nil || a.hasOwnSpan }

// targets returns the machines that an added fault of a kind may hit now.
func (w *World) targets(kind string) (names []string) {
	for _, m := range w.Machines() {
		isTarget := w.added.targets == nil || slices.Contains(w.added.targets, m)
		isSpared := fault.IsClient(m.name) || w.spares(allKinds, m.name) || w.spares(kind, m.name)
		alreadyDown := kind == fault.KindCrash && !m.Up()
		if isTarget && !isSpared && !alreadyDown {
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
			w.beginAdded(draw(r, nodes))
		}
		if !a.ended.Load() {
			w.scheduleAt(w.Now()+period, name, next)
		}
	}
	first := r.Int64N(int64(min(period, a.span, cmp.Or(a.For, period))))
	w.scheduleAt(w.Now()+time.Duration(first), name, next)
}

// addFromGenerators draws the next span's faults from the generators that the user has named, and
// schedules itself for the span after that.
func (w *World) addFromGenerators() {
	const name = "added generators"
	a := w.added
	if a.Generators == "" || a.ended.Load() {
		return
	}
	span := min(a.span, cmp.Or(a.For, a.span))
	if nodes := w.targets(allKinds); nodes != nil {
		for _, f := range a.DrawNamed(w.Rand(name), nodes, span, a.swarm) {
			w.scheduleAt(w.Now()+f.At, name, func() { w.beginAdded(f) })
		}
	}
	w.scheduleAt(w.Now()+span, name, w.addFromGenerators)
}

// beginAdded begins an added fault now, unless their time is over or its machine is spared.
func (w *World) beginAdded(f fault.Fault) {
	a := w.added
	if a.ended.Load() || w.rec.isClosed() || len(w.Machines()) == 0 ||
		slices.ContainsFunc(f.Nodes, func(node string) bool { return w.spares(f.Kind, node) }) {
		return
	}
	// A fault on all links must leave out the links of the machines that are spared.
	if a.spared[allKinds] != nil && slices.Contains(slices.Concat(f.Nodes, f.From), "*") {
		f.Nodes = w.targets(allKinds)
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
	return !w.scriptIsStopped()
}

// endAdded ends the added faults, unless they have ended. Only an event may call it.
func (w *World) endAdded() {
	if w.added.ended.Swap(true) {
		return
	}
	w.countWork()
	w.mu.Lock()
	w.replay.endAdded(w.Now())
	w.mu.Unlock()
	for _, f := range w.added.faults {
		w.faults.active.End(f)
	}
}

// countWork counts the work that the system has done under the added faults: the operations that
// it has answered or, if the run keeps no history, the messages that were delivered.
func (w *World) countWork() {
	if !w.addedFaultsBegun() {
		return
	}
	before := w.added.countersAtStart
	if w.checker.histories != nil {
		w.Add(contract.Work, w.Counter(CountOperations)-before[CountOperations])
		return
	}
	// Messages that were on their way when the faults began do not count.
	w.Add(contract.Work, max(0, w.Counter(trace.KindDelivered)-before[trace.KindSent]))
}
