package sim

import (
	"fmt"
	"math"
	"sync"
	"sync/atomic"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// A cluster is the part of a [World] that holds the machines and the links between them.
type cluster struct {
	machines map[string]*Machine
	order    []string // the machines' names, in the order in which they were added
	links    links
	routes   routes

	// booting maps each *Process whose boot function is running to the time when that began.
	booting        syncMap
	observesKilled atomic.Bool // see [World.ObserveKilled]
}

func newCluster(c *Config) cluster {
	return cluster{
		machines: map[string]*Machine{},
		links:    links{current: map[link]labrpc.Conditions{}, delay: c.Delay},
		booting:  new(sync.Map),
	}
}

// Machine is a machine as the scenario sees it: it has a name on the network, a disk, a clock that
// may run fast or slow, and a life cycle. What runs on it is a [Process], a new one after each
// crash.
type Machine struct {
	w    *World
	name string
	boot func(*Process) (stop func())
	disk *disk.Disk
	pace atomic.Uint64 // math.Float64bits of the clock's rate
	used atomic.Uint32 // the facilities that its processes have used

	spared atomic.Bool // see Spare
	// In a run with added faults, a machine runs only if both they and the scenario let it.
	// These two say that the scenario has crashed or paused it.
	keptDown, keptPaused atomic.Bool

	mu      sync.Mutex // also guards its processes
	process *Process   // the latest process; a dead one before the first start
	twin    *Machine   // the copy that a fault of the kind twin runs, or nil
	peers   []string   // the list from a fault of the kind wrongpeers, or nil
	dying   func()     // stops a process that crashed during its own write; nil once called
}

// AddMachine adds a machine, which [Machine.Start] starts. boot runs at each start, on a goroutine
// of its own: it dials peers, reads the disk, registers services and starts goroutines. The stop
// function that it returns must end them all (a lab's Kill); when it is called, the process is
// dead already. It may be nil if there is nothing to end.
func (w *World) AddMachine(name string, boot func(*Process) (stop func())) *Machine {
	m := w.newMachine(name, boot)
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cluster.machines[name] != nil {
		panic(fmt.Sprintf("sim: two machines are called %q", name))
	}
	w.cluster.machines[name] = m
	w.cluster.order = append(w.cluster.order, name)
	return m
}

func (w *World) newMachine(name string, boot func(*Process) (stop func())) *Machine {
	m := &Machine{w: w, name: name, boot: boot}
	m.setPace(1)
	m.process = newProcess(m, 0)
	m.process.dead.Store(true)
	close(m.process.done)
	m.disk = disk.New(w.Rand("disk of "+name),
		disk.Events{Wrote: m.recordWrite, Crashed: m.crashInWrite})
	return m
}

// Machine returns the machine called name, nil if there is none.
func (w *World) Machine(name string) *Machine {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.cluster.machines[name]
}

// Machines returns all machines, as they were added.
func (w *World) Machines() []*Machine {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := make([]*Machine, 0, len(w.cluster.order))
	for _, name := range w.cluster.order {
		all = append(all, w.cluster.machines[name])
	}
	return all
}

// Name returns the machine's name, which is also its server's name on the network.
func (m *Machine) Name() string { return m.name }

// Disk returns the machine's disk, which outlives crashes.
func (m *Machine) Disk() *disk.Disk { return m.disk }

// Process returns the machine's latest process, dead or alive. Before the first start that is a
// dead one, incarnation 0.
func (m *Machine) Process() *Process {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.process
}

// Up reports whether the machine runs: it was started and has not crashed since.
func (m *Machine) Up() bool { return m.Process().Alive() }

// Paused reports whether the machine is paused.
func (m *Machine) Paused() bool { return m.Process().Paused() }

// Incarnation returns how often the machine was started.
func (m *Machine) Incarnation() int { return m.Process().incarnation }

// Start boots the machine. It does nothing if the machine is up.
func (m *Machine) Start() {
	if !m.Up() {
		m.noteFault(false, fault.KindCrash, "")
		m.noteFault(false, fault.KindCrashAtWrite, "") // in case that was the cause
	}
	m.w.spawnAndWait(m.name, func() {
		m.keptDown.Store(false)
		if m.w.added == nil || !m.w.faults.active.KeepsDown(m.name) {
			m.startAsAllowed()
		}
	})
}

// Crash cuts the machine's process off from network and disk, decides which unsynced writes
// survive, and then stops the process's goroutines.
func (m *Machine) Crash(mode disk.CrashMode) {
	if m.Up() || m.w.added != nil {
		m.noteFault(true, fault.KindCrash, mode)
	}
	m.w.spawnAndWait(m.name, func() {
		m.keptDown.Store(m.w.added != nil)
		m.keptPaused.Store(false)
		m.crash(mode)
	})
}

// Pause stops the machine as a long garbage collection or a live migration would: the process
// keeps its state but handles no events (see [Process.Gate]), and messages to and from it wait.
func (m *Machine) Pause() {
	if m.Up() {
		m.noteFault(true, fault.KindPause, "")
	}
	m.w.spawnAndWait(m.name, func() {
		m.keptPaused.Store(m.w.added != nil)
		m.pause()
	})
}

// Resume ends a pause.
func (m *Machine) Resume() {
	m.noteFault(false, fault.KindPause, "")
	m.w.spawnAndWait(m.name, func() {
		m.keptPaused.Store(false)
		if !m.w.faults.active.KeepsPaused(m.name) {
			m.resume()
		}
	})
}

// noteFault notes what the scenario does to the machine.
func (m *Machine) noteFault(on bool, kind string, mode disk.CrashMode) {
	if on {
		m.w.Count(fault.OwnCounter(kind))
	}
	m.w.NoteFault(on, fault.Fault{Kind: kind, Nodes: []string{m.name}, Mode: mode})
}

func (m *Machine) setPace(pace float64) { m.pace.Store(math.Float64bits(pace)) }

// recordWrite records a write of the machine's disk.
func (m *Machine) recordWrite(dw disk.Write) {
	stalls.RecordSave()
	m.use(usesDisk)
	if m.w.sched.free {
		return
	}
	text := dw.File
	if dw.Err != nil {
		text += " " + dw.Err.Error()
	}
	m.w.Count(dw.Op)
	m.w.Record(Event{Kind: dw.Op, Node: m.name, Bytes: dw.Bytes, Sum: dw.Sum, Text: text})
}

// recordEvent counts and records a change in the machine's life cycle.
func (m *Machine) recordEvent(kind string, text contract.Message) {
	m.w.Count(kind)
	m.w.Record(Event{Kind: kind, Node: m.name}.Described(text))
}
