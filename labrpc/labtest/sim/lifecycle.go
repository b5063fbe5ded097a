package sim

import (
	"runtime/debug"
	"time"

	"6.824/labrpc/internal/testexit"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/trace"
)

// This file starts, crashes and pauses the processes of a [Machine], for the scenario and for
// injected faults alike. A process's "stop function" is the function that its boot function
// returned. Like a lab's Kill method, it ends the process's goroutines.

// startIfAllowed starts the machine, unless the scenario is keeping it down. The new process is
// paused at once if the scenario or a fault added by the user is keeping the machine paused.
func (m *Machine) startIfAllowed() {
	if m.keptDown.Load() {
		return
	}
	m.start()
	if m.keptPaused.Load() || (m.w.added != nil && m.w.faults.active.KeepsPaused(m.name)) {
		m.pause()
	}
}

// start boots a new process, unless the machine is up. If the code has no persistence yet, a
// restart ends the run instead.
func (m *Machine) start() {
	m.mu.Lock()
	if m.process.Alive() {
		m.mu.Unlock()
		return
	}
	if m.process.incarnation > 0 && m.w.SkipIfMissing(contract.Persistence) {
		m.mu.Unlock()
		m.w.cutShort()
		return
	}
	p := newProcess(m, m.process.incarnation+1)
	m.process.dropCode()
	m.process = p
	m.mu.Unlock()

	kind := trace.KindStart
	if p.incarnation > 1 {
		kind = trace.KindRestart
	}
	m.recordEvent(kind, contract.Say("incarnation %d", p.incarnation))
	p.owner.Store(m.w.newOwner(m.name, p))
	m.w.sched.servers.Store(m.name, p.owner.Load())
	if m.w.config.Learners && !m.w.sched.freeRun {
		m.staggerStart()
	}
	stop := p.boot()
	p.owner.Load().MarkBooted()
	if stop == nil {
		stop = func() {}
	}

	stop = m.w.withGoroutineStop(p, stop)

	m.mu.Lock()
	alive := p.Alive()
	if alive {
		p.stop = stop
		m.w.net.AddServer(m.name, p.server)
	}
	m.mu.Unlock()
	if !alive { // The process crashed while booting.
		m.callStop(stop)
	}
}

// crash ends the process, if it is alive, and waits for its stop function. It must be called on a
// goroutine that may block.
func (m *Machine) crash(mode disk.CrashMode) {
	p, stop := m.kill()
	if stop == nil {
		return
	}
	m.disk.Crash(mode)
	m.recordEvent(trace.KindCrash, contract.Term(string(mode)))
	close(p.done)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		m.callStop(stop)
	}()
	m.unblockDeadProcess(p)
	<-stopped
}

// unblockDeadProcess unblocks the goroutines of a process that died while paused. This is
// necessary because the process's stop function may wait for these goroutines. They are released
// in a later event, once the stop function has returned or blocked. If released earlier, the
// goroutines would handle events as if the process were alive.
func (m *Machine) unblockDeadProcess(p *Process) {
	if p.Paused() {
		m.w.net.At(time.Now(), "release "+m.name, func() { m.release(p) })
	}
}

// crashInWrite crashes the process during a disk write. It is called on the writing goroutine.
func (m *Machine) crashInWrite(mode disk.CrashMode) {
	stalls.RecordCrashInSave()
	m.endFromOwnGoroutine(mode,
		contract.Say("%s, in the middle of a write", contract.Term(string(mode))))
}

// endFromOwnGoroutine ends the process, and records a crash with the given text. It is called on
// one of the process's own goroutines. The stop function runs in a later event, when all
// goroutines have blocked. Otherwise the Go scheduler would decide how much work they do before
// being stopped.
func (m *Machine) endFromOwnGoroutine(mode disk.CrashMode, text contract.Message) {
	p, stop := m.kill()
	if stop == nil {
		return
	}
	m.disk.Crash(mode)
	m.recordEvent(trace.KindCrash, text)
	close(p.done)
	m.mu.Lock()
	m.pendingStop = stop
	m.mu.Unlock()
	m.w.net.At(time.Now(), "stop "+m.name, func() {
		go m.callPendingStop()
		m.unblockDeadProcess(p)
	})
}

// callPendingStop calls the stop function that [Machine.endFromOwnGoroutine] deferred, if there is
// one.
func (m *Machine) callPendingStop() {
	m.mu.Lock()
	stop := m.pendingStop
	m.pendingStop = nil
	m.mu.Unlock()
	if stop != nil {
		m.callStop(stop)
	}
}

// callStop calls a process's stop function. A panic in it is a violation, even after the run.
func (m *Machine) callStop(stop func()) {
	defer func() {
		if v := testexit.Or(recover()); v != nil {
			check, b := panicBreach(contract.Say("the stop of %s", m.name), v, debug.Stack())
			m.w.fail(check, b)
			// w.fail does nothing once the run has ended, so also report the panic afterwards.
			m.w.addFinalCheck(func() *Violation {
				late := m.w.newViolation(check, b.What)
				late.Failure.Code = b.Quotes
				return late
			})
		}
	}()
	stop()
}

// kill marks the current process as dead, removes it from the network, and fails its outgoing
// calls. It returns the process and its stop function, which is nil if the process was already
// dead. The caller must revoke the process's disk access before closing p.done, because none of
// the process's resources may work once p.done is closed.
func (m *Machine) kill() (p *Process, stop func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	p = m.process
	if !p.Alive() {
		return p, nil
	}
	stop = p.stop
	if stop == nil { // The process is still booting, so start will call its stop function.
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

// halt stops the machine at the end of the run. It records no event.
func (m *Machine) halt() {
	if m.twin != nil {
		m.twin.halt()
	}
	m.disk.Hang(false) // A process that is blocked on its disk could not stop.
	m.disk.SetDrags()
	m.callPendingStop()
	if p, stop := m.kill(); stop != nil {
		close(p.done)
		m.release(p)
		m.callStop(stop)
	}
}

// pause makes a running process block in [Process.Gate], and holds back its messages.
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
	m.recordEvent(trace.KindPause, contract.Message{})
	m.w.updateLinks()
}

// resume ends the pause of the current process, if any, and records that as an event.
func (m *Machine) resume() {
	if p := m.Process(); p.Paused() {
		// Record the event first, so that it precedes the events of the resumed process.
		m.recordEvent(trace.KindResume, contract.Message{})
		m.release(p)
	}
}

// release unblocks the goroutines and messages of p, if it is paused. It records no event.
func (m *Machine) release(p *Process) {
	if gate := p.gate.Swap(nil); gate != nil {
		close(*gate)
		m.w.updateLinks()
	}
}
