package rsm

import (
	"bytes"
	"fmt"
	"slices"
)

// This file implements Config.RestoreMerged. A follower whose Restore keeps deleted keys differs
// from its leader, but clients see that only if it comes to lead before they overwrite the keys.

// A suspicion is a snapshot after which the machine had a larger state than that snapshot. That
// proves nothing yet, since a correct machine need not encode one state in only one way.
type suspicion struct {
	snapshot []byte
	entries  int // for how many more entries auditRestore looks for proof
}

// A suspicion is tried after every 8th entry, for 64 entries.
const tryEvery, suspectFor = 8, 64

// mayAuditRestore reports whether the audit is on, and the machine has no captured state.
func (s *Server[Op, Result]) mayAuditRestore() bool {
	return s.config.RestoreMerged != nil && !s.saving.Load() && !s.stopped()
}

// restoreMachine passes a snapshot of the current version to Restore, and notes a suspicion.
func (s *Server[Op, Result]) restoreMachine(snapshot []byte) error {
	if !s.mayAuditRestore() || s.applied == 0 || len(snapshot) > largestAudit {
		return s.machine.Restore(snapshot)
	}
	if err := s.machine.Restore(bytes.Clone(snapshot)); err != nil {
		return err
	}
	state, err := s.encodeMachine()
	if err == nil && len(state) > len(snapshot) { // a real snapshot reports the error
		s.suspicion = suspicion{snapshot: snapshot, entries: suspectFor}
	}
	return nil
}

// auditRestore looks for proof of a suspicion. An error means that the machine's state is invalid.
func (s *Server[Op, Result]) auditRestore() error {
	if s.suspicion.entries == 0 || !s.mayAuditRestore() {
		return nil
	}
	s.suspicion.entries--
	if s.suspicion.entries%tryEvery != 0 {
		return nil
	}
	merges, err := s.restoreKeeps(s.suspicion.snapshot)
	if err != nil {
		return fmt.Errorf("rsm: testing Restore: %w", err)
	}
	if merges {
		s.suspicion = suspicion{}
		s.config.RestoreMerged()
	}
	return nil
}

// restoreKeeps restores the current state twice: over itself, and over an older snapshot. It
// reports whether the machine is larger after the second time.
func (s *Server[Op, Result]) restoreKeeps(older []byte) (bool, error) {
	current, err := s.encodeMachine()
	if err != nil {
		return false, err
	}
	_, largest, err := s.sizesAfter(current)
	if err != nil {
		return false, err
	}
	smallest, _, err := s.sizesAfter(older, current)
	return smallest > largest, err
}

// sizesAfter restores snapshots in their order, and returns the range of the sizes of the encoded
// state. One state may have several sizes, for example if a map is compressed in random order.
func (s *Server[Op, Result]) sizesAfter(snapshots ...[]byte) (smallest, largest int, err error) {
	var sizes []int
	for range auditRepeats / 4 {
		for _, snapshot := range snapshots { // each time, since each new map has its own order
			err := catchPanic(func() error { return s.machine.Restore(bytes.Clone(snapshot)) })
			if err != nil {
				return 0, 0, err
			}
		}
		state, err := s.encodeMachine()
		if err != nil {
			return 0, 0, err
		}
		sizes = append(sizes, len(state))
	}
	return slices.Min(sizes), slices.Max(sizes), nil
}

// encodeMachine captures the machine's state, and encodes it at once.
func (s *Server[Op, Result]) encodeMachine() ([]byte, error) {
	var state bytes.Buffer
	err := catchPanic(func() error {
		_, write, err := s.capture()()
		if err != nil {
			return err
		}
		return write(&state)
	})
	return state.Bytes(), err
}
