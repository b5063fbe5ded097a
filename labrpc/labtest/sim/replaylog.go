package sim

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
)

// A replayLog is the part of a [World] that lists the run's faults and its clients' requests. That
// is what a [Plan] needs to repeat the run.
type replayLog struct {
	injected     fault.Schedule // the injected faults, with times from the start of the run
	injectedAt   []moment       // for each of these, the moment of the call of Inject
	countByActor map[string]int // the number of faults that each actor has injected
	own          []ownFault     // the faults that the scenario has caused directly
	heals        []moment       // the calls of [World.Heal]
	requests     []request      // the clients' requests
	sizes        map[string]int // the scenario's size parameters, such as the number of files
	varied       bool           // whether the scenario chose its setup at random
	stoppedAt    time.Duration  // when faults added by the user stopped the scenario, or 0

	describers []func(Operation) string // the arguments of [World.DescribeOperations]
}

// An ownFault is a fault that the scenario causes directly, as with [Machine.Crash].
type ownFault struct {
	fault.Fault
	began, ended moment
	hasEnded     bool // whether ended is set
}

// A request is a client's operation, with the moment at which it was made.
type request struct {
	Operation     // Operation.Arg is not set
	arg       any // the argument; encoded only when a [Script] is needed
	when      moment
}

// NoteFault logs a fault that the scenario causes without [World.Inject], so that a replay can
// repeat it. If active is true, f begins now. Otherwise the fault with the same Kind and Nodes
// ends now. f.At and f.For are ignored. The methods of [Machine] call NoteFault themselves, and so
// do the network's Partition, Heal, Reliable and LongReordering.
func (w *World) NoteFault(active bool, f fault.Fault) {
	now := w.moment()
	w.mu.Lock()
	defer w.mu.Unlock()
	own := w.replay.own
	i := slices.IndexFunc(own, func(o ownFault) bool {
		return !o.hasEnded && o.Kind == f.Kind && slices.Equal(o.Nodes, f.Nodes)
	})
	wasActive := i >= 0
	switch {
	case active && !wasActive:
		f.At = now.At
		w.replay.own = append(own, ownFault{Fault: f, began: now})
		w.traceOwnFault(trace.FaultBegan, f)
	case !active && wasActive:
		w.traceOwnFault(trace.FaultEnded, own[i].Fault)
		own[i].end(now)
	}
}

// notedFaults returns the faults of [World.NoteFault] that have not ended.
func (w *World) notedFaults() []fault.Fault {
	w.mu.Lock()
	defer w.mu.Unlock()
	var faults []fault.Fault
	for _, f := range w.replay.own {
		if !f.hasEnded {
			faults = append(faults, f.Fault)
		}
	}
	return faults
}

// end marks the fault as ended. A crash that ends at the instant it began becomes a restart.
func (f *ownFault) end(now moment) {
	f.ended, f.hasEnded = now, true
	if f.Kind == fault.KindCrash && now.At == f.At {
		f.Kind = fault.KindRestart
	}
}

// logHeal logs a call of [World.Heal], which also ends the scenario's own crashes and pauses.
func (w *World) logHeal() {
	now := w.moment()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.replay.heals = append(w.replay.heals, now)
	for i := range w.replay.own {
		f := &w.replay.own[i]
		isCrashOrPause := f.Kind == fault.KindCrash || f.Kind == fault.KindPause
		if isCrashOrPause && !f.hasEnded {
			f.end(now)
		}
	}
}

// logScenarioStop logs that the scenario was stopped. Its own faults end now, and the faults that
// it scheduled for later never begin.
func (w *World) logScenarioStop() {
	w.mu.Lock()
	own := slices.Clone(w.replay.own)
	w.replay.stoppedAt = cmp.Or(w.replay.stoppedAt, w.Now())
	w.mu.Unlock()
	for _, f := range own {
		if !f.hasEnded {
			w.NoteFault(false, f.Fault)
		}
	}
}

// endAddedFaults logs that the faults added by the user end now, by shortening those that are
// still active.
func (l *replayLog) endAddedFaults(now time.Duration) {
	for i, f := range l.injected {
		if f.Added && isActiveAt(f, now) {
			l.injected[i].For = now - f.At
		}
	}
}

// Asks logs a client's request, so that a [Player] can replay it. op, node and arg become the
// fields of an [Operation]. arg must be nil or encodable as JSON, and must not be modified
// afterwards.
//
// The request gets the current time, but enters the log only when commit is called. A client can
// thus omit a request that turns out to have had no effect.
func (w *World) Asks(op, node string, arg any) (commit func()) {
	if w.config.Plan != nil && w.config.Plan.Played { // This run is itself a replay of requests.
		return func() {}
	}
	when := w.moment()
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.replay.requests = append(w.replay.requests,
			request{Operation: Operation{At: when.At, Op: op, Node: node}, arg: arg, when: when})
	}
}

// unknownSize returns a name in [Plan.Sizes] that the scenario never passed to [World.Size], or ""
// if there is none.
func (w *World) unknownSize() string {
	if w.config.Plan == nil {
		return ""
	}
	for _, name := range slices.Sorted(maps.Keys(w.config.Plan.Sizes)) {
		if _, ok := w.replay.sizes[name]; !ok {
			return name
		}
	}
	return ""
}
