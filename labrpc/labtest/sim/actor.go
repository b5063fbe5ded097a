package sim

import (
	"runtime"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/internal/testexit"
	"6.824/labrpc/labtest/contract"
)

// An Actor is a named participant of a run that is not a machine: the scenario itself, or a
// client. Calls through an Actor are attributed to its name, whichever goroutine makes them.
// Actors that wake at the same instant continue one at a time, in the order of their names.
type Actor struct {
	*World
	name string
}

// Self returns the actor that represents the scenario itself.
func (w *World) Self() *Actor { return &Actor{World: w, name: scenarioActor} }

// scenarioActor is the name of the actor that runs the scenario's function.
const scenarioActor = "the scenario"

// Go runs f as a new actor, and returns a function that reports whether f has returned. A client's
// name must begin with "client". A panic in f fails the run.
func (w *World) Go(name string, f func(*Actor)) (ended func() bool) {
	w.mu.Lock()
	w.sched.actors++
	w.mu.Unlock()
	var returned atomic.Bool
	f = w.bindActorToScript(f)
	w.spawn(name, func() {
		defer w.actorDone()
		defer returned.Store(true)
		f(&Actor{World: w, name: name})
	})
	return returned.Load
}

// Ended reports whether all the given actors have ended. Each element is a result of [World.Go].
func Ended(actors []func() bool) bool {
	return !slices.ContainsFunc(actors, func(ended func() bool) bool { return !ended() })
}

// Name returns the actor's name.
func (a *Actor) Name() string { return a.name }

// Dial returns a new RPC endpoint for the actor's calls to the named machine.
func (a *Actor) Dial(to string) *labrpc.ClientEnd { return a.World.Dial(a.name, to) }

// Sleep blocks for d of virtual time. When it returns, all earlier events have been fully
// processed. If the run has ended, Sleep exits the calling goroutine instead of returning.
func (a *Actor) Sleep(d time.Duration) { a.sleep(a.name, d) }

// Sleep is [Actor.Sleep] for the scenario itself.
func (w *World) Sleep(d time.Duration) { w.sleep(scenarioActor, d) }

// Yield blocks, without advancing virtual time, until the events that are due now have been
// processed. The actor then resumes in a separate event. Actors that were unblocked together thus
// continue in the order of their names, not in an order chosen by the Go scheduler. If the run has
// ended, Yield exits the calling goroutine.
func (a *Actor) Yield() { a.sleep(a.name, 0) }

// Yield is [Actor.Yield] for the scenario itself.
func (w *World) Yield() { w.sleep(scenarioActor, 0) }

// A wakeUp records the end of an actor's sleep.
type wakeUp struct {
	actor string
	at    time.Time
}

// sleep blocks the actor with the given name for d of virtual time.
func (w *World) sleep(actor string, d time.Duration) {
	w.exitIfEnded()
	if w.sched.freeRun { // A run that looks for data races does not order its wake-ups.
		time.Sleep(w.alignToMillisecond(d))
		w.bubble.Step()
		w.exitIfEnded()
		return
	}
	at := time.Now().Add(d)
	wakeUpsBefore := w.sched.wakeUps.Load()
	woken := make(chan struct{})
	w.net.At(at, "wake "+actor, func() {
		// Two goroutines must not wake under the same name at the same instant, or the Go
		// scheduler would decide which continues first. Such wake-ups have equal keys, and so are
		// adjacent in the event queue. It therefore suffices to check the previous one.
		last := w.sched.lastWakeUp
		number := w.sched.wakeUps.Add(1)
		anotherWokeMeanwhile := number > wakeUpsBefore+1
		if anotherWokeMeanwhile && last.actor == actor && last.at.Equal(at) {
			w.FailCheck(CheckOneHistory, "Two goroutines sleep as %q until the same instant, and "+
				"the scheduler decides who goes on first. Start each with World.Go, and let it "+
				"sleep by its own handle.", actor)
		}
		w.sched.lastWakeUp = wakeUp{actor: actor, at: at}
		close(woken)
	})
	w.await(woken)
}

// await blocks until c is closed. If the run ends, it exits the calling goroutine.
func (w *World) await(c <-chan struct{}) {
	select {
	case <-c:
	case <-w.ending.done:
	}
	w.exitIfEnded()
}

