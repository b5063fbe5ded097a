package sim

import (
	"cmp"
	"slices"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/checks"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/trace"
)

// addedFaults tracks the faults that the user adds to a scenario with [Config.Added]. Such a run
// executes the scenario's own steps (the "script"), then a standard client load, and finally
// checks that the system recovers: see recovery.go. World.mu guards the non-atomic fields.
type addedFaults struct {
	fault.Added                // with the settings of its file
	listed      fault.Schedule // the other faults of that file
	fileErr     error          // why it can't be read

	span          time.Duration // how long the load runs
	hasCustomSpan bool          // whether span comes from [Config.Span], not from the default
	swarm         []string      // the generators to mix if the user asks for "swarm"
	firstWithin   time.Duration // the argument of [World.ExpectWork], or 0
	limit         time.Duration // the time limit; it applies to script and recovery separately

	loadUntil atomic.Int64 // the load runs at least until this time of the run
	lastEnd   atomic.Int64 // the time at which an added fault has last ended

	held             atomic.Bool // the faults must not begin before [World.OnRecovery]
	begun            atomic.Bool // an added fault may have changed the run
	ended            atomic.Bool // the added faults are over
	stopped          atomic.Bool // the scenario's script has been stopped
	stoppedEarly     atomic.Bool // that was before its end
	inHook           atomic.Bool // an event callback of the stopped script is running
	healthy          atomic.Bool // all faults have ended, so liveness checks apply
	progressUnproven atomic.Bool // a failure during the load or the recovery was ignored

	faults          []*fault.Fault           // the added faults so far
	targets         []*Machine               // the machines that may get faults; nil means all
	spared          map[string][]string      // exempt machines, by kind of fault
	settings        []*setting               // the faults as the user has written them
	strikes         map[*fault.Fault]*strike // of all settings
	countersAtStart map[string]int64         // the run's counters when the added faults began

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

// HasAddedFaults reports whether the user has added faults to the run. Only such a run ends with
// figures.
func (w *World) HasAddedFaults() bool { return w.added != nil }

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

// Expose lets machines that were added after [World.OnRecovery] get added faults, too.
func (w *World) Expose(machines ...*Machine) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.added != nil && w.added.targets != nil {
		w.added.targets = slices.Concat(w.added.targets, machines)
	}
}

// sparesSome reports whether any machine is exempt from all added faults.
func (w *World) sparesSome() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.added.spared[allKinds] != nil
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
	a := &addedFaults{span: cmp.Or(c.Span, 10*time.Second), swarm: c.Swarm,
		hasCustomSpan: c.Span != 0, limit: c.Limit, spared: map[string][]string{},
		strikes: map[*fault.Fault]*strike{},
		actors:  map[*stalls.Owner]bool{}, waiting: map[*stalls.Owner]*linear.Operation{}}
	a.Added, a.listed, a.fileErr = c.Added.WithFile()
	a.outlast(c.Added.LoadUntil())
	return a
}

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
			w.stopDisturbedScript()
		} else {
			w.endAddedFaults()
		}
	})
	if w.config.Plan != nil { // The plan's schedule already contains the added faults.
		return
	}
	for _, plain := range a.Plains() {
		w.startPlain(plain)
	}
	var generators []*setting
	for _, name := range a.Named() {
		generators = append(generators, w.addSetting(name))
	}
	w.addFromGenerators(generators)
}

// hasLoad reports whether the suite has configured a load to follow the script, or at least a
// duration for that phase. With neither, the added faults end after a minute, and a longer script
// continues without them.
func (a *addedFaults) hasLoad() bool { return a.startLoad != nil || a.hasCustomSpan }

// stopDisturbedScript stops a script that has had its time. Until an added fault has struck, the
// script goes on as it would without any, under its own time limit.
func (w *World) stopDisturbedScript() {
	if w.addedFaultsBegun() {
		w.stopScript(TimeLimit)
	} else if !w.scriptIsStopped() {
		w.scheduleAt(w.Now()+w.added.span, "added faults over", w.stopDisturbedScript)
	}
}

