// Package system is the operating system of a simulated MapReduce job. It provides processes with
// their own variables and working directories, one shared file system, and sockets. The code under
// test reaches it through the stand-ins, which are the replacements for os, net and other standard
// packages in mr/mrtest/standin. Package lab1 runs jobs on it.
//
// Each process runs on its own machine of the simulator. Each system call is a [Step] that takes
// some virtual time, so crashing or pausing the machine during that time stops the process just
// before the call takes effect. Killing or freezing a process is therefore an ordinary fault of
// the simulator, and is shrunk and replayed like any other.
package system

import (
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/memfs"
)

// A System holds the processes, files and sockets of one run. Its exported fields must be set
// before the first process starts.
type System struct {
	DiskTime time.Duration // maximum duration of a file operation
	ByteTime time.Duration // additional time for each byte that is read or written

	// OnStep is called when a step begins. It may kill or freeze the process.
	OnStep func(*Process, Step)
	// OnChange is called after a process has changed a file or a directory.
	OnChange func(*Process)
	// OnExit is called after a process has exited, but not after it was killed.
	OnExit func(*Process)
	// OnIncident is called for each detected incident. It must not call the System's methods.
	OnIncident func(Incident)

	world *sim.World // nil for the system of [hostProcess]

	// mu guards the system and its processes. It is never held while virtual time passes.
	mu           sync.Mutex
	root         *memfs.Node
	histories    map[*memfs.Node]*fileHistory
	usedFiles    []*memfs.Node          // the keys of histories, in order of first use
	missingFiles map[string]missingFile // indexed by absolute path
	sockets      map[socketKey]*Listener
	numProcesses int // number of processes that were ever started
	calls        []Call
}

// New returns a system with the standard directories of Linux and no processes.
func New(w *sim.World) *System {
	return &System{
		DiskTime:     100 * time.Microsecond,
		OnStep:       func(*Process, Step) {},
		OnChange:     func(*Process) {},
		OnExit:       func(*Process) {},
		OnIncident:   func(Incident) {},
		world:        w,
		root:         newRoot(),
		histories:    map[*memfs.Node]*fileHistory{},
		missingFiles: map[string]missingFile{},
		sockets:      map[socketKey]*Listener{},
	}
}

// Directory returns the directory at an absolute path, creating it if necessary.
func (s *System) Directory(path string) *memfs.Node {
	s.mu.Lock()
	defer s.mu.Unlock()
	return mkdirAll(s.root, path, ownerUser)
}

// Inspect calls f with the system locked, so that f can read and write files directly.
func (s *System) Inspect(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// Add adds a machine. Each start of the machine runs main in a new process whose working directory
// is dir.
func (s *System) Add(name string, dir *memfs.Node, main func(*Process)) *sim.Machine {
	return s.world.AddMachine(name, func(incarnation *sim.Process) (stop func()) {
		p := s.newProcess(name, dir, incarnation.Rand("system"))
		p.machine = incarnation
		liveProcesses.Store(incarnation, p)
		go func() {
			defer p.Recover()
			for _, initialize := range initializers {
				initialize()
			}
			main(p)
			p.Exit(0, contract.Say("main has returned"))
		}()
		return func() { liveProcesses.Delete(incarnation) }
	})
}
