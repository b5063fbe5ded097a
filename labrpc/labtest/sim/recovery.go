package sim

import (
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/traceback"
)

// A run with the faults of [Config.Added] has two phases, as in the simulators of FoundationDB and
// TigerBeetle.
//
// In the first, only safety is judged. The scenario's script does not expect these faults, so a
// bound on time or cost may fail with correct code, and so may a check that relies on the script's
// steps. Such a failure is set aside, and stops the script. After the script, the suite's load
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
		if a.before == nil && a.progress == nil {
			a.held.Store(true)
			w.after(w.Now()+time.Microsecond, "added faults", w.letLoose)
		}
		a.progress, a.targets, a.restore = check, targets, w.net.Checkpoint()
	}
}

// OnLoad says which clients go on under the faults of [Config.Added] when the scenario has ended
// or was stopped, wherever that was. start must not wait for the system. finish is called when all
// faults have ended: it stops the clients, waits for their answers, and reads all data back. The
// check of [World.OnRecovery] follows, and is required.
func (w *World) OnLoad(start func() (finish func())) {
	if w.added != nil {
		w.added.load = start
	}
}

// isDisturbed reports whether an added fault has begun.
func (w *World) isDisturbed() bool { return w.added != nil && w.added.begun.Load() }

// isStopped reports whether added faults have stopped the scenario.
func (w *World) isStopped() bool { return w.added != nil && w.added.stopped.Load() }

// inScript reports whether the calling goroutine stops with the scenario.
func (w *World) inScript() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	early, isActor := w.added.actors[stalls.Current()]
	return (isActor && (!early || w.added.progress == nil)) || w.added.inHook.Load()
}

// enterScript notes the calling goroutine for [World.inScript].
func (w *World) enterScript(early bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.added.actors[stalls.Current()] = early
}

// scripted returns the function of a new actor, which stops with the scenario if it should.
func (w *World) scripted(f func(*Actor)) func(*Actor) {
	if w.added == nil || (w.isStopped() && !w.inScript()) {
		return f
	}
	early := w.added.progress == nil
	return func(a *Actor) {
		w.enterScript(early)
		defer w.noteWait(nil)
		w.exitIfEnded()
		f(a)
	}
}

// scriptedHook returns a new hook. If it is the script's, then once that has stopped, its breaches
// are set aside and its actors don't start.
func scriptedHook[E any](w *World, hook func(E)) func(E) {
	if w.added == nil || w.added.progress == nil || !w.inScript() {
		return hook
	}
	return func(e E) {
		w.added.inHook.Store(w.isStopped())
		defer w.added.inHook.Store(false)
		hook(e)
	}
}

// isVoid reports whether added faults may make correct code fail a check in the way that b says.
func (w *World) isVoid(check Check, b Breach) bool {
	switch check.Name {
	case NoDeadlock, NoPossibleDeadlock, TimeGoesOn:
		return false
	case NoPanic:
		return w.inScript() && isPanicOfSuite()
	}
	switch {
	case w.isStopped() && w.inScript(): // Fail has returned to a scenario that can't go on
		return true
	case check.UnderAnyFaults:
		return false
	case check.Kind == contract.Liveness:
		return !w.added.healthy.Load()
	case check.Kind == contract.Setup:
		return check.Name == NotVacuous
	case check.Kind != contract.Safety:
		return true
	case b.Server != "":
		return false
	case check.Scripted:
		return true
	}
	// The empty name stands for all checks that the script makes: see [contract.Scripted].
	allAreScripted := w.classify(Check{Name: ""}).Scripted
	return w.inScript() && (allAreScripted || check.Name == CheckAssertion.Name)
}

// suiteCode matches the functions of the kit and of a package such as rafttest or raft_test.
var suiteCode = regexp.MustCompile(`^6\.824/labrpc/labtest/sim\.|test\.[^/]*$`)

// isPanicOfSuite reports whether the calling goroutine panics outside of the code under test, as a
// scenario may when it turns to a server that has crashed.
func isPanicOfSuite() bool {
	lines := strings.Split(string(debug.Stack()), "\n")
	for i := range len(lines) - 1 {
		if f, ok := traceback.Parse(lines[i], lines[i+1]); ok && !f.InDependency() &&
			!suiteCode.MatchString(f.Function) {
			return false
		}
	}
	return true
}

