package sim

import (
	"slices"

	"6.824/labrpc/internal/direct"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/trace"
)

// This file supports the faults that simulate an operator's mistakes, such as starting a machine
// with the wrong disk or the wrong list of peers.

// Permit registers a function that can veto the faults that give a machine a wrong disk or wrong
// peers: wipe, olddisk, rot, wrongdisk and wrongpeers. If allows returns false, the fault skips
// that machine. A suite can thus exclude faults that its protocol can't survive, even from
// minimized or edited schedules. allows is called between two events, and must not block.
func (w *World) Permit(allows func(f fault.Fault, node string) bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.faults.permits = append(w.faults.permits, allows)
}

// Quorum returns the machines that an active [fault.KindQuorum] shields from other faults.
func (w *World) Quorum() []string {
	names := w.faults.active.Quorum()
	return slices.DeleteFunc(stage{w}.Nodes(),
		func(node string) bool { return !fault.Among(names, node) })
}

// Peers returns the list of peers that the process should use: correctPeers, unless an active
// [fault.KindWrongPeers] substitutes another list. Call it in the boot function.
func (p *Process) Peers(correctPeers []string) []string {
	m := p.machine
	m.markUsed(usesPeers)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.wrongPeers != nil {
		return slices.Clone(m.wrongPeers)
	}
	return correctPeers
}

// Mistake returns the kind of the active fault that has given the machine a wrong disk or wrong
// peers, or "" if there is none.
func (m *Machine) Mistake() string { return m.w.faults.active.Mistake(m.name) }

// Repair schedules a restart of the machine, and returns immediately. If original is not nil, the
// disk is first restored from it. A repair is not a fault and is not saved for replay, so the code
// that replays a saved run (a [Player]) must call Repair itself.
func (m *Machine) Repair(original disk.Image) {
	stage{m.w}.Reboot(m.name, func() string {
		if original == nil {
			return ""
		}
		m.disk.Restore(original)
		return "gets its own disk back"
	})
}

// Permits reports whether all functions registered with [World.Permit] allow f on a machine. A
// veto is noted in the report's timeline.
func (s stage) Permits(f fault.Fault, node string) bool {
	s.w.mu.Lock()
	permits := s.w.faults.permits
	s.w.mu.Unlock()
	for _, allows := range permits {
		if !allows(f, node) {
			s.w.Annotate(node, "is spared: the protocol need not survive this fault (%s) now",
				wording.Fault(f).Label)
			return false
		}
	}
	return true
}

// Reboot crashes a machine, calls change, and returns the machine to its former state: down,
// running or paused. change returns a description of what it did to the disk, or "".
func (s stage) Reboot(node string, change func() string) {
	m := s.w.Machine(node)
	var wasUp, wasPaused bool
	// The crash, the start and the pause are consecutive events, since the first two may block.
	s.w.spawn(faultsActor, func() {
		wasUp, wasPaused = m.Up(), m.Paused()
		m.crash(disk.Lose)
	})
	s.w.spawn(faultsActor, func() {
		if m.Up() { // The scenario restarted the machine after the crash above, so try again.
			s.Reboot(node, change)
			return
		}
		if text := change(); text != "" {
			m.recordEvent(trace.KindDisk, contract.Term(text))
			// This event tells of the new files, so the scenario must not be blamed for them.
			m.diskFaults.Replacements = direct.FaultsOfDisk(m.disk).Replacements
		}
		if wasUp {
			m.start()
		}
	})
	s.w.spawn(faultsActor, func() {
		if wasPaused {
			m.pause()
		}
	})
}

// SetPeers overrides the result of [Process.Peers] on a machine. Nil removes the override.
func (s stage) SetPeers(node string, peers []string) {
	m := s.w.Machine(node)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.wrongPeers = peers
}
