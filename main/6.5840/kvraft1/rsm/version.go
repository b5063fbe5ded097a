package rsm

import "6.824/raft/rsm"

// Formats implements [rsm.Versioned], which a StateMachine may implement, too.
func (m machine) Formats() (int, map[int]rsm.Format[any]) {
	if v, ok := m.StateMachine.(rsm.Versioned[any]); ok {
		return v.Formats()
	}
	return 1, nil
}
