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
// injected faults alike.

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

// start boots a new process, unless the machine is up.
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
	m.process = p
	m.mu.Unlock()

	kind := trace.KindStart
	if p.incarnation > 1 {
		kind = trace.KindRestart
	}
	m.recordEvent(kind, contract.Say("incarnation %d", p.incarnation))
	p.owner.Store(m.w.newOwner(m.name, p))
	m.w.sched.servers.Store(m.name, p.owner.Load())
	if m.w.config.Learners && !m.w.sched.free {
		m.staggerStart()
	}
	m.w.cluster.booting.Store(p, m.w.Now())
	stop := p.boot()
	m.w.cluster.booting.Delete(p)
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
	if !alive { // it crashed while booting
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
	stalls.RecordCrashInSave()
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
	m.recordEvent(trace.KindCrash, text)
	close(p.done)
	m.mu.Lock()
	m.dying = stop
	m.mu.Unlock()
	m.w.net.At(time.Now(), "stop "+m.name, func() {
		go m.stopDying()
		m.releaseDead(p)
	})
}

// stopDying calls the stop function of a process that [Machine.endFromWithin] has ended, unless
// that has been called.
func (m *Machine) stopDying() {
	m.mu.Lock()
	stop := m.dying
	m.dying = nil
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

// halt stops the machine at the end of the run. It records no event.
func (m *Machine) halt() {
	if m.twin != nil {
		m.twin.halt()
	}
	m.disk.Hang(false) // or the process could not be stopped
	m.stopDying()
	if p, stop := m.kill(); stop != nil {
		close(p.done)
		m.release(p)
		m.callStop(stop)
	}
}

// pause closes the gate of a running process, and holds its messages.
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

func (m *Machine) resume() {
	if p := m.Process(); p.Paused() {
		// before the gate opens, so that it precedes what the process does
		m.recordEvent(trace.KindResume, contract.Message{})
		m.release(p)
	}
}

// release ends a process's pause, if there is one.
func (m *Machine) release(p *Process) {
	if gate := p.gate.Swap(nil); gate != nil {
		close(*gate)
		m.w.updateLinks()
	}
}
