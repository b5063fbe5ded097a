package sim

import (
	"fmt"
	"runtime/debug"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/goroutine"
	"6.824/labrpc/labtest/internal/stalls"
)

// A scheduler is the part of a [World] that keeps track of the run's goroutines.
type scheduler struct {
	free     bool             // the goroutines run in no fixed order: see [FreeRun]
	stalling bool             // goroutines may stall: see [Stalls]
	director *stalls.Director // nil unless goroutines stall or the run is traced

	servers syncMap           // maps a server's name to the *stalls.Owner of its handlers
	groups  []goroutine.Group // one for each process and each actor

	actors    int           // the number of actors that have not returned
	idle      chan struct{} // closed when the last actor has returned; nil while nobody waits
	lastAlarm alarm         // only the engine writes it, with World.mu held
}

// Calling returns the process that the calling goroutine belongs to, or nil. A goroutine belongs
// to the process that it boots or whose request it handles, or else to that of the goroutine that
// started it.
func Calling() *Process {
	o := stalls.Current()
	if o == nil {
		return nil
	}
	p, _ := o.Process.(*Process)
	return p
}

// Enter makes the calling goroutine one of the process's: see [Calling]. A suite calls it on a new
// goroutine, before that calls a method of the code on the machine.
func (p *Process) Enter() {
	if o := p.owner.Load(); o != nil {
		o.Enter()
	}
}

// newOwner makes the calling goroutine, and those that it starts, belong to the process p. If p is
// nil, they belong to the actor with the given name.
func (w *World) newOwner(name string, p *Process) *stalls.Owner {
	o := &stalls.Owner{Name: name, Director: w.sched.director, Print: w.printerOf(name),
		NoteTime: w.bubble.NoteTime, DetectsRaces: w.sched.free}
	o.NewSibling = func() *stalls.Owner { return w.newOwner(o.Name, nil) }
	o.NewServer = w.newServer
	o.Panicked = func(value any) {
		w.panicked(contract.Say("a goroutine of %s", o.Name), value, debug.Stack())
	}
	kind := "actor"
	if p != nil {
		o.Process = p
		kind = "process"
		name = fmt.Sprintf("%s.%d", name, p.incarnation)
		o.Restarted = p.incarnation > 1
	}
	o.Group = goroutine.NewGroup(o, "lab", w.bubble.Label, kind, name)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sched.groups = append(w.sched.groups, o.Group)
	return o
}

// enterHandler gives the goroutine of a handler to the process of its server.
func (w *World) enterHandler(server string) {
	if o, ok := w.sched.servers.Load(server); ok {
		o.(*stalls.Owner).Enter()
	} else { // the scenario has added it to the network by itself
		w.newServer(server)
	}
}

// newServer makes the calling goroutine the first of an actor that handles a server's requests.
func (w *World) newServer(name string) *stalls.Owner {
	o := w.newOwner(name, nil)
	w.sched.servers.Store(name, o)
	return o
}

// callback runs the callback of an asynchronous call. It may need a lock whose holder stalls, and
// the engine, which ends stalls, must not wait for that.
func (w *World) callback(done func(error), err error) {
	if w.sched.stalling {
		go func() {
			defer w.catch(contract.Term("a callback of the network"))
			done(err)
		}()
	} else {
		done(err)
	}
}
