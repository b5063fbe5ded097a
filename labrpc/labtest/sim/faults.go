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
	permits  []func(fault.Fault, string) bool // each can veto a fault on the named machine
	liars    liars                            // the Byzantine machines
}

// overridingFaults returns the faults that replace those of the scenario, or nil if the scenario
// injects its own. A plan (a saved run) always replaces the scenario's faults, even if the plan
// has none.
func overridingFaults(c *Config) fault.Schedule {
	if c.Plan == nil {
		return delayUntilAfterSetup(c.Faults)
	}
	// Sort the faults as saving the plan would, so that a saved plan replays identically.
	return append(fault.Schedule{}, delayUntilAfterSetup(c.Plan.Faults.Sorted())...)
}

// Inject schedules the faults of s, with times relative to now. A failure report saves all
// injected faults of the run in a file, with absolute times. If such a file is passed to
// -lab.faults, its faults are used instead, and Inject does nothing.
func (a *Actor) Inject(s fault.Schedule) { a.inject(a.name, s) }

// Inject is [Actor.Inject] for the scenario itself.
func (w *World) Inject(s fault.Schedule) { w.inject(scenarioActor, s) }

// inject implements [Actor.Inject] for the named actor.
func (w *World) inject(actor string, s fault.Schedule) {
	if w.faults.override != nil || w.scriptIsStopped() {
		return
	}
	s = slices.Clone(s)
	for i := range s {
		s[i].At += w.Now()
		s[i] = w.makeSurvivable(s[i])
	}
	w.schedule(s, actor, w.moment())
}

// beforeRun is a moment earlier than any event. It is logged as the injection time of faults that
// come from the user or a saved run, rather than from the scenario.
var beforeRun = moment{At: -1}

// schedule logs the faults of s for replay, and queues the events that begin and end them. The
// times in s count from the start of the run. actor and injectedAt say who injected s, and when.
// Faults due at the same instant begin in order of their actors' names, and then in the order in
// which each actor injected them.
func (w *World) schedule(s fault.Schedule, actor string, injectedAt moment) {
	w.mu.Lock()
	for i := range s {
		w.replay.injectedAt = append(w.replay.injectedAt, injectedAt)
		if s[i].Added && w.added != nil {
			w.added.faults = append(w.added.faults, &s[i])
		}
	}
	w.replay.injected = append(w.replay.injected, s...)
	w.registerLiars(s)
	first := w.replay.countByActor[actor]
	w.replay.countByActor[actor] += len(s)
	w.mu.Unlock()
	for i := range s {
		if fault.IsStall(s[i]) {
			w.addStall(s[i])
			continue
		}
		f := &s[i]
		key := fmt.Sprintf("fault %s %06d", actor, first+i)
		w.scheduleAt(f.At, key, func() {
			if !w.mayBegin(f) {
				return
			}
			if f.Added && w.added != nil && !f.ActsByHits() {
				w.added.begun.Store(true)
			}
			w.faults.active.Begin(f)
		})
		if f.For > 0 {
			w.scheduleAt(f.At+f.For, key+" over", func() { w.faults.active.End(f) })
		}
	}
}

// delayUntilAfterSetup returns a copy of s in which faults at time 0 begin a nanosecond later,
// when the scenario has added its machines.
func delayUntilAfterSetup(s fault.Schedule) fault.Schedule {
	later := slices.Clone(s)
	for i := range later {
		later[i].At = max(later[i].At, time.Nanosecond)
	}
	return later
}

// scheduleAt queues f as an event at the given time since the start of the run, or now if that
// time has passed. Events of the same instant run in order of key. f must not block.
func (w *World) scheduleAt(at time.Duration, key string, f func()) {
	w.net.At(w.start.Add(max(at, w.Now())), key, f)
}

// Heal ends every active injected fault, restarts crashed machines and resumes paused ones. Faults
// scheduled for later still happen. Heal ends the faults added by the user ([Config.Added]) only
// in a scenario that does not call [World.OnRecovery].
//
// Heal does not undo [World.Unreliable], or settings made directly on [World.Net] or
// [Machine.Disk], so a scenario can heal several partitions on a network that stays lossy. Undo
// such a setting with the method that made it.
func (w *World) Heal() {
	if w.healEndsAddedFaults() {
		w.spawnAndWait(scenarioActor, w.endAddedFaults)
		w.added.healthy.Store(true)
	}
	w.logHeal()
	if w.sched.stalling {
		w.sched.director.Heal()
	}
	w.spawnAndWait(scenarioActor, w.faults.active.Heal)
	for _, m := range w.Machines() {
		m.Resume()
		// A spared machine is not required to survive a crash, and would restart without its
		// state. Leave it down during the recovery that follows a scenario with added faults.
		if !w.scriptIsStopped() || !m.spared.Load() {
			m.Start()
		}
	}
}

// healEndsAddedFaults reports whether [World.Heal] must also end the faults added by the user.
// That is the case if the scenario has no separate recovery phase ([World.OnRecovery]).
func (w *World) healEndsAddedFaults() bool {
	if plan := w.config.Plan; plan != nil && plan.Played { // Saved faults have their own end times.
		return false
	}
	return w.added != nil && w.added.checkProgress == nil && !w.added.held.Load()
}

// Unreliable turns the MIT course's unreliable mode, which drops and delays messages, on or off.
// Unlike an injected fault of [fault.KindUnreliable], this setting survives [World.Heal].
func (w *World) Unreliable(enabled bool) {
	w.net.Reliable(!enabled)
	w.NoteFault(enabled, fault.Fault{Kind: fault.KindUnreliable})
}

// traceOwnFault adds f to the trace. f is a fault that the scenario causes directly, without
// Inject. transition is [trace.FaultBegan] or [trace.FaultEnded]. Both events get the same
// description, so that a viewer can pair them. Crashes and pauses are skipped, since the machine
// records them.
func (w *World) traceOwnFault(transition string, f fault.Fault) {
	if w.Traced() && f.Kind != fault.KindCrash && f.Kind != fault.KindPause {
		f.At, f.For = 0, 0
		words := f.Message()
		w.Record(Event{Kind: trace.Shown, Text: transition, State: words.String(), Words: &words})
	}
}

// Injected returns the faults that were injected so far, in absolute times.
func (w *World) Injected() fault.Schedule {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.replay.injected)
}
