// Package system is the operating system of a simulated MapReduce job: processes with their own
// variables and working directories, one file system, and sockets. The stand-ins are its system
// calls, and package lab1 runs jobs on it.
//
// Each process is a machine of the simulator. Each system call is a [Step] that takes some virtual
// time, so a crash or a pause of the machine at the right time hits the process before that call.
// Faults are therefore the kit's own, and are shrunk and replayed like any others.
package system

import (
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/memfs"
)

// A System has the processes of one run.
type System struct {
	// These are set before the first process starts.
	DiskTime time.Duration        // the longest that a file operation takes
	ByteTime time.Duration        // is added to that for each byte that is read or written
	OnStep   func(*Process, Step) // is called as a step begins, and may cause a fault
	OnChange func(*Process)       // is called when a process has changed a file or a name
	OnExit   func(*Process)       // is called when a process has ended by itself
	// OnIncident is called for each incident as it becomes known. It must not use the system.
	OnIncident func(Incident)

	world *sim.World // nil for the system outside of runs

	// mu guards the system and its processes, and is never held while time passes.
	mu        sync.Mutex
	root      *memfs.Node
	files     map[*memfs.Node]*history
	usedFiles []*memfs.Node // the keys of files, in the order of their first use
	missed    map[string]missed
	sockets   map[any]*Listener // by the node or abstract name of a Unix socket, or by a port
	pids      int
	calls     []Call
}

// New returns a system without processes. Its files are those of [newTree].
func New(w *sim.World) *System {
	return &System{world: w, root: newTree(), files: map[*memfs.Node]*history{},
		missed: map[string]missed{}, sockets: map[any]*Listener{},
		DiskTime: 100 * time.Microsecond, OnStep: func(*Process, Step) {},
		OnChange: func(*Process) {}, OnExit: func(*Process) {}, OnIncident: func(Incident) {}}
}

// Directory returns the directory with an absolute name, and creates it if necessary.
func (s *System) Directory(path string) *memfs.Node {
	s.mu.Lock()
	defer s.mu.Unlock()
	return directory(s.root, path, false)
}

// Inspect calls f, which may read and write the file system without being a process.
func (s *System) Inspect(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// Add adds a machine on which each start runs main as a new process in a directory.
func (s *System) Add(name string, dir *memfs.Node, main func(*Process)) *sim.Machine {
	return s.world.AddMachine(name, func(incarnation *sim.Process) (stop func()) {
		p := s.newProcess(name, dir, incarnation.Rand("system"))
		p.machine = incarnation
		processes.Store(incarnation, p)
		go func() {
			defer p.Recover()
			for _, initialize := range initializers {
				initialize()
			}
			main(p)
			p.Exit(0, contract.Say("main has returned"))
		}()
		return func() { processes.Delete(incarnation) }
	})
}

// initializers initialize the variables of the code under test, and call its functions init.
var initializers []func()

// OnStart adds to what each process does before its main function. Only an init may call it.
func OnStart(steps ...func()) { initializers = append(initializers, steps...) }