// exitIfEnded exits the calling goroutine if the run has ended. Faults added by the user can also
// stop the scenario's own steps (its "script") while the run continues. In that case, only the
// goroutines of the script exit.
func (w *World) exitIfEnded() {
	select {
	case <-w.ending.done:
		runtime.Goexit()
	default:
		if w.scriptIsStopped() && w.inScript() {
			runtime.Goexit()
		}
	}
}

// ExitIfOver exits the calling goroutine if the run is over, or if the goroutine belongs to a
// scenario that was stopped early. A client should call ExitIfOver after each RPC, because the
// shutdown of the network makes pending RPCs return without a real answer.
func (w *World) ExitIfOver() {
	if w.rec.isClosed() || (w.scriptIsStopped() && w.inScript()) {
		runtime.Goexit()
	}
}

// pollInterval is the time between two evaluations of the condition in [Actor.Eventually].
const pollInterval = 10 * time.Millisecond

// Eventually reports whether cond holds now or within the next d. It calls cond every 10 ms of
// virtual time.
func (a *Actor) Eventually(d time.Duration, cond func() bool) bool {
	for deadline := a.Now() + d; ; {
		if cond() {
			return true
		}
		if a.Now() >= deadline {
			return false
		}
		a.Sleep(min(pollInterval, deadline-a.Now()))
	}
}

// Eventually is [Actor.Eventually] for the scenario itself.
func (w *World) Eventually(d time.Duration, cond func() bool) bool {
	return w.Self().Eventually(d, cond)
}

// Ask runs calls concurrently, and reports which of them have returned. Each function should call
// a method of a different node. A node that is paused or waiting for its disk may block, so a call
// counts as answered only if it takes no virtual time, apart from the simulator's brief delays of
// goroutines ([BriefStalls]).
//
// An unanswered call may still be running, so don't read the variables that it sets. A panic in a
// call fails the run.
func (a *Actor) Ask(calls ...func()) (answered []bool) {
	returned := make([]atomic.Bool, len(calls))
	for i, call := range calls {
		go func() {
			defer func() { // This is catch, which is too slow for each call that returns.
				if returned[i].Load() {
					return
				}
				if cause := testexit.Or(recover()); cause != nil {
					a.reportPanic(contract.Term("a node that was asked"), cause, debug.Stack())
				}
			}()
			a.jitter()
			call()
			returned[i].Store(true)
		}()
	}
	a.Yield()
	a.Yield() // A node needs one more event to get through [Process.Gate].
	answered = make([]bool, len(calls))
	a.waitOutStalls(func() bool {
		for i := range calls {
			answered[i] = returned[i].Load()
		}
		return !slices.Contains(answered, false)
	})
	return answered
}

// Wait blocks until every actor has returned. Only the scenario itself may call it.
func (w *World) Wait() {
	w.mu.Lock()
	if w.sched.actors == 0 {
		w.mu.Unlock()
		return
	}
	if w.sched.idle == nil {
		w.sched.idle = make(chan struct{})
	}
	idle := w.sched.idle
	w.mu.Unlock()
	w.await(idle)
}

// actorDone records that an actor has returned. The last one unblocks [World.Wait].
func (w *World) actorDone() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sched.actors--
	if w.sched.actors == 0 && w.sched.idle != nil {
		close(w.sched.idle)
		w.sched.idle = nil
	}
}

// spawn schedules an event for the current instant that starts f on a new goroutine. The goroutine
// is attributed to name.
func (w *World) spawn(name string, f func()) {
	w.net.At(time.Now(), "go "+name, func() {
		go func() {
			w.newOwner(name, nil)
			defer w.catch(actorName(name))
			f()
		}()
	})
}

// spawnAndWait is like spawn, but waits for f to return. If several actors operate on different
// machines at the same instant, the operations run in the order of the machines' names.
func (w *World) spawnAndWait(machine string, f func()) {
	w.exitIfEnded()
	done := make(chan struct{})
	w.spawn(machine, func() {
		defer close(done)
		f()
	})
	w.await(done)
}

// actorName returns an actor's name for use in a report. Only the built-in names are translated.
func actorName(actor string) contract.Message {
	switch actor {
	case scenarioActor:
		return contract.Term(scenarioActor)
	case faultsActor:
		return contract.Term(faultsActor)
	}
	return contract.Verbatim(actor)
}
