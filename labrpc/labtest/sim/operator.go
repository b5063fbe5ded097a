package sim

import (
	"slices"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
)

// Permit makes the world ask may before a fault gives a machine a wrong disk or wrong peers: wipe,
// olddisk, rot, wrongdisk and wrongpeers. If one such function returns false, the machine is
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

// Peers returns the list of peers that the process is started with. That is right, unless a fault
// of the kind "wrongpeers" says otherwise. Call it in the boot function.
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

// Repair restarts the machine, with own on its disk unless that is nil. It does not wait. It is no
// fault, so a case does not record it: a [Player] has to repair, too.
func (m *Machine) Repair(own disk.Image) {
	stage{m.w}.Reboot(m.name, func() string {
		if own == nil {
			return ""
		}
		m.disk.Restore(own)
		return "gets its own disk back"
	})
}

func (s stage) Permits(f fault.Fault, node string) bool {
	s.w.mu.Lock()
	permits := s.w.faults.permits
	s.w.mu.Unlock()
	for _, may := range permits {
		if !may(f, node) {
			s.w.Steer(node, "is spared: the protocol need not survive %s now",
				contract.Term(f.Kind))
			return false
		}
	}
	return true
}

func (s stage) Reboot(node string, change func() string) {
	m := s.w.Machine(node)
	var up, paused bool
	s.w.act(theFaults, func() {
		up, paused = m.Up(), m.Paused()
		m.crash(disk.Lose)
	})
	s.w.act(theFaults, func() {
		if m.Up() { // the scenario has started it at this instant
			s.Reboot(node, change)
			return
		}
		if text := change(); text != "" {
			m.note(trace.KindDisk, contract.Term(text))
		}
		if up {
			m.start()
		}
	})
	s.w.act(theFaults, func() {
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

// routes say who is reached at which address. World.mu guards them.
type routes struct {
	reach func(from, address string) string // nil until a fault has changed a route
	ends  []dialled
}

// dialled is an end with the address that it was made for.
type dialled struct {
	link
	end *labrpc.ClientEnd
}

func (s stage) SetRoutes(reach func(from, address string) string) {
	w := s.w
	w.mu.Lock()
	w.cluster.routes.reach = reach
	ends := w.cluster.routes.ends
	w.mu.Unlock()
	for _, d := range ends {
		w.route(d, reach)
	}
}

// addEnd makes a new end follow the routes.
func (w *World) addEnd(d dialled) {
	w.mu.Lock()
	w.cluster.routes.ends = append(w.cluster.routes.ends, d)
	reach := w.cluster.routes.reach
	w.mu.Unlock()
	if reach != nil {
		w.route(d, reach)
	}
}

func (w *World) route(d dialled, reach func(from, address string) string) {
	to := reach(d.from, d.to)
	w.knowLink(d.from, to)
	w.net.Redirect(d.end, to)
}
