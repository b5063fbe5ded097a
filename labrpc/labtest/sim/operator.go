package sim

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
)

// This file has the faults that stand for an operator's mistakes, such as starting a machine with
// the wrong disk or the wrong list of peers.

// Permit registers a function that can veto faults which give a machine a wrong disk or wrong
// peers: wipe, olddisk, rot, wrongdisk and wrongpeers. If may returns false, the machine is
// spared. So a suite stays within what its protocol can survive, in shrunk and edited cases too.
// may is called between two events and must not block.
func (w *World) Permit(may func(f fault.Fault, node string) bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.faults.permits = append(w.faults.permits, may)
}

// Quorum returns the machines that a fault of the kind "quorum" keeps healthy now.
func (w *World) Quorum() []string {
	names := w.faults.active.Quorum()
	return slices.DeleteFunc(stage{w}.Nodes(),
		func(node string) bool { return !fault.Among(names, node) })
}

// Peers returns the list of peers that the process is started with: the given list, or a wrong one
// during a fault of the kind wrongpeers. Call it in the boot function.
func (p *Process) Peers(right []string) []string {
	m := p.machine
	m.use(usesPeers)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.peers != nil {
		return slices.Clone(m.peers)
	}
	return right
}

// Mistake returns the kind of the active fault that has given the machine a wrong disk or wrong
// peers, "" if there is none.
func (m *Machine) Mistake() string { return m.w.faults.active.Mistake(m.name) }

// Repair restarts the machine, and first restores its disk from the image own, unless that is nil.
// It does not wait. A repair is no fault, so a case does not record it: a [Player] has to repair,
// too.
func (m *Machine) Repair(own disk.Image) {
	stage{m.w}.Reboot(m.name, func() string {
		if own == nil {
			return ""
		}
		m.disk.Restore(own)
		return "gets its own disk back"
	})
}

// Permits reports whether all functions of [World.Permit] allow a fault on a machine.
func (s stage) Permits(f fault.Fault, node string) bool {
	s.w.mu.Lock()
	permits := s.w.faults.permits
	s.w.mu.Unlock()
	for _, may := range permits {
		if !may(f, node) {
			s.w.Annotate(node, "is spared: the protocol need not survive %s now",
				contract.Term(f.Kind))
			return false
		}
	}
	return true
}

// Reboot crashes a machine, calls change, and returns the machine to its former state: down,
// running or paused. change returns a description of what it did to the disk, or "".
func (s stage) Reboot(node string, change func() string) {
	m := s.w.Machine(node)
	var up, paused bool
	s.w.spawn(theFaults, func() {
		up, paused = m.Up(), m.Paused()
		m.crash(disk.Lose)
	})
	s.w.spawn(theFaults, func() {
		if m.Up() { // the scenario has started it at this instant
			s.Reboot(node, change)
			return
		}
		if text := change(); text != "" {
			m.recordEvent(trace.KindDisk, contract.Term(text))
		}
		if up {
			m.start()
		}
	})
	s.w.spawn(theFaults, func() {
		if paused {
			m.pause()
		}
	})
}

func (s stage) SetPeers(node string, peers []string) {
	m := s.w.Machine(node)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.peers = peers
}