// setsAside reports whether a breach says nothing about the code. The first such breach stops the
// scenario.
func (w *World) setsAside(check Check, b Breach) bool {
	if !w.isDisturbed() || w.Failed() || w.rec.over() || !w.isVoid(check, b) {
		return false
	}
	a := w.added
	if check.Name == NoPanic {
		check = CheckAssertion
	}
	if o := stalls.Current(); (o != nil && o == a.checker.Load()) ||
		(a.healthy.Load() && !w.inScript()) {
		a.unproven.Store(true)
	}
	w.stopScript(check.Name)
	return true
}

// stopScript stops the scenario and its actors at a check, or with "" at the scenario's end.
func (w *World) stopScript(check string) {
	if w.added.stopped.Swap(true) {
		return
	}
	if check != "" {
		w.Count(contract.Unjudged + check)
		w.Steer("", "the scenario stops, since added faults may break this check: %s",
			contract.Term(check))
	}
	// An instant of its own, so that the load never wakes with the scenario.
	w.after(w.Now()+1, "recovery", func() {
		w.act(theScenario, func() { w.recovery(check == "") })
	})
}

// endScript follows the scenario's last step.
func (w *World) endScript() {
	switch a := w.added; {
	case w.isStopped():
	case a != nil && a.load != nil:
		w.stopScript("")
	default:
		w.afterThisStep(w.end)
	}
}

// afterThisStep calls end once the checks, and a goroutine that is panicking, have had their turn.
func (w *World) afterThisStep(end func()) {
	if w.sched.free { // which has no steps, but time passes only when all goroutines are at rest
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
	defer w.catch(inWords(theScenario)) // before the run ends
	a := w.added
	if a.progress == nil {
		return
	}
	a.checker.Store(stalls.Current())
	w.after(w.Now()+a.span+a.limit, "limit", func() {
		a.healthy.Store(true)
		w.overrun(a.limit)
	})
	w.undoScript()
	finish, end := func() {}, w.Now()+a.span
	if a.load != nil {
		finish = a.load()
	}
	for w.Now() < end && !a.ended.Load() {
		w.Sleep(a.span / 10)
	}

	w.do(theScenario, w.endAdded)
	for _, m := range w.Machines() {
		m.disk.CrashAtWrite(0, disk.Keep)
		m.disk.FailWrites(0)
		m.disk.Hang(false)
		m.disk.SetLatency(labrpc.Dist{})
		m.disk.SetRate(0)
	}
	w.undoScript() // a client of the script may have gone on until its next sleep
	w.Steer("", "all faults have ended")
	a.healthy.Store(true)
	finish()
	a.progress()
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
	w.added.restore()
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
		delete(w.counters.n, contract.Recovered)
	} else if !w.isStopped() && !w.ending.cutShort { // the scenario has made all its checks
		w.Count(contract.Recovered)
	}
}

// noteWait notes the operation for whose answer the calling actor waits, nil for none.
func (w *World) noteWait(op *linear.Operation) {
	if w.added == nil || !w.inScript() {
		return
	}
	w.mu.Lock()
	w.added.waiting[stalls.Current()] = op
	if op == nil {
		delete(w.added.waiting, stalls.Current())
	} else {
		w.added.open = append(w.added.open, op)
	}
	w.mu.Unlock()
	if op != nil && w.added.progress != nil {
		w.after(w.Now()+time.Second, "waiting clients", w.checkWaiting)
	}
}

// checkWaiting stops a script that would pile up operations without an answer. The check of a
// history takes time exponential in their number.
func (w *World) checkWaiting() {
	const most = 12
	w.mu.Lock()
	a := w.added
	a.open = slices.DeleteFunc(a.open, func(op *linear.Operation) bool { return op.Answered })
	piledUp := len(a.open) > most && w.Now()-a.open[most].Call.At >= time.Second
	w.mu.Unlock()
	if piledUp && !a.ended.Load() {
		w.stopScript(CheckNoRequestWaits.Name)
	}
}

// awaitClients checks that the calls return which were in progress when the scenario stopped.
func (w *World) awaitClients() {
	const patience = time.Minute
	var clients []int
	if !w.Eventually(patience, func() bool {
		w.mu.Lock()
		defer w.mu.Unlock()
		clients = nil
		for _, op := range w.added.waiting {
			clients = append(clients, op.Client)
		}
		return clients == nil
	}) {
		w.Fail(CheckNoRequestWaits, "%v after all faults have ended, %s still "+
			"waits for an answer.", patience, linear.ClientName(slices.Min(clients)))
	}
}
