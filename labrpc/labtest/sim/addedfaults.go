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

// addedFaults tracks the faults that the user adds to a scenario with [Config.Added]. Such a run
// executes the scenario's own steps (the "script"), then a standard client load, and finally
// checks that the system recovers: see recovery.go. World.mu guards the non-atomic fields.
type addedFaults struct {
	fault.Added
	span          time.Duration // how long the load runs
	hasCustomSpan bool          // whether span comes from [Config.Span], not from the default
	swarm         []string      // the generators to mix if the user asks for "swarm"
	firstWithin   time.Duration // the argument of [World.ExpectWork], or 0
	limit         time.Duration // the time limit; it applies to script and recovery separately

	loadUntil atomic.Int64 // the load runs at least until this time of the run

	held             atomic.Bool // the faults must not begin before [World.OnRecovery]
	begun            atomic.Bool // an added fault has begun
	ended            atomic.Bool // the added faults are over
	stopped          atomic.Bool // the scenario's script has been stopped
	inHook           atomic.Bool // an event callback of the stopped script is running
	healthy          atomic.Bool // all faults have ended, so liveness checks apply
	progressUnproven atomic.Bool // a failure during the load or the recovery was ignored

	faults          []*fault.Fault      // the added faults so far
	targets         []*Machine          // the machines that may get faults; nil means all
	spared          map[string][]string // exempt machines, by kind of fault
	aims            []*aim              // the aimed faults, and those of the file
	countersAtStart map[string]int64    // the run's counters when the added faults began

	startLoad      func() (finish func())       // starts the load's clients; may be nil
	checkProgress  func()                       // checks that the system recovered; may be nil
	restoreNetwork func()                       // undoes the scenario's settings of the network
	recoveryActor  atomic.Pointer[stalls.Owner] // the actor that calls these three functions

	// actors holds the scenario and its actors. The value is true if the actor was started during
	// the setup, before [World.OnRecovery]. Such an actor keeps running when the script stops.
	actors map[*stalls.Owner]bool
	// waiting maps an actor of the script to the operation whose answer it is waiting for.
	waiting map[*stalls.Owner]*linear.Operation
	// unanswered lists the script's operations without an answer, including abandoned ones.
	unanswered []*linear.Operation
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

// Spare exempts the machine from added crashes, and returns m. Use it for a machine whose code is
// not required to survive a crash.
func (m *Machine) Spare() *Machine {
	m.spared.Store(true)
	return m
}

// SpareFrom exempts machines from added faults of one kind, or of all kinds if kind is "*". Use it
// for an auxiliary cluster that is not under test, or for a configuration that can't tolerate the
// fault.
func (w *World) SpareFrom(kind string, machines ...string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.added != nil {
		w.added.spared[kind] = append(w.added.spared[kind], machines...)
	}
}

// isSpared reports whether a machine is exempt from added faults of the given kind.
func (w *World) isSpared(kind, machine string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	m := w.cluster.machines[machine]
	return slices.Contains(w.added.spared[kind], machine) ||
		(kind == fault.KindCrash && m != nil && m.spared.Load())
}

// newAddedFaults returns the initial state for c.Added, or nil if c adds no faults.
func newAddedFaults(c *Config) *addedFaults {
	if c.Added.IsZero() {
		return nil
	}
	a := &addedFaults{Added: c.Added, span: cmp.Or(c.Span, 10*time.Second), swarm: c.Swarm,
		hasCustomSpan: c.Span != 0, limit: c.Limit, spared: map[string][]string{},
		actors: map[*stalls.Owner]bool{}, waiting: map[*stalls.Owner]*linear.Operation{}}
	hasPlan := c.Plan != nil // A replayed plan already contains the added faults.
	a.begun.Store(a.Control || (hasPlan && !a.mayComeLate()))
	a.outlast(a.LoadUntil())
	return a
}

// mayComeLate reports whether the user, not the seed, has chosen the time of a fault. A saved case
// has Load in place of File.
func (a *addedFaults) mayComeLate() bool { return a.Aimed != "" || a.File != "" || a.Load > 0 }

// scheduleAddedFaults lets the added faults begin just after the scenario has added its machines,
// unless the scenario calls [World.HoldAddedFaults].
func (w *World) scheduleAddedFaults() {
	if a := w.added; a != nil {
		w.registerActor(false)
		w.scheduleAt(time.Microsecond, "added faults", func() {
			if !a.held.Load() {
				w.startAddedFaults()
			}
		})
	}
}

// startAddedFaults schedules the added faults, with times relative to now. It also schedules a
// deadline, at which the faults normally end. If the user gave no duration and the suite has a
// load, the deadline stops the script instead, so that the load still runs under the faults.
func (w *World) startAddedFaults() {
	a := w.added
	w.mu.Lock()
	a.countersAtStart = w.counters.clone()
	w.mu.Unlock()
	if w.config.Plan != nil && w.config.Plan.Played { // A replay of saved requests has no script.
		return
	}
	w.startAddedAims()
	w.startListedFaults()
	deadline := w.Now() + cmp.Or(a.For, maxScriptSpans*a.span)
	if a.For == 0 && a.startLoad == nil {
		deadline = max(deadline, a.loadEnd())
	}
	w.scheduleAt(deadline, "added faults over", func() {
		if a.For == 0 && a.checkProgress != nil && a.hasLoad() {
			w.stopScript(TimeLimit)
		} else {
			w.endAddedFaults()
		}
	})
	if w.config.Plan != nil { // The plan's schedule already contains the added faults.
		return
	}
	for _, f := range a.OnLinks() {
		w.beginAddedFault(f)
	}
	w.addPeriodically(fault.KindPartition, a.Partition, a.DrawPartition)
	w.addPeriodically(fault.KindCrash, a.Crash, a.DrawCrash)
	w.addFromGenerators()
}

// hasLoad reports whether the suite has configured a load to follow the script, or at least a
// duration for that phase. With neither, the added faults end after a minute, and a longer script
// continues without them.
func (a *addedFaults) hasLoad() bool { return a.startLoad != nil || a.hasCustomSpan }

// addedFaultTargets returns the machines that may now get an added fault of the given kind.
func (w *World) addedFaultTargets(kind string) (names []string) {
	for _, m := range w.Machines() {
		isTarget := w.added.targets == nil || slices.Contains(w.added.targets, m)
		isSpared := fault.IsClient(m.name) || w.isSpared(allKinds, m.name) ||
			w.isSpared(kind, m.name)
		alreadyDown := kind == fault.KindCrash && !m.Up()
		if isTarget && !isSpared && !alreadyDown {
			names = append(names, m.name)
		}
	}
	return names
}

// addPeriodically calls draw once per period, starting at a random offset, and begins the fault
// that draw returns. A period of 0 disables the fault.
func (w *World) addPeriodically(kind string, period time.Duration,
	draw func(*rand.Rand, []string) fault.Fault) {
	if period == 0 {
		return
	}
	a := w.added
	name := "added " + kind
	r := w.Rand(name)
	var next func()
	next = func() {
		if nodes := w.addedFaultTargets(kind); nodes != nil {
			w.beginAddedFault(draw(r, nodes))
		}
		if !a.ended.Load() {
			w.scheduleAt(w.Now()+period, name, next)
		}
	}
	first := time.Duration(r.Int64N(int64(min(period, a.span, cmp.Or(a.For, period)))))
	w.scheduleAt(w.Now()+first-a.headStart(first), name, next)
}

// addFromGenerators draws faults from the generators that the user named. Each call covers one
// period, which is at most as long as the load, and schedules another call for the next period.
func (w *World) addFromGenerators() {
	const name = "added generators"
	a := w.added
	if a.Generators == "" || a.ended.Load() {
		return
	}
	span := min(a.span, cmp.Or(a.For, a.span))
	if nodes := w.addedFaultTargets(allKinds); nodes != nil {
		faults := a.DrawNamed(w.Rand(name), nodes, span, a.swarm)
		var headStart time.Duration
		if len(faults) > 0 {
			headStart = a.headStart(faults.Sorted()[0].At)
		}
		for _, f := range faults {
			w.scheduleAt(w.Now()+f.At-headStart, name, func() { w.beginAddedFault(f) })
		}
	}
	w.scheduleAt(w.Now()+span, name, w.addFromGenerators)
}

// beginAddedFault begins f now, unless the added faults have ended or f targets an exempt machine.
func (w *World) beginAddedFault(f fault.Fault) {
	a := w.added
	if a.ended.Load() || w.rec.isClosed() || len(w.Machines()) == 0 {
		return
	}
	isExempt := func(node string) bool { return w.isSpared(f.Kind, node) }
	if slices.ContainsFunc(f.Nodes, isExempt) {
		return
	}
	// A fault on all links must leave out the links of the machines that are spared.
	if a.spared[allKinds] != nil && slices.Contains(slices.Concat(f.Nodes, f.From), "*") {
		f.Nodes = w.addedFaultTargets(allKinds)
		f.From = nil
		f.To = nil
	}
	f.At = w.Now()
	f.Added = true
	f = w.makeSurvivable(f)
	a.begun.Store(true)
	w.schedule(fault.Schedule{f}, "the user", beforeRun)
}

// mayBegin reports whether the scheduled fault f is still wanted. Added faults are canceled when
// their period is over. The scenario's faults are canceled when its script stops.
func (w *World) mayBegin(f *fault.Fault) bool {
	if f.Added && w.added != nil {
		return !w.added.ended.Load()
	}
	return !w.scriptIsStopped()
}

// endAddedFaults ends all added faults. It is idempotent, and must be called from a scheduled
// event.
func (w *World) endAddedFaults() {
	if w.added.ended.Swap(true) {
		return
	}
	w.countWork()
	w.mu.Lock()
	w.replay.endAddedFaults(w.Now())
	w.mu.Unlock()
	for _, f := range w.added.faults {
		w.faults.active.End(f)
	}
}

// countWork counts the work that the system has done under the added faults. The work is the
// number of answered operations. If the run records no operations, it is the number of delivered
// messages.
func (w *World) countWork() {
	if !w.addedFaultsBegun() {
		return
	}
	before := w.added.countersAtStart
	if w.checker.histories != nil {
		w.Add(contract.Work, w.Counter(CountOperations)-before[CountOperations])
		return
	}
	// Messages that were already in transit when the faults began do not count.
	w.Add(contract.Work, max(0, w.Counter(trace.KindDelivered)-before[trace.KindSent]))
}
