package sim

import (
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
)

// An injector is the part of a [World] that holds the injected faults.
type injector struct {
	active   *fault.Active                    // the faults that have begun and not yet ended
	override fault.Schedule                   // replaces the scenario's faults, unless nil
	permits  []func(fault.Fault, string) bool // see [World.Permit]
	liars    liars
}

// overridingFaults returns the faults that replace those of the scenario, or nil if the scenario
// injects its own. A plan always replaces them, even if it has no faults.
func overridingFaults(c *Config) fault.Schedule {
	if c.Plan == nil {
		return afterSetup(c.Faults)
	}
	// The faults are sorted, as they would be in a case file.
	return append(fault.Schedule{}, afterSetup(c.Plan.Faults.Sorted())...)
}

// Inject makes the faults of s happen; their times count from now. All faults that a run injects
// make up its schedule, which a failure report saves in absolute times: given back with
// -lab.faults it replaces everything that the scenario would inject.
func (a *Actor) Inject(s fault.Schedule) { a.inject(a.name, s) }

// Inject is [Actor.Inject] for the scenario itself.
func (w *World) Inject(s fault.Schedule) { w.inject(theScenario, s) }

func (w *World) inject(by string, s fault.Schedule) {
	if w.faults.override != nil || w.scriptIsStopped() {
		return
	}
	s = slices.Clone(s)
	for i := range s {
		s[i].At += w.Now()
		s[i] = w.survivable(s[i])
	}
	w.schedule(s, by, w.moment())
}

// schedule makes the faults of s happen at their times since the world began. Faults of one
// instant happen in the order in which their injector injected them; those of different injectors,
// which may run in one step, are sorted by the injectors' names.
func (w *World) schedule(s fault.Schedule, by string, now moment) {
	w.mu.Lock()
	for i := range s {
		w.replay.injectedAt = append(w.replay.injectedAt, now)
		if s[i].Added && w.added != nil {
			w.added.faults = append(w.added.faults, &s[i])
		}
	}
	w.replay.injected = append(w.replay.injected, s...)
	w.watchLiars(s)
	first := w.replay.injectors[by]
	w.replay.injectors[by] += len(s)
	w.mu.Unlock()
	for i := range s {
		if fault.IsStall(s[i]) {
			w.addStall(s[i])
			continue
		}
		f := &s[i]
		key := fmt.Sprintf("fault %s %06d", by, first+i)
		w.scheduleAt(f.At, key, func() {
			if w.mayBegin(f) {
				w.faults.active.Begin(f)
			}
		})
		if f.For > 0 {
			w.scheduleAt(f.At+f.For, key+" over", func() { w.faults.active.End(f) })
		}
	}
}

// afterSetup moves faults that would begin with the world itself to just after the scenario has
// added its machines.
func afterSetup(s fault.Schedule) fault.Schedule {
	later := slices.Clone(s)
	for i := range later {
		later[i].At = max(later[i].At, 1)
	}
	return later
}

// scheduleAt runs f as an event of the engine at a time since the world began, or at once if that
// has passed. f must not block.
func (w *World) scheduleAt(at time.Duration, key string, f func()) {
	w.net.At(w.start.Add(max(at, w.Now())), key, f)
}

// Heal ends every injected fault, and machines that are down or paused run again. Faults that are
// scheduled for later still happen. For added faults, see [World.OnRecovery].
//
// Settings stay, so that a scenario can heal one partition after another on a lossy network. End
// [World.Unreliable], and what you have set on [World.Net] or [Machine.Disk], in the same way in
// which you began it.
func (w *World) Heal() {
	if w.healEndsAddedFaults() {
		w.spawnAndWait(theScenario, w.endAdded)
		w.added.healthy.Store(true)
	}
	w.noteHealed()
	if w.sched.stalling {
		w.sched.director.Heal()
	}
	w.spawnAndWait(theScenario, w.faults.active.Heal)
	for _, m := range w.Machines() {
		m.Resume()
		// After the script, a spared machine stays down: it would restart without its state.
		if !w.scriptIsStopped() || !m.spared.Load() {
			m.Start()
		}
	}
}

// healEndsAddedFaults reports whether the run has added faults that end at [World.Heal], because
// its scenario does not call [World.OnRecovery].
func (w *World) healEndsAddedFaults() bool {
	if plan := w.config.Plan; plan != nil && plan.Played {
		return false
	}
	return w.added != nil && w.added.checkProgress == nil && !w.added.held.Load()
}

// Unreliable makes the network the course's unreliable one, or ends that. [World.Heal] does not
// end it, but does end an injected fault of the kind "unreliable".
func (w *World) Unreliable(yes bool) {
	w.net.Reliable(!yes)
	w.NoteFault(yes, fault.Fault{Kind: fault.KindUnreliable})
}

// showFault adds the begin or end of a fault that the scenario causes directly to the trace. Both
// have the same description, so that a viewer can pair them. Crashes and pauses have events of
// their own.
func (w *World) showFault(what string, f fault.Fault) {
	if w.Traced() && f.Kind != fault.KindCrash && f.Kind != fault.KindPause {
		words := fault.Fault{Kind: f.Kind, Nodes: f.Nodes}.Message()
		w.Record(Event{Kind: trace.Shown, Text: what, State: words.String(), Words: &words})
	}
}

// Injected returns the faults that were injected so far, in absolute times.
func (w *World) Injected() fault.Schedule {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.replay.injected)
}
