package sim

import (
	"fmt"
	"math"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/internal/testexit"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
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
		links:    links{now: map[link]labrpc.Conditions{}, delay: c.Delay},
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
	keptDown, keptPaused atomic.Bool // by the scenario

	mu      sync.Mutex // also guards its processes
	process *Process   // the latest; a dead one before the first start
	twin    *Machine   // nil if it has never had one
	peers   []string   // a wrong list to start with; nil if there is none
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
		disk.Events{Wrote: m.wrote, Crashed: m.crashInWrite})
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
	m.w.do(m.name, func() {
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
	m.w.do(m.name, func() {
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
	m.w.do(m.name, func() {
		m.keptPaused.Store(m.w.added != nil)
		m.pause()
	})
}

// Resume ends a pause.
func (m *Machine) Resume() {
	m.noteFault(false, fault.KindPause, "")
	m.w.do(m.name, func() {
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

// startAsAllowed starts the machine unless the scenario keeps it down, and pauses it if the
// scenario or an added fault says so.
func (m *Machine) startAsAllowed() {
	if m.keptDown.Load() {
		return
	}
	m.start()
	if m.keptPaused.Load() || (m.w.added != nil && m.w.faults.active.KeepsPaused(m.name)) {
		m.pause()
	}
}

func (m *Machine) start() {
	m.mu.Lock()
	if m.process.Alive() {
		m.mu.Unlock()
		return
	}
	if m.process.incarnation > 0 && m.w.Without(contract.Persistence) {
		m.mu.Unlock()
		m.w.cutShort()
		return
	}
	p := newProcess(m, m.process.incarnation+1)
	m.process = p
	m.mu.Unlock()

	kind := trace.KindStart
	if p.incarnation > 1 {
		kind = trace.KindRestart
	}
	m.note(kind, contract.Say("incarnation %d", p.incarnation))
	p.owner.Store(m.w.own(m.name, p))
	m.w.sched.servers.Store(m.name, p.owner.Load())
	if m.w.config.Learners && !m.w.sched.free {
		m.apart()
	}
	m.w.cluster.booting.Store(p, m.w.Now())
	stop := p.boot()
	m.w.cluster.booting.Delete(p)
	p.owner.Load().Booted()
	if stop == nil {
		stop = func() {}
	}

	stop = m.w.thenStopGoroutines(p, stop)

	m.mu.Lock()
	alive := p.Alive()
	if alive {
		p.stop = stop
		m.w.net.AddServer(m.name, p.server)
	}
	m.mu.Unlock()
	if !alive { // it crashed while booting
		m.end(stop)
	}
}

// crash must be called on a goroutine that may block.
func (m *Machine) crash(mode disk.CrashMode) {
	p, stop := m.kill()
	if stop == nil {
		return
	}
	m.disk.Crash(mode)
	m.note(trace.KindCrash, contract.Term(string(mode)))
	close(p.done)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		m.end(stop)
	}()
	m.releaseDead(p)
	<-stopped
}

// releaseDead lets the goroutines of a process that died while paused run to their end, which its
// stop function may wait for. It does so once that function has come to rest: before, they would
// handle events as if the process were alive.
func (m *Machine) releaseDead(p *Process) {
	if p.Paused() {
		m.w.net.At(time.Now(), "release "+m.name, func() { m.release(p) })
	}
}

// crashInWrite is crash called by a goroutine of the process, in the middle of a write.
func (m *Machine) crashInWrite(mode disk.CrashMode) {
	m.endFromWithin(mode,
		contract.Say("%s, in the middle of a write", contract.Term(string(mode))))
}

// endFromWithin ends the process on one of its own goroutines. That goroutine, and those that it
// wakes, run until they rest before the process is stopped. Otherwise the scheduler would decide
// how far they get.
func (m *Machine) endFromWithin(mode disk.CrashMode, text contract.Message) {
	p, stop := m.kill()
	if stop == nil {
		return
	}
	m.disk.Crash(mode)
	m.note(trace.KindCrash, text)
	close(p.done)
	m.mu.Lock()
	m.dying = stop
	m.mu.Unlock()
	m.w.net.At(time.Now(), "stop "+m.name, func() {
		go m.bury()
		m.releaseDead(p)
	})
}

// bury stops a process that crashed from within, unless that is done.
func (m *Machine) bury() {
	m.mu.Lock()
	stop := m.dying
	m.dying = nil
	m.mu.Unlock()
	if stop != nil {
		m.end(stop)
	}
}

// end calls a process's stop function. A panic in it is a violation, even after the run.
func (m *Machine) end(stop func()) {
	defer func() {
		if v := testexit.Or(recover()); v != nil {
			check, b := panicBreach(contract.Say("the stop of %s", m.name), v, debug.Stack())
			m.w.fail(check, b)
			m.w.addFinalCheck(func() *Violation {
				late := m.w.newViolation(check, b.What)
				late.Failure.Code = b.Quotes
				return late
			})
		}
	}()
	stop()
}

// kill takes the process off the network and hangs up its calls. It returns the function that
// stops its goroutines, nil if it was dead already. The caller closes done only after the disk is
// fenced off, too: once it is closed, nothing that the process held must work.
func (m *Machine) kill() (p *Process, stop func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	p = m.process
	if !p.Alive() {
		return p, nil
	}
	stop = p.stop
	if stop == nil { // still booting: start will stop it
		stop = func() {}
	}
	p.dead.Store(true)
	m.w.net.DeleteServer(m.name)
	for _, end := range p.ends {
		m.w.net.Hangup(end)
	}
	p.ends = nil
	return p, stop
}

// halt ends the machine with the world; nothing of that is recorded.
func (m *Machine) halt() {
	if m.twin != nil {
		m.twin.halt()
	}
	m.disk.Hang(false) // or the process could not be stopped
	m.bury()
	if p, stop := m.kill(); stop != nil {
		close(p.done)
		m.release(p)
		m.end(stop)
	}
}

func (m *Machine) pause() {
	m.mu.Lock()
	p := m.process
	if !p.Alive() || p.Paused() {
		m.mu.Unlock()
		return
	}
	gate := make(chan struct{})
	p.gate.Store(&gate)
	m.mu.Unlock()
	m.note(trace.KindPause, contract.Message{})
	m.w.recompute()
}

func (m *Machine) resume() {
	if p := m.Process(); p.Paused() {
		// before the gate opens, so that it precedes what the process does
		m.note(trace.KindResume, contract.Message{})
		m.release(p)
	}
}

// release ends a process's pause, if there is one.
func (m *Machine) release(p *Process) {
	if gate := p.gate.Swap(nil); gate != nil {
		close(*gate)
		m.w.recompute()
	}
}

// wrote records a write of the machine's disk.
func (m *Machine) wrote(dw disk.Write) {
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

func (m *Machine) note(kind string, text contract.Message) {
	m.w.Count(kind)
	m.w.Record(Event{Kind: kind, Node: m.name}.Described(text))
}
