package system

import (
	"math/rand/v2"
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

// A Process is one execution of the coordinator or of a worker, from its start to its end.
type Process struct {
	Name string // the machine's name, such as "worker/0"
	Pid  int

	system  *System
	machine *sim.Process // nil for [hostProcess]

	// The remaining fields are guarded by system.mu.
	dir        *memfs.Node // working directory
	rand       *rand.Rand
	variables  map[any]any                  // this process's instances; see [Variable]
	clientEnds map[string]*labrpc.ClientEnd // network endpoints, by the server's name
	gobTypes   map[reflect.Type]bool        // the types that this process has registered with gob
	lastListen ListenCall
	polls      pollHistory

	lastStep    Step
	stepPending bool // lastStep has begun, but has not taken effect yet
	operation   *int // identifies the operation in progress, if any; see [Process.BeginOperation]

	hasExited  bool
	exitStatus int
	exitReason contract.Message
}

// basePid is added to process IDs to make them look realistic.
const basePid = 4000

func (s *System) newProcess(name string, dir *memfs.Node, r *rand.Rand) *Process {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.numProcesses++
	return &Process{
		Name:       name,
		Pid:        basePid + s.numProcesses,
		system:     s,
		dir:        dir,
		rand:       r,
		variables:  map[any]any{},
		clientEnds: map[string]*labrpc.ClientEnd{},
		gobTypes:   map[reflect.Type]bool{},
	}
}

// liveProcesses maps each running *sim.Process to its *Process.
var liveProcesses sync.Map

// hostProcess returns the process of code that runs outside of any simulation, as when Go
// initializes the package under test at the start of the test binary. This process has a file
// system of its own, and its system calls take no time.
var hostProcess = sync.OnceValue(func() *Process {
	s := New(nil)
	return s.newProcess("the test", s.Directory(Home), rand.New(rand.NewPCG(0, 0)))
})

// Current returns the calling goroutine's process. If the process is dead, the goroutine exits.
func Current() *Process {
	p := currentOrNil()
	if p == nil {
		runtime.Goexit()
	}
	return p
}

// currentOrNil returns the calling goroutine's process, or nil if the process is dead.
func currentOrNil() *Process {
	incarnation := sim.Calling()
	if incarnation == nil {
		return hostProcess()
	}
	if p, ok := liveProcesses.Load(incarnation); ok && incarnation.Alive() {
		return p.(*Process)
	}
	return nil
}

// Locked calls f with the system locked, for example to use a [Variable] that several goroutines
// share. f must not block.
func (p *Process) Locked(f func()) { p.system.Inspect(f) }

// Machine returns the simulator's handle for the process, or nil outside of a run.
func (p *Process) Machine() *sim.Process { return p.machine }

// Enter assigns the calling goroutine to the process.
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

func (p *Process) isAlive() bool { return p.machine == nil || p.machine.Alive() }

// isFrozen reports whether a fault has paused the process, which is still alive.
func (p *Process) isFrozen() bool {
	return p.machine != nil && p.machine.Alive() && p.machine.Paused()
}

// wasKilled reports whether a fault has ended the process. system.mu must not be held.
func (p *Process) wasKilled() bool {
	if p.isAlive() {
		return false
	}
	exited, _, _ := p.Exited()
	return !exited
}

// Draw returns a number in [0, n) from the process's own random stream.
func (p *Process) Draw(n int64) int64 {
	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	return p.rand.Int64N(n)
}

// Sleep implements time.Sleep.
func (p *Process) Sleep(d time.Duration) {
	time.Sleep(clock.Late(d))
	p.Proceed()
}

// Proceed blocks while the process is frozen. If the process is dead, the calling goroutine exits.
func (p *Process) Proceed() {
	if p.machine != nil && p.machine.Paused() {
		p.machine.Gate()
	}
	if !p.isAlive() {
		runtime.Goexit()
	}
}