// addedFaultTargets returns the machines that may now get an added fault of the given kind.
func (w *World) addedFaultTargets(kind string) (names []string) {
	w.mu.Lock()
	targets := w.added.targets
	w.mu.Unlock()
	for _, m := range w.Machines() {
		isTarget := targets == nil || slices.Contains(targets, m)
		isSpared := fault.IsClient(m.name) || w.isSpared(allKinds, m.name) ||
			w.isSpared(kind, m.name)
		alreadyDown := kind == fault.KindCrash && !m.Up()
		if isTarget && !isSpared && !alreadyDown {
			names = append(names, m.name)
		}
	}
	return names
}

// startPlain begins the fault of a plain setting now or, if that has a period, one in each period,
// from a random offset.
func (w *World) startPlain(plain fault.Plain) {
	a, s := w.added, w.addSetting(plain.Name)
	name := "added " + plain.Kind
	r := w.Rand(name)
	var next func()
	next = func() {
		if nodes := w.addedFaultTargets(plain.Kind); nodes == nil {
			w.noteObstacle(s, checks.MissedSpared)
		} else if f, ok := plain.Draw(r, nodes); ok {
			w.beginAddedFault(s, f, victimsOf(f))
		} else {
			w.noteObstacle(s, checks.MissedOthers)
		}
		if plain.Every > 0 && !a.ended.Load() {
			w.scheduleAt(w.Now()+plain.Every, name, next)
		}
	}
	if plain.Every == 0 {
		next()
		return
	}
	latest := min(plain.Every, a.span, cmp.Or(a.For, plain.Every))
	first := time.Duration(r.Int64N(int64(latest)))
	w.scheduleAt(w.Now()+first-a.headStart(first), name, next)
}

// addFromGenerators draws faults from the generators that the user named. Each call covers one
// period, which is at most as long as the load, and schedules another call for the next period.
func (w *World) addFromGenerators(generators []*setting) {
	const name = "added generators"
	a := w.added
	if generators == nil || a.ended.Load() {
		return
	}
	span := min(a.span, cmp.Or(a.For, a.span))
	nodes := w.addedFaultTargets(allKinds)
	for _, s := range generators {
		if nodes == nil {
			w.noteObstacle(s, checks.MissedSpared)
			continue
		}
		faults := fault.DrawNamed(w.Rand(name+" "+s.name), s.name, nodes, span, a.swarm)
		var headStart time.Duration
		if len(faults) > 0 {
			headStart = a.headStart(faults.Sorted()[0].At)
		}
		for _, f := range faults {
			w.scheduleAt(w.Now()+f.At-headStart, name,
				func() { w.beginAddedFault(s, f, victimsOf(f)) })
		}
	}
	w.scheduleAt(w.Now()+span, name, func() { w.addFromGenerators(generators) })
}

// beginAddedFault begins f now, as a strike of s, unless the added faults have ended, f targets an
// exempt machine, or the code could not survive it.
func (w *World) beginAddedFault(s *setting, f fault.Fault, victims []string) {
	a := w.added
	isExempt := func(node string) bool { return w.isSpared(f.Kind, node) }
	switch {
	case a.ended.Load() || w.rec.isClosed() || len(w.Machines()) == 0:
		return
	case slices.ContainsFunc(f.Nodes, isExempt):
		w.noteObstacle(s, checks.MissedSpared)
		return
	case mayCrash(f.Kind) && w.SkipIfMissing(contract.Persistence):
		w.noteObstacle(s, checks.MissedPersistence)
		return
	}
	// A fault on all links must leave out the links of the machines that are spared.
	if w.sparesSome() && slices.Contains(slices.Concat(f.Nodes, f.From), "*") {
		f.Nodes = w.addedFaultTargets(allKinds)
		f.From = nil
		f.To = nil
	}
	f.At = w.Now()
	f.Added = true
	one := fault.Schedule{f}
	w.mu.Lock()
	st := &strike{fault: &one[0], victims: victims}
	s.strikes, a.strikes[st.fault] = append(s.strikes, st), st
	w.mu.Unlock()
	w.schedule(one, "the user", beforeRun)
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
	if !w.addedFaultsBegun() && !w.added.IsControl() {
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
