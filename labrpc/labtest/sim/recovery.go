package sim

import (
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// A run to which the user adds faults ([Config.Added]) has two phases, as in the simulators of
// FoundationDB and TigerBeetle.
//
// The "script" is the scenario's function, together with the actors and hooks (event callbacks)
// that it starts after its setup. The "load" is the suite's standard set of clients, which make
// requests after the script.
//
// In the first phase, only safety is checked. The script does not expect the added faults, so
// correct code may miss a bound on time or cost, or fail a check that relies on the script's
// steps. Such a failure is "excused": it stops the script, but does not fail the run. After the
// script, the load runs under the added faults for [Config.Span].
//
// In the second phase, all faults have ended. The system must make progress, and must still have
// all acknowledged data.

// maxScriptSpans limits the duration of the script, in multiples of [Config.Span]. It applies only
// if the user gave no duration for the added faults.
const maxScriptSpans = 6

// OnRecovery registers the check of progress that follows the faults of [Config.Added]. check runs
// as the scenario's actor, when all faults have ended and all machines are up. It must fail unless
// the system completes new work in time. If the suite has no load, check runs only if the scenario
// was stopped early.
//
// Call OnRecovery once the system is set up. Machines added later are exempt from added crashes
// and partitions, unless they are passed to [World.Expose]. Actors and hooks started later are
// stopped with the scenario. Without OnRecovery, added faults end at [World.Heal], and liveness
// checks apply from then on.
func (w *World) OnRecovery(check func()) {
	if a := w.added; a != nil {
		targets := w.Machines()
		w.mu.Lock()
		defer w.mu.Unlock()
		// On the first call, start the added faults, unless they have already started.
		if a.countersAtStart == nil && a.checkProgress == nil {
			a.held.Store(true)
			w.scheduleAt(w.Now()+time.Microsecond, "added faults", w.startAddedFaults)
		}
		a.checkProgress = check
		a.targets = targets
		a.restoreNetwork = w.net.Checkpoint()
	}
}

// OnLoad registers clients that run under the faults of [Config.Added] after the scenario has
// returned or was stopped. The function start launches these clients. It must work in any state of
// the system, and must not wait for the system. finish is called when all faults have ended: it
// stops the clients, waits for their answers, and reads all data back. The scenario must also call
// [World.OnRecovery], whose check runs last.
func (w *World) OnLoad(start func() (finish func())) {
	if w.added != nil {
		w.added.startLoad = start
	}
}

// addedFaultsBegun reports whether an added fault may have changed the run.
func (w *World) addedFaultsBegun() bool { return w.added != nil && w.added.begun.Load() }

// scriptIsStopped reports whether [World.stopScript] has been called.
func (w *World) scriptIsStopped() bool { return w.added != nil && w.added.stopped.Load() }

// inScript reports whether the calling goroutine belongs to the script, and so stops with it.
// Without added faults, all goroutines do.
func (w *World) inScript() bool {
	if w.added == nil {
		return true
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	isSystem, isActor := w.added.actors[stalls.Current()]
	// Without a check of recovery, nothing follows the script, so all actors stop with it.
	outlivesScript := isSystem && w.added.checkProgress != nil
	return (isActor && !outlivesScript) || w.added.inHook.Load()
}

// registerActor registers the calling actor for [World.inScript]. isSystem is true if the actor
// was started during the setup, before [World.OnRecovery].
func (w *World) registerActor(isSystem bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.added.actors[stalls.Current()] = isSystem
}

// bindActorToScript wraps the function of a new actor, so that the actor stops with the script if
// it belongs to the script.
func (w *World) bindActorToScript(f func(*Actor)) func(*Actor) {
	if w.added == nil || (w.scriptIsStopped() && !w.inScript()) {
		return f
	}
	isSystem := w.added.checkProgress == nil // OnRecovery has not been called yet.
	return func(a *Actor) {
		w.registerActor(isSystem)
		defer w.setPendingOperation(nil)
		w.exitIfEnded()
		f(a)
	}
}

// wrapHook wraps a hook that the script installs. Once the script has stopped, the failures
// that the hook reports are excused, and the actors that the hook starts do not run.
func wrapHook[E any](w *World, hook func(E)) func(E) {
	if w.added == nil || w.added.checkProgress == nil || !w.inScript() {
		return hook
	}
	return func(e E) {
		w.added.inHook.Store(w.scriptIsStopped())
		defer w.added.inHook.Store(false)
		hook(e)
	}
}

// stopScript stops the script, and schedules the load and the recovery. check names the check
// whose failure was excused. It is empty if the script finished normally.
func (w *World) stopScript(check string) {
	if w.added.stopped.Swap(true) {
		return
	}
	if check != "" {
		w.added.stoppedEarly.Store(true)
		w.Count(contract.Unjudged + check)
		w.Annotate("", "the scenario stops, since added faults may break this check: %s",
			contract.Term(check))
	}
	// Start a nanosecond later, so that the load never wakes at the same instant as the script.
	w.scheduleAt(w.Now()+time.Nanosecond, "recovery", func() {
		w.spawn(scenarioActor, func() { w.runRecovery(check == "") })
	})
}

// endScript is called when the scenario has returned. It ends the run, unless a load is to follow.
func (w *World) endScript() {
	if w.scriptIsStopped() {
		return
	}
	if w.added != nil && w.added.startLoad != nil {
		w.stopScript("")
		return
	}
	w.afterThisStep(w.end)
}

// afterThisStep calls end once all goroutines have blocked, so that pending checks and panics are
// reported first.
func (w *World) afterThisStep(end func()) {
	if w.sched.freeRun {
		// A [FreeRun] has no ordered events, but time advances only when all goroutines are
		// blocked.
		time.Sleep(time.Nanosecond)
		end()
		return
	}
	w.net.At(time.Now(), "", end)
}

// runRecovery runs the load and the second phase, and then ends the run. scriptIsComplete is true
// if the script finished normally.
func (w *World) runRecovery(scriptIsComplete bool) {
	endRun := w.cutShort
	defer func() { w.afterThisStep(endRun) }()
	defer w.catch(actorName(scenarioActor)) // Report a panic before the run ends.
	a := w.added
	if a.checkProgress == nil {
		return
	}
	a.recoveryActor.Store(stalls.Current())
	a.outlast(w.Now() + a.span)
	w.limitRecovery()
	w.undoScript()
	finish := func() {}
	if a.startLoad != nil {
		finish = a.startLoad()
	}
	for w.Now() < a.loadEnd() && !a.ended.Load() {
		w.Sleep(a.span / 10) // Poll, since the added faults may end early.
	}

	w.spawnAndWait(scenarioActor, w.endAddedFaults)
	for _, m := range w.Machines() {
		m.disk.Repair()
	}
	w.undoScript() // Repeat this, since an actor of the script runs on until its next sleep.
	w.annotateFinalCheck()
	a.healthy.Store(true)
	finish()
	a.checkProgress()
	w.awaitClients()
	if !a.progressUnproven.Load() {
		w.Count(contract.Recovered)
		if scriptIsComplete { // Unlike cutShort, end enables the check for leaked goroutines.
			endRun = w.end
		}
	}
}

// annotateFinalCheck says in the story that the second phase begins. If the added faults have
// ended earlier, it says when, and how soon a client got an answer.
func (w *World) annotateFinalCheck() {
	ended := time.Duration(w.added.lastEnd.Load())
	if ended == 0 || ended == w.Now() {
		w.Annotate("", "the final check begins")
		return
	}
	answered := w.Now()
	for _, op := range w.allWaits() {
		if op.answered && op.to >= ended {
			answered = min(answered, op.to)
		}
	}
	if answered == w.Now() {
		w.Annotate("", "the final check begins; the last added fault ended at %v",
			ended.Round(time.Millisecond))
		return
	}
	w.Annotate("", "the final check begins; the last added fault ended at %v, and the next "+
		"answer came at %v", ended.Round(time.Millisecond), answered.Round(time.Millisecond))
}

// limitRecovery fails the run if it is still going on when the time limit has passed after the
// load. An aimed fault may yet extend the load.
func (w *World) limitRecovery() {
	a := w.added
	if deadline := a.loadEnd() + a.limit; w.Now() < deadline {
		w.scheduleAt(deadline, "limit", w.limitRecovery)
		return
	}
	a.healthy.Store(true)
	w.failTimeLimit(a.limit)
}

// undoScript ends the scenario's own faults and hooks.
func (w *World) undoScript() {
	w.added.restoreNetwork()
	w.resetLinks()
	w.Unreliable(false)
	w.net.LongReordering(false)
	w.logScenarioStop()
	w.Heal()
}

// countRecovery sets the counters that say whether the system did work under the added faults, and
// whether it recovered. v is the run's violation, or nil.
func (w *World) countRecovery(v *Violation) {
	if !w.added.ended.Load() {
		w.countWork()
	}
	if w.Counter(contract.Work) == 0 {
		w.Count(contract.Idle)
	}
	if v != nil {
		delete(w.counters.values, contract.Recovered)
	} else if !w.scriptIsStopped() && !w.ending.cutShort { // The scenario passed all its checks.
		w.Count(contract.Recovered)
	}
}
