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
	injected   fault.Schedule // the faults of [World.Inject], in absolute times
	injectedAt []moment       // for each of these, the moment of the call of Inject
	injectors  map[string]int // the number of faults that each actor has injected
	own        []ownFault     // the faults that the scenario has caused directly
	healed     []moment       // the calls of [World.Heal]
	requests   []request
	sizes      map[string]int // the results of [World.Size], by name
	varied     bool           // see [World.Varies]
	stoppedAt  time.Duration  // when added faults have stopped the scenario, or 0
}

// ownFault is a fault that the scenario causes itself, with the moments of its begin and end.
type ownFault struct {
	fault.Fault
	began, ended moment
	over         bool
}

// request is an operation with the moment at which a client asked for it.
type request struct {
	Operation // its Arg is filled in from arg only when a Script is made
	arg       any
	when      moment
}

// NoteFault notes that the scenario causes a fault, or ends it, by other means than
// [World.Inject], so that the run can be repeated from data. At and For are ignored. on is false
// when the fault of that kind and these nodes ends. The methods of [Machine] note what they do
// themselves.
func (w *World) NoteFault(on bool, f fault.Fault) {
	now := w.moment()
	w.mu.Lock()
	defer w.mu.Unlock()
	own := w.replay.own
	i := slices.IndexFunc(own, func(o ownFault) bool {
		return !o.over && o.Kind == f.Kind && slices.Equal(o.Nodes, f.Nodes)
	})
	switch {
	case on && i < 0:
		f.At = now.At
		w.replay.own = append(own, ownFault{Fault: f, began: now})
		w.showFault(trace.FaultBegan, f)
	case !on && i >= 0:
		own[i].end(now)
		w.showFault(trace.FaultEnded, f)
	}
}

// end ends the fault. A crash that takes no time is a restart.
func (f *ownFault) end(now moment) {
	f.ended, f.over = now, true
	if f.Kind == fault.KindCrash && now.At == f.At {
		f.Kind = fault.KindRestart
	}
}

// noteHealed notes that all faults end.
func (w *World) noteHealed() {
	now := w.moment()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.replay.healed = append(w.replay.healed, now)
	for i := range w.replay.own {
		if f := &w.replay.own[i]; !f.over &&
			(f.Kind == fault.KindCrash || f.Kind == fault.KindPause) {
			f.end(now)
		}
	}
}

// noteUndone notes that the scenario's own faults end, and that no more of them begin.
func (w *World) noteUndone() {
	w.mu.Lock()
	own := slices.Clone(w.replay.own)
	w.replay.stoppedAt = cmp.Or(w.replay.stoppedAt, w.Now())
	w.mu.Unlock()
	for _, f := range own {
		if !f.over {
			w.NoteFault(false, f.Fault)
		}
	}
}

// endAdded notes that the added faults end.
func (l *replayLog) endAdded(now time.Duration) {
	for i, f := range l.injected {
		if f.Added && isActiveAt(f, now) {
			l.injected[i].For = now - f.At
		}
	}
}

// Asks logs that a client makes a request, for scenarios with a [Player]. arg is anything that
// JSON can express, or nil. It must not be modified afterwards.
//
// The request enters the log, with the present time, only when the returned function is called. So
// a client can leave out a request that turns out to have had no effect.
func (w *World) Asks(op, node string, arg any) (matters func()) {
	if w.config.Plan != nil && w.config.Plan.Played {
		return func() {}
	}
	when := w.moment()
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.replay.requests = append(w.replay.requests,
			request{Operation{At: when.At, Op: op, Node: node}, arg, when})
	}
}

// unknownSize returns a size of the plan that the scenario has not asked for, "" if there is none.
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
