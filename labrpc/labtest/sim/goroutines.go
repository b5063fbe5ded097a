package sim

import (
	"fmt"
	"sync/atomic"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/bubble"
	"6.824/labrpc/labtest/internal/goroutine"
	"6.824/labrpc/labtest/internal/stalls"
)

// A scheduler is the part of a [World] that keeps track of the run's goroutines. Each goroutine
// has a [stalls.Owner], which identifies the process or actor that it belongs to.
type scheduler struct {
	freeRun  bool             // whether goroutines run in no fixed order, to expose races
	stalling bool             // whether goroutines may be stalled (delayed on purpose)
	director *stalls.Director // delays and traces goroutines; nil if neither is needed

	servers syncMap           // maps a server's name to the *stalls.Owner of its handlers
	groups  []goroutine.Group // the goroutines of each process and of each actor

	actors int           // the number of actors that have not returned
	idle   chan struct{} // closed when the last actor returns; nil unless Wait is blocked

	wakeUps    atomic.Int64 // the number of sleeps that have ended
	lastWakeUp wakeUp       // the most recent of them; only the network's event loop uses it
}

// Calling returns the process that the calling goroutine belongs to, or nil. A goroutine that runs
// a process's boot function or one of its RPC handlers belongs to that process. Any other
// goroutine inherits the process of the goroutine that started it.
func Calling() *Process {
	owner := stalls.Current()
	if owner == nil {
		return nil
	}
	p, _ := owner.Process.(*Process)
	return p
}

// Enter assigns the calling goroutine to the process, so that [Calling] returns p. A suite calls
// Enter on a new goroutine before using that goroutine to call the code under test.
func (p *Process) Enter() {
	if owner := p.owner.Load(); owner != nil {
		owner.Enter()
	}
}

// newOwner creates an owner for the process p or, if p is nil, for the named actor. It assigns the
// calling goroutine, and all goroutines started from it, to the new owner.
func (w *World) newOwner(name string, p *Process) *stalls.Owner {
	owner := &stalls.Owner{Name: name, Director: w.sched.director, Print: w.printerOf(name),
		NoteTime: w.bubble.NoteTime, DetectsRaces: w.sched.freeRun}
	owner.NewSibling = func() *stalls.Owner { return w.newOwner(owner.Name, nil) }
	owner.NewServer = w.newServerOwner
	owner.Panicking = func(value any) (report func()) {
		return w.notePanic(contract.Say("a goroutine of %s", owner.Name), value)
	}
	kind := "actor"
	if p != nil {
		owner.Process = p
		kind = "process"
		name = fmt.Sprintf("%s.%d", name, p.incarnation)
		owner.Restarted = p.incarnation > 1
		if w.config.Learners && w.added != nil && stalls.Instrumented.Load() {
			owner.WaitOutPause = p.gateOfCourseCode()
		}
	}
	owner.Group = goroutine.NewGroup(owner, bubble.RunLabel, w.bubble.Label, kind, name)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sched.groups = append(w.sched.groups, owner.Group)
	return owner
}

// enterHandler assigns the calling goroutine, which is about to run an RPC handler, to the owner
// of the named server.
func (w *World) enterHandler(server string) {
	if owner, ok := w.sched.servers.Load(server); ok {
		owner.(*stalls.Owner).Enter()
	} else { // The scenario added the server directly to the network, without a machine.
		w.newServerOwner(server)
	}
}

// newServerOwner creates the owner of the RPC handlers of a server that has no machine, and
// assigns the calling goroutine to it.
func (w *World) newServerOwner(name string) *stalls.Owner {
	owner := w.newOwner(name, nil)
	w.sched.servers.Store(name, owner)
	return owner
}

// runCallback calls done(err) to complete an asynchronous RPC. If goroutines may stall, done runs
// on a new goroutine, because it may need a lock held by a stalled goroutine. If the event loop
// itself waited for that lock, the stall would never end.
func (w *World) runCallback(done func(error), err error) {
	if w.sched.stalling {
		go func() {
			defer w.catch(contract.Term("a callback of the network"))
			done(err)
		}()
	} else {
		done(err)
	}
}
