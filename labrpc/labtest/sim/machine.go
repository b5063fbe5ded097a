package sim

import (
	"fmt"
	"math"
	"sync"
	"sync/atomic"

	"6.824/labrpc/internal/direct"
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

	// booting maps each *Process whose boot function is running to the time at which it started.
	booting        syncMap
	observesKilled atomic.Bool // whether goroutines may keep running after their server's Kill
}

func newCluster(c *Config) cluster {
	return cluster{
		machines: map[string]*Machine{},
		links:    newLinks(c),
		booting:  new(sync.Map),
	}
}

// A Machine is a simulated computer, which the scenario can start, crash and pause. It has a name
// on the network, a disk, and a clock that may run fast or slow. Each start runs a new [Process]
// on it.
type Machine struct {
	w    *World
	name string
	boot func(*Process) (stop func())
	disk *disk.Disk
	pace atomic.Uint64 // math.Float64bits of the clock's rate
	used atomic.Uint32 // the set of [facilities] that the machine's processes have used

	diskFaults direct.DiskFaults // the disk's faults at the end of the last step, in a traced run

	spared atomic.Bool // whether the machine is exempt from crashes added by the user
	// keptDown and keptPaused record that the scenario has crashed or paused the machine, so that
	// the end of a fault does not undo that. They are set only if the user added faults
	// ([Config.Added]).
	keptDown, keptPaused atomic.Bool

	mu          sync.Mutex // guards the fields below, and some fields of each Process
	process     *Process   // the latest process; a dead one before the first start
	twin        *Machine   // the duplicate started by [fault.KindTwin], or nil
	wrongPeers  []string   // the peer list set by [fault.KindWrongPeers], or nil
	pendingStop func()     // the stop function of a process that ended itself; nil once called
}

// AddMachine adds a machine, which is down until [Machine.Start]. It panics if the name is taken.
//
// Each start calls boot on a new goroutine. boot typically dials peers, reads the disk, registers
// services and starts goroutines. It returns a function that ends these goroutines, like a lab's
// Kill, or nil if there are none. That function is called after the process has lost its network
// and disk.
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

// newMachine returns a machine that is down, without adding it to the cluster.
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

// Machine returns the named machine, or nil if there is none.
func (w *World) Machine(name string) *Machine {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.cluster.machines[name]
}

// Machines returns all machines, in the order in which they were added.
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

// Process returns the machine's latest process, which may be dead. Before the first start, it
// returns a dead placeholder with incarnation 0.
func (m *Machine) Process() *Process {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.process
}

// Up reports whether the machine runs: it was started and has not crashed since.
func (m *Machine) Up() bool { return m.Process().Alive() }

// Paused reports whether the machine is paused.
func (m *Machine) Paused() bool { return m.Process().Paused() }

// Incarnation returns the number of times that the machine has been started.
func (m *Machine) Incarnation() int { return m.Process().incarnation }

// Start boots the machine. It does nothing if the machine is up. If a fault added by the user is
// keeping the machine down, the boot is deferred until that fault ends.
func (m *Machine) Start() {
	if !m.Up() {
		m.logOwnFault(false, fault.KindCrash, "")
		m.logOwnFault(false, fault.KindCrashAtWrite, "") // Either kind of crash may be ending.
	}
	m.w.spawnAndWait(m.name, func() {
		m.keptDown.Store(false)
		if m.w.added == nil || !m.w.faults.active.KeepsDown(m.name) {
			m.startIfAllowed()
		}
	})
}

// Crash disconnects the machine's process from the network and the disk, and then stops its
// goroutines. mode determines which unsynced writes survive.
func (m *Machine) Crash(mode disk.CrashMode) {
	// If a fault added by the user has already crashed the machine, this call keeps it down after
	// that fault ends. The call must then be logged too.
	if m.Up() || m.w.added != nil {
		m.logOwnFault(true, fault.KindCrash, mode)
	}
	m.w.spawnAndWait(m.name, func() {
		m.keptDown.Store(m.w.added != nil)
		m.keptPaused.Store(false)
		m.crash(mode)
	})
}

// Reboot crashes the machine without a loss of writes, and starts it again, as an operator would.
// The printed count of faults leaves it out.
func (m *Machine) Reboot() {
	if m.Up() || m.w.added != nil { // Crash then counts a fault.
		m.w.Count(countReboots)
	}
	m.Crash(disk.Keep)
	m.Start()
}

// countReboots names the counter of the crashes that belong to [Machine.Reboot].
const countReboots = "reboots"

// Pause stops the machine as a long garbage collection or a live migration would: the process
// keeps its state but handles no events (see [Process.Gate]), and messages to and from it wait.
func (m *Machine) Pause() {
	if m.Up() {
		m.logOwnFault(true, fault.KindPause, "")
	}
	m.w.spawnAndWait(m.name, func() {
		m.keptPaused.Store(m.w.added != nil)
		m.pause()
	})
}

// Resume ends a pause.
func (m *Machine) Resume() {
	m.logOwnFault(false, fault.KindPause, "")
	m.w.spawnAndWait(m.name, func() {
		m.keptPaused.Store(false)
		if !m.w.faults.active.KeepsPaused(m.name) {
			m.resume()
		}
	})
}

// logOwnFault logs a crash or pause that the scenario causes directly, so that a replay can repeat
// it. active is true when the fault begins, and false when it ends. mode matters only at the
// beginning of a crash. Each beginning also increments a counter.
func (m *Machine) logOwnFault(active bool, kind string, mode disk.CrashMode) {
	if active {
		m.w.Count(fault.OwnCounter(kind))
	}
	m.w.NoteFault(active, fault.Fault{Kind: kind, Nodes: []string{m.name}, Mode: mode})
}

// setPace sets the rate of the machine's clock, where 1 is the normal rate.
func (m *Machine) setPace(pace float64) { m.pace.Store(math.Float64bits(pace)) }

// recordWrite records a write of the machine's disk.
func (m *Machine) recordWrite(write disk.Write) {
	stalls.RecordSave()
	m.markUsed(usesDisk)
	if m.w.sched.freeRun { // A search for data races records no events.
		return
	}
	text := write.File
	if write.Err != nil {
		text += " " + write.Err.Error()
	}
	m.w.Count(write.Op)
	m.w.Record(Event{Kind: write.Op, Node: m.name, Bytes: write.Bytes, Sum: write.Sum, Text: text})
}

// recordEvent counts and records a change in the machine's life cycle.
func (m *Machine) recordEvent(kind string, text contract.Message) {
	m.w.Count(kind)
	m.w.Record(Event{Kind: kind, Node: m.name}.Described(text))
}
