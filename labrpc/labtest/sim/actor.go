package sim

import (
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
)

// An Actor is a named participant of a run that is no machine: the scenario itself, or a client.
// Calls through an Actor are attributed to its name, whatever goroutine makes them. Actors that
// wake at one instant continue one after the other, in the order of their names.
type Actor struct {
	*World
	name string
}

// Self returns the scenario's own handle.
func (w *World) Self() *Actor { return &Actor{w, theScenario} }

// theScenario is the name under which the scenario itself acts.
const theScenario = "the scenario"

// Go starts an actor, and returns a function that reports whether f has returned. The names of
// clients begin with "client". A panic in f is a violation.
func (w *World) Go(name string, f func(*Actor)) (ended func() bool) {
	w.mu.Lock()
	w.sched.actors++
	w.mu.Unlock()
	var returned atomic.Bool
	f = w.scripted(f)
	w.spawn(name, func() {
		defer w.actorDone()
		defer returned.Store(true)
		f(&Actor{w, name})
	})
	return returned.Load
}

// Ended takes functions that [World.Go] has returned, and reports whether all their actors have
// ended.
func Ended(actors []func() bool) bool {
	return !slices.ContainsFunc(actors, func(ended func() bool) bool { return !ended() })
}

// Name returns the actor's name.
func (a *Actor) Name() string { return a.name }

// Dial returns a new end for the actor's calls to a machine.
func (a *Actor) Dial(to string) *labrpc.ClientEnd { return a.World.Dial(a.name, to) }

// Sleep lets d of virtual time pass. When it returns, everything that happened until then has come
// to rest. After the run it does not return.
func (a *Actor) Sleep(d time.Duration) { a.sleep(a.name, d) }

// Sleep is [Actor.Sleep] for the scenario itself.
func (w *World) Sleep(d time.Duration) { w.sleep(theScenario, d) }

// Yield waits, without letting virtual time pass, until the events that are due now have had their
// consequences. The actor then continues in an event of its own. So actors that were answered in
// one step continue in the order of their names, not in an order that the Go scheduler picks.
// After the run, Yield does not return.
func (a *Actor) Yield() { a.sleep(a.name, 0) }

// Yield is [Actor.Yield] for the scenario itself.
func (w *World) Yield() { w.sleep(theScenario, 0) }

// An alarm records that a sleeping actor was woken.
type alarm struct {
	who string
	at  time.Time
	n   int // the number of alarms so far, with this one
}

// sleep blocks the actor with the given name for d of virtual time.
func (w *World) sleep(who string, d time.Duration) {
	w.exitIfEnded()
	if w.sched.free {
		time.Sleep(w.toTick(d))
		w.bubble.Step()
		w.exitIfEnded()
		return
	}
	w.mu.Lock()
	at := time.Now().Add(d)
	before := w.sched.lastAlarm.n
	w.mu.Unlock()
	woken := make(chan struct{})
	w.net.At(at, "wake "+who, func() {
		// Two alarms with one name must not go off at one instant: the Go scheduler would decide
		// which sleeper continues first. Such alarms have equal keys and so are adjacent in the
		// queue, which is why a look at the previous alarm is enough.
		if last := w.sched.lastAlarm; last.n > before && last.who == who && last.at.Equal(at) {
			w.FailCheck(CheckOneHistory, "Two goroutines sleep as %q until the same instant, and "+
				"the scheduler decides who goes on first. Start each with World.Go, and let it "+
				"sleep by its own handle.", who)
		}
		w.mu.Lock()
		w.sched.lastAlarm = alarm{who, at, w.sched.lastAlarm.n + 1}
		w.mu.Unlock()
		close(woken)
	})
	w.await(woken)
}

// await blocks until c is closed. After the run it does not return.
func (w *World) await(c <-chan struct{}) {
	select {
	case <-c:
	case <-w.ending.done:
	}
	w.exitIfEnded()
}

// exitIfEnded ends the calling goroutine if the run has ended, or if the goroutine belongs to a
// script that added faults have stopped.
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

// ExitIfOver ends the calling goroutine if the run is over. A client calls it when a call returns,
// because the call may have returned only since the network was closed, without a real answer.
func (w *World) ExitIfOver() {
	if w.rec.isClosed() || (w.scriptIsStopped() && w.inScript()) {
		runtime.Goexit()
	}
}

// pollEvery is how often Eventually looks.
const pollEvery = 10 * time.Millisecond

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
		a.Sleep(min(pollEvery, deadline-a.Now()))
	}
}

// Eventually is [Actor.Eventually] for the scenario itself.
func (w *World) Eventually(d time.Duration, cond func() bool) bool {
	return w.Self().Eventually(d, cond)
}

// Ask runs functions at once, each of which calls a method of another node, and reports which have
// returned. A node that is paused or waits for its disk may not answer, so an answer counts only
// if it takes no virtual time, brief stalls aside. A function that has not returned may still be
// running, so don't read the variables that it sets. A panic is a violation.
func (a *Actor) Ask(calls ...func()) (answered []bool) {
	returned := make([]atomic.Bool, len(calls))
	for i, call := range calls {
		go func() {
			defer a.catch(contract.Term("a node that was asked"))
			a.jitter()
			call()
			returned[i].Store(true)
		}()
	}
	a.Yield()
	a.Yield() // a node passes its gate in an event of its own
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

func (w *World) actorDone() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sched.actors--
	if w.sched.actors == 0 && w.sched.idle != nil {
		close(w.sched.idle)
		w.sched.idle = nil
	}
}

// spawn runs f on a goroutine of its own, as the consequence of an event.
func (w *World) spawn(name string, f func()) {
	w.net.At(time.Now(), "go "+name, func() {
		go func() {
			w.newOwner(name, nil)
			defer w.catch(actorName(name))
			f()
		}()
	})
}

// spawnAndWait runs f, which may block, as the consequence of an event, and waits for it. What
// several actors do to different machines at one instant happens in the order of the machines'
// names.
func (w *World) spawnAndWait(machine string, f func()) {
	w.exitIfEnded()
	done := make(chan struct{})
	w.spawn(machine, func() {
		defer close(done)
		f()
	})
	w.await(done)
}

// actorName returns the name of an actor as a message. Only the kit's own names are translated.
func actorName(actor string) contract.Message {
	switch actor {
	case theScenario:
		return contract.Term(theScenario)
	case theFaults:
		return contract.Term(theFaults)
	}
	return contract.Verbatim(actor)
}
