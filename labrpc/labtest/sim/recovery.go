package sim

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/internal/stalls"
)

// A run with the faults of [Config.Added] has two phases, as in the simulators of FoundationDB and
// TigerBeetle.
//
// The script is the scenario's function, with the actors and hooks that it starts after its setup.
//
// In the first phase, only safety is judged. The script does not expect these faults, so a
// bound on time or cost may fail with correct code, and so may a check that relies on the script's
// steps. Such a failure is excused, and stops the script. After the script, the suite's load
// runs under the added faults for [Config.Span].
//
// In the second phase, all faults have ended. The system must make progress, and have all data
// that it has acknowledged.

// scriptSpans is how many times [Config.Span] a script may take, unless the user has said when the
// faults end.
const scriptSpans = 6

// OnRecovery says how to check progress after the faults of [Config.Added]. check takes the
// scenario's place, when all faults have ended and all machines are up. It must fail unless the
// system does new work in time. Without [World.OnLoad], it runs only if the scenario was stopped.
//
// The scenario calls OnRecovery once it has set up the system. Machines that it adds later don't
// crash and are not partitioned by added faults. Later actors and hooks end with the scenario.
// Without OnRecovery, added faults end at [World.Heal], and checks of liveness count from then on.
func (w *World) OnRecovery(check func()) {
	if a := w.added; a != nil {
		targets := w.Machines()
		w.mu.Lock()
		defer w.mu.Unlock()
		if a.countersAtStart == nil && a.checkProgress == nil {
			a.held.Store(true)
			w.scheduleAt(w.Now()+time.Microsecond, "added faults", w.startAddedFaults)
		}
		a.checkProgress = check
		a.targets = targets
		a.restoreNetwork = w.net.Checkpoint()
	}
}

// OnLoad says which clients go on under the faults of [Config.Added] when the scenario has ended
// or was stopped, wherever that was. start must not wait for the system. finish is called when all
// faults have ended: it stops the clients, waits for their answers, and reads all data back. The
// check of [World.OnRecovery] follows, and is required.
func (w *World) OnLoad(start func() (finish func())) {
	if w.added != nil {
		w.added.startLoad = start
	}
}

// addedFaultsBegun reports whether an added fault has begun.
func (w *World) addedFaultsBegun() bool { return w.added != nil && w.added.begun.Load() }

// scriptIsStopped reports whether added faults have stopped the scenario.
func (w *World) scriptIsStopped() bool { return w.added != nil && w.added.stopped.Load() }

// inScript reports whether the calling goroutine belongs to the script, and so stops with it.
func (w *World) inScript() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	isSystem, isActor := w.added.actors[stalls.Current()]
	return (isActor && (!isSystem || w.added.checkProgress == nil)) || w.added.inHook.Load()
}

// enterScript registers the calling actor for [World.inScript]. isSystem says that it was started
// during the setup, before [World.OnRecovery].
func (w *World) enterScript(isSystem bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.added.actors[stalls.Current()] = isSystem
}

// scripted wraps the function of a new actor, so that the actor stops with the script if it
// belongs to the script.
func (w *World) scripted(f func(*Actor)) func(*Actor) {
	if w.added == nil || (w.scriptIsStopped() && !w.inScript()) {
		return f
	}
	isSystem := w.added.checkProgress == nil
	return func(a *Actor) {
		w.enterScript(isSystem)
		defer w.noteWait(nil)
		w.exitIfEnded()
		f(a)
	}
}

// scriptedHook wraps a hook that the script installs. Once the script has stopped, the failures
// that the hook reports are excused, and the actors that it starts do not run.
func scriptedHook[E any](w *World, hook func(E)) func(E) {
	if w.added == nil || w.added.checkProgress == nil || !w.inScript() {
		return hook
	}
	return func(e E) {
		w.added.inHook.Store(w.scriptIsStopped())
		defer w.added.inHook.Store(false)
		hook(e)
	}
}

// stopScript stops the script and begins the recovery. check names the excused failure that is the
// reason. It is empty if the script has reached its end.
func (w *World) stopScript(check string) {
	if w.added.stopped.Swap(true) {
		return
	}
	if check != "" {
		w.Count(contract.Unjudged + check)
		w.Annotate("", "the scenario stops, since added faults may break this check: %s",
			contract.Term(check))
	}
	// An instant of its own, so that the load never wakes with the scenario.
	w.scheduleAt(w.Now()+1, "recovery", func() {
		w.spawn(theScenario, func() { w.recovery(check == "") })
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

// afterThisStep calls end once the checks, and a goroutine that is panicking, have had their turn.
func (w *World) afterThisStep(end func()) {
	if w.sched.free {
		// A free run has no steps, but time passes only when all goroutines are at rest.
		time.Sleep(time.Nanosecond)
		end()
		return
	}
	w.net.At(time.Now(), "", end)
}

// recovery is the rest of a run whose scenario has stopped: the load, and then the second phase.
func (w *World) recovery(scriptIsComplete bool) {
	endRun := w.cutShort
	defer func() { w.afterThisStep(endRun) }()
	defer w.catch(actorName(theScenario)) // before the run ends
	a := w.added
	if a.checkProgress == nil {
		return
	}
	a.recoveryActor.Store(stalls.Current())
	w.scheduleAt(w.Now()+a.span+a.limit, "limit", func() {
		a.healthy.Store(true)
		w.failTimeLimit(a.limit)
	})
	w.undoScript()
	finish := func() {}
	end := w.Now() + a.span
	if a.startLoad != nil {
		finish = a.startLoad()
	}
	for w.Now() < end && !a.ended.Load() {
		w.Sleep(a.span / 10)
	}

	w.spawnAndWait(theScenario, w.endAdded)
	for _, m := range w.Machines() {
		m.disk.CrashAtWrite(0, disk.Keep)
		m.disk.FailWrites(0)
		m.disk.Hang(false)
		m.disk.SetLatency(labrpc.Dist{})
		m.disk.SetRate(0)
	}
	w.undoScript() // a client of the script may have gone on until its next sleep
	w.Annotate("", "all faults have ended")
	a.healthy.Store(true)
	finish()
	a.checkProgress()
	w.awaitClients()
	if !a.unproven.Load() {
		w.Count(contract.Recovered)
		if scriptIsComplete { // so no goroutine may be left
			endRun = w.end
		}
	}
}

// undoScript ends the scenario's own faults and hooks.
func (w *World) undoScript() {
	w.added.restoreNetwork()
	w.resetLinks()
	w.Unreliable(false)
	w.net.LongReordering(false)
	w.noteUndone()
	w.Heal()
}

// countAdded completes the counters of a run with added faults, which has ended with v.
func (w *World) countAdded(v *Violation) {
	if !w.added.ended.Load() {
		w.countWork()
	}
	if w.Counter(contract.Work) == 0 {
		w.Count(contract.Idle)
	}
	if v != nil {
		delete(w.counters.values, contract.Recovered)
	} else if !w.scriptIsStopped() && !w.ending.cutShort { // the scenario has made all its checks
		w.Count(contract.Recovered)
	}
}
