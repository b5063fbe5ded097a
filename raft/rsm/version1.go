package rsm

import (
	"slices"

	"6.824/labgob"
)

// In version 1 of the envelope, a session's ID is the index of the entry that opened it, and
// sessions have an order but no time of last use.
//
// Replicas start from snapshots at different indexes, so their logical clocks (Sessions.now)
// differ while they apply entries of version 1. In later versions the clocks must agree, since the
// clock determines the next session's ID. So each replica renumbers its sessions at the first
// command of a later version, and takes no snapshot before that command.

// headerV1 is the header that data of version 1 would have had.
var headerV1 = header{envelope: 1, machine: 0}

// commandV1 is a log entry. It is not a raft.Raw: raft has encoded it.
type commandV1 struct {
	Session int64
	Seq     int64
	Op      []byte
}

func init() { labgob.RegisterName("rsm.command", commandV1{}) }

type snapshotV1[Result any] struct {
	Sessions []sessionV1[Result] // least recently used first
	Machine  []byte
}

type sessionV1[Result any] struct {
	ID   int64
	Seq  int64
	Last Result
}

// openV1 opens the session of the entry at index.
func (ss *Sessions[Result]) openV1(index, limit int) {
	ss.add(Session[Result]{ID: int64(index), Used: ss.now() + 1})
	ss.Trim(limit)
}

// renumber gives sessions consecutive times of last use that follow all of their IDs.
func renumber[Result any](all []Session[Result]) []Session[Result] {
	var last int64
	for _, s := range all {
		last = max(last, s.ID)
	}
	for i := range all {
		all[i].Used = last + int64(i)
	}
	return all
}

// upgradeSessions is called before each command, with its header. It renumbers the sessions if
// this is the first command after those of version 1.
func (s *Server[Op, Result]) upgradeSessions(h header) {
	if s.inV1 && h != headerV1 {
		all := renumber(slices.Collect(s.sessions.Since(0)))
		s.sessions = NewSessions[Result](Unlimited)
		for _, session := range all {
			s.sessions.add(session)
		}
	}
	s.inV1 = h == headerV1
}
