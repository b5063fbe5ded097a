package invariant

import (
	"6.824/labgob"
	"6.824/labrpc/labtest/contract"
	"6.824/raft/internal/property"
)

// Applied is reported by a server's service when it has applied a command or a snapshot.
type Applied struct {
	Server  string
	Index   int
	Command any // nil for a snapshot
	// the fingerprint of the command, or of all commands in the snapshot: see [Chain]
	Sum uint64
	// the service has restored a snapshot that ends at Index, at its start or from its Raft
	Snapshot bool
}

// Chain adds a command to the fingerprint of a sequence, which begins as 0.
func Chain(chain, sum uint64) uint64 { return labgob.Fingerprint([3]uint64{chain, 0, sum}) }

// applied describes the command at an index.
type applied struct {
	command any
	sum     uint64
	chain   uint64 // the fingerprint of all commands up to this one
	by      string
}

// apply checks State Machine Safety: if a server has applied an entry at a given index to its
// state machine, no other server will ever apply a different one for that index (Figure 3,
// §5.4.3); and that entries are applied in order, without a gap.
func (m *Monitor) apply(s *server, a Applied) {
	if s.reports && a.Index >= len(m.committed) {
		m.fail(property.OnlyCommittedIsApplied,
			"%s has applied index %d, but entries are committed only up to %d.",
			s.name, a.Index, len(m.committed)-1)
	}
	if a.Snapshot {
		m.applySnapshot(s, a)
		return
	}
	if a.Index != s.applied+1 {
		m.failWith(property.EntriesAreAppliedInOrder,
			property.AppliedOutOfOrder(s.name, a.Index, a.Command, s.applied))
		return
	}
	s.applied = a.Index
	if a.Index == len(m.history) {
		m.history = append(m.history,
			applied{a.Command, a.Sum, Chain(m.history[a.Index-1].chain, a.Sum), s.name})
	}
	if first := m.history[a.Index]; first.sum != a.Sum {
		own, other := property.DifferentCommands(a.Command, first.command)
		m.fail(property.StateMachineSafety,
			"%s%s", contract.Difference(a.Command, first.command),
			contract.Say(
				"%s has applied %v at index %d, where %s has applied %v. From here on their "+
					"states differ.", s.name, own, a.Index, first.by, other))
	}
}

// applySnapshot checks that a snapshot does not take the server back, and stands for the commands
// that were applied elsewhere.
func (m *Monitor) applySnapshot(s *server, a Applied) {
	switch {
	case a.Index < s.applied:
		m.failWith(property.SnapshotMovesForward,
			property.AppliedOldSnapshot(s.name, s.applied, a.Index))
	case a.Index >= len(m.history) || m.history[a.Index].chain != a.Sum:
		m.fail(property.SnapshotMatchesApplied,
			"The snapshot up to index %d that %s got does not hold the commands that were "+
				"applied up to there.", a.Index, s.name)
	default:
		s.applied = a.Index
	}
}

// CheckAcknowledged checks that the named servers have applied everything that a client knows to
// be committed. Call it when they have had time to catch up.
func (m *Monitor) CheckAcknowledged(names ...string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, name := range names {
		if s := m.byName[name]; s.applied < m.acked {
			m.fail(property.AcknowledgedEntriesSurvive,
				"Index %d was committed and acknowledged to a client, but %s has applied only "+
					"up to %d, though the cluster is healthy.", m.acked, name, s.applied)
		}
	}
}
