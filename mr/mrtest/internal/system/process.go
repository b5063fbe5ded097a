package system

import (
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"runtime"
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/standin/clock"
	"6.824/mr/mrtest/internal/memfs"
)

// A Process is one run of the coordinator or of a worker.
type Process struct {
	Name string // of its machine
	Pid  int

	system  *System
	machine *sim.Process // nil outside of runs

	// Guarded by system.mu.
	dir       *memfs.Node
	rand      *rand.Rand
	variables map[any]any
	ends      map[string]*labrpc.ClientEnd
	gobTypes  map[reflect.Type]bool // see NoteRegistered
	last      Step
	listens   Listening
	polling   polling
	within    bool // the last step has yet to take effect
	lasting   *int // not nil while what the last step has begun goes on: see During
	exited    bool
	status    int
	why       contract.Message
}

func (s *System) newProcess(name string, dir *memfs.Node, r *rand.Rand) *Process {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pids++
	return &Process{Name: name, Pid: 4000 + s.pids, system: s, dir: dir, rand: r,
		variables: map[any]any{}, ends: map[string]*labrpc.ClientEnd{},
		gobTypes: map[reflect.Type]bool{}}
}

// processes has the *Process of each *sim.Process that lives.
var processes sync.Map

// outside is the process of code that runs outside of any run: Go itself initializes the variables
// of the code under test once, before each process does. It has files, but takes no steps.
var outside = sync.OnceValue(func() *Process {
	s := New(nil)
	return s.newProcess("the test", s.Directory(Home), rand.New(rand.NewPCG(0, 0)))
})

// Current returns the process of the calling goroutine. If that is dead, the goroutine ends.
func Current() *Process {
	p := calling()
	if p == nil {
		runtime.Goexit()
	}
	return p
}

// calling returns the process of the calling goroutine, nil if that is dead.
func calling() *Process {
	incarnation := sim.Calling()
	if incarnation == nil {
		return outside()
	}
	if p, ok := processes.Load(incarnation); ok && incarnation.Alive() {
		return p.(*Process)
	}
	return nil
}

// Variable returns the calling process's own instance of a variable, which begins as a zero value.
func Variable[T any](shared *T) *T {
	p := Current()
	if p.machine == nil {
		return shared
	}
	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	own, ok := p.variables[shared].(*T)
	if !ok {
		own = new(T)
		p.variables[shared] = own
	}
	return own
}

// Initialize gives a [Variable] of a stand-in a new value at once, and in each process as it
// starts. Only an init may call it.
func Initialize[T any](shared *T, value func() T) {
	*shared = value()
	OnStart(func() { *Variable(shared) = value() })
}

// Locked calls f, which may use a [Variable] that goroutines share. It must not block.
func (p *Process) Locked(f func()) { p.system.Inspect(f) }

// Machine returns the process as the simulator knows it, nil outside of runs.
func (p *Process) Machine() *sim.Process { return p.machine }

// Mistakenf tells a later report of a mistake in the use of RPCs: see [sim.World.Mistaken].
func (p *Process) Mistakenf(format string, args ...any) {
	if p.machine != nil {
		p.system.world.Mistaken(contract.Errorf(format, args...))
	}
}

// Unmodelled ends the run without a verdict, since the code has done what the system can't
// simulate. It returns an error for the code, which may go on for a moment. system.mu is not held.
func (p *Process) Unmodelled(what string) error {
	err := fmt.Errorf("%s is not simulated", caller().place.locate(contract.Say("%.200s", what)))
	if p.machine != nil {
		p.system.world.Fail(sim.CheckModelled, "%v", err)
	}
	return err
}

// Enter makes the calling goroutine one of the process's.
func (p *Process) Enter() {
	if p.machine != nil {
		p.machine.Enter()
	}
}

// done returns a channel that is closed when the process has ended.
func (p *Process) done() <-chan struct{} {
	if p.machine == nil {
		return nil
	}
	return p.machine.Done()
}

func (p *Process) alive() bool { return p.machine == nil || p.machine.Alive() }

// Draw returns a random number from 0 to n-1, of the process's own stream.
func (p *Process) Draw(n int64) int64 {
	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	return p.rand.Int64N(n)
}

// upTo draws a time above 0.
func (p *Process) upTo(most time.Duration) time.Duration {
	const least = time.Microsecond // a replayed fault may come some nanoseconds late
	return least + time.Duration(p.Draw(int64(most)))
}

// Sleep is time.Sleep.
func (p *Process) Sleep(d time.Duration) {
	time.Sleep(clock.Late(d))
	p.Proceed()
}

// Proceed waits while the process is frozen, and ends the calling goroutine if it is dead.
func (p *Process) Proceed() {
	if p.machine != nil && p.machine.Paused() {
		p.machine.Gate()
	}
	if !p.alive() {
		runtime.Goexit()
	}
}

// Exit ends the process and the calling goroutine. Deferred calls still run, but end at their
// first use of the system, as do the process's other goroutines.
func (p *Process) Exit(status int, why contract.Message) { p.exit(status, why, Place{}) }

func (p *Process) exit(status int, why contract.Message, place Place) {
	if p.machine == nil {
		panic("the initialization of a package ends the program: " + place.locate(why).String())
	}
	p.Proceed()
	p.system.mu.Lock()
	first := !p.exited
	if first {
		p.exited = true
		p.status = status
		p.why = why
	}
	p.system.mu.Unlock()
	if first {
		p.machine.Exit(place.locate(why).String())
		p.system.OnExit(p)
	}
	runtime.Goexit()
}

// ExitHere is [Process.Exit] at a line of the code under test, which becomes the last step.
func (p *Process) ExitHere(status int, format string, args ...any) {
	step := caller().step(Look, Exiting, "")
	p.Locked(func() { p.last = step })
	p.exit(status, contract.Say(format, args...), step.Place)
}

// Recover, deferred, lets a panic end this process only.
func (p *Process) Recover() {
	if v := recover(); v != nil {
		p.ExitHere(2, "panic: %v", v)
	}
}

// Exited reports whether the process has ended by itself, with which status, and why.
func (p *Process) Exited() (yes bool, status int, why contract.Message) {
	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	return p.exited, p.status, p.why
}

// A library's Fatal calls the real os.Exit. The runtime that lab builds with tells of that through
// a method of a type that the stock runtime has, too: see main/lab/internal/build/seeded.
func init() {
	if hooks, ok := any(new(os.LinkError)).(interface{ LabOnExit(func(int)) }); ok {
		hooks.LabOnExit(func(status int) {
			if sim.Calling() != nil {
				Current().ExitHere(status, "a library has called os.Exit(%d)", status)
			}
		})
	}
}
