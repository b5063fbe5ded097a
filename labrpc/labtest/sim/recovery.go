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

// A scenario does not expect the faults of [Config.Added]. Under them, a bound on time or cost may
// fail with correct code, and so may a check that relies on the scenario's steps. Such a failure
// is set aside: the scenario stops there, all faults end, and the suite checks progress instead.

// OnRecovery says how to check progress if added faults have stopped the scenario: see
// [Config.Added]. check takes the scenario's place, when all faults have ended and all machines
// are up. It must fail unless the system does new work in time.
//
// The scenario calls OnRecovery once it has set up the system. Machines that it adds later don't
// crash and are not partitioned by added faults. Later actors and hooks end with the scenario.
// Without OnRecovery, added faults end at [World.Heal], and checks of liveness count from then on.
func (w *World) OnRecovery(check func()) {
	if a := w.added; a != nil {
		a.held.Store(false)
		w.addLinkFaults()
		targets := w.Machines()
		w.mu.Lock()
		defer w.mu.Unlock()
		a.progress, a.targets, a.restore = check, targets, w.net.Checkpoint()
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
	return isActor && (!early || w.added.progress == nil)
}

// enterScript notes the calling goroutine for [World.inScript].
func (w *World) enterScript(early bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.added.actors[stalls.Current()] = early
}

// scripted returns the function of a new actor, which stops with the scenario if it should.
func (w *World) scripted(f func(*Actor)) func(*Actor) {
	if w.added == nil || w.isStopped() && !w.inScript() {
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

// isVoid reports whether added faults may cause a breach in correct code.
func (w *World) isVoid(b Breach) bool {
	w.mu.Lock()
	kind := w.kindOf(b.Check)
	w.mu.Unlock()
	switch {
	case b.Check == NoDeadlock, b.Check == NoPossibleDeadlock, b.Check == TimeGoesOn:
		return false
	case b.Check == NoPanic:
		return w.inScript() && isPanicOfSuite()
	case w.isStopped() && w.inScript(): // Violate has returned to a scenario that can't go on
		return true
	case w.isDeclared(contract.Safety, b.Check):
		return false
	case kind == contract.Liveness:
		return !w.added.ended.Load()
	case kind == contract.Setup:
		return b.Check == NotVacuous
	case kind != contract.Safety:
		return true
	case b.Server != "":
		return false
	}
	return w.isDeclared(contract.Scripted, b.Check) ||
		w.inScript() && (b.Check == assertion || w.isDeclared(contract.Scripted, ""))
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
func (w *World) setsAside(b Breach) bool {
	if !w.isDisturbed() || w.Failed() || w.rec.over() || !w.isVoid(b) {
		return false
	}
	a, check := w.added, b.Check
	if check == NoPanic {
		check = assertion
	}
	if a.stopped.CompareAndSwap(false, true) {
		w.Count(contract.Unjudged + check)
		w.Steer("", "the scenario stops, since added faults may break this check: %s",
			contract.Term(check))
		// An instant of its own, so that the check of progress never wakes with the scenario.
		w.after(w.Now()+1, "recovery", func() { w.act(theScenario, w.recovery) })
	} else if o := stalls.Current(); o != nil && o == a.checker.Load() {
		a.unproven.Store(true)
	}
	return true
}

// recovery ends all faults, checks progress, and ends the run.
func (w *World) recovery() {
	defer w.cutShort()
	defer w.catch(inWords(theScenario)) // before the run ends
	a := w.added
	if a.progress == nil {
		return
	}
	a.ended.Store(true)
	a.restore()
	w.resetLinks()
	for _, m := range w.Machines() {
		m.disk.CrashAtWrite(0, disk.Keep)
		m.disk.FailWrites(0)
		m.disk.Hang(false)
		m.disk.SetLatency(labrpc.Dist{})
		m.disk.SetRate(0)
	}
	w.Unreliable(false)
	w.net.LongReordering(false)
	w.Heal()
	w.Steer("", "all faults have ended")
	w.after(w.Now()+a.limit, "limit", func() { w.overrun(a.limit) })
	a.checker.Store(stalls.Current())
	a.progress()
	if w.awaitClients(); !a.unproven.Load() && !w.Failed() {
		w.Count(contract.Recovered)
	}
}

// noteWait notes the operation for whose answer the calling actor waits, nil for none.
func (w *World) noteWait(op *linear.Operation) {
	if w.added == nil || !w.inScript() {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.added.waiting[stalls.Current()] = op; op == nil {
		delete(w.added.waiting, stalls.Current())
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
		w.Violate("no request is left waiting", "", "%v after all faults have ended, %s still "+
			"waits for an answer.", patience, linear.ClientName(slices.Min(clients)))
	}
}
