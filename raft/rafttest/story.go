package rafttest

import (
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft"
	"6.824/raft/internal/invariant"
	"6.824/raft/internal/property"
)

// newNarrator returns a function that describes, for a run's timeline, the changes of a server's
// role, term, vote, log, commit index and snapshot.
func newNarrator() func(sim.Event) contract.Message {
	last := map[string]raft.Transition{}
	return func(e sim.Event) contract.Message {
		switch now := e.State.(type) {
		case raft.Transition:
			was, known := last[e.Node]
			last[e.Node] = now
			if !known {
				was = raft.Transition{Status: raft.Status{VotedFor: -1, Leader: -1}}
			}
			if isInferred(e, now) {
				return describeInferred(was, now)
			}
			return describeReported(was, now)
		case invariant.Applied:
			if now.Snapshot {
				return contract.Say("restores a snapshot up to index %d", now.Index)
			}
			return contract.Say("applies %s at index %d", property.ShortCommand(now.Command),
				now.Index)
		}
		return contract.Message{}
	}
}

// TellLeaders describes only changes of leadership. Services on this Raft use it, since more would
// drown their own stories.
func TellLeaders() func(sim.Event) string { return labtest.InEnglish(SayLeaders()) }

// SayLeaders is [TellLeaders] for [labtest.Suite.Narrate].
func SayLeaders() func(sim.Event) contract.Message {
	last := map[string]raft.Status{}
	return func(e sim.Event) contract.Message {
		now, ok := e.State.(raft.Transition)
		if !ok {
			return contract.Message{}
		}
		was := last[e.Node]
		wasLeader := was.Role == raft.Leader
		inferred := isInferred(e, now)
		if wasLeader && inferred && now.Role == raft.Candidate && now.Term == was.Term {
			return contract.Message{} // a request for a vote may leave after the election
		}
		last[e.Node] = now.Status

		isLeader := now.Role == raft.Leader
		switch {
		case isLeader == wasLeader:
			return contract.Message{}
		case isLeader && inferred:
			return contract.Say("acts as leader of term %d", now.Term)
		case isLeader:
			return contract.Say("leads term %d", now.Term)
		case inferred:
			return contract.Say("no longer acts as leader, in term %d", now.Term)
		}
		return contract.Say("no longer leads, in term %d", now.Term)
	}
}

// isInferred reports whether a transition was inferred from one message: see adapt.Watch.
func isInferred(e sim.Event, t raft.Transition) bool { return e.Text == trace.Guessed+t.Event }

// describeReported describes a transition that the server itself has reported.
func describeReported(was, now raft.Transition) contract.Message {
	var role, log, commit, snapshot contract.Message
	switch {
	case now.Role != was.Role && now.Role == raft.Leader:
		role = contract.Say("leads term %d", now.Term)
	case now.Role != was.Role && now.Role != raft.Follower:
		role = contract.Say("is a %v in term %d", contract.Term(now.Role.String()), now.Term)
	case now.Role != was.Role:
		role = contract.Say("is a follower again, in term %d", now.Term)
	case now.Term != was.Term:
		role = contract.Say("is in term %d", now.Term)
	}
	if now.Log != nil && (now.LastIndex != was.LastIndex || now.LastTerm != was.LastTerm) {
		log = contract.Say("has a log up to index %d (term %d)", now.LastIndex, now.LastTerm)
	}
	if now.CommitIndex != was.CommitIndex {
		commit = contract.Say("commits up to index %d", now.CommitIndex)
	}
	if now.SnapshotIndex != was.SnapshotIndex {
		snapshot = contract.Say("has a snapshot up to index %d", now.SnapshotIndex)
	}
	return contract.Join(", ", role, describeVote(was, now), log, commit, snapshot)
}

// describeInferred describes a transition that was inferred from a message. It says only what the
// message shows, since a server with a bug need not be in the state that follows from Figure 2.
func describeInferred(was, now raft.Transition) contract.Message {
	var role, log, commit contract.Message
	if now.Role != was.Role || now.Term != was.Term {
		switch now.Role {
		case raft.Leader:
			role = contract.Say("acts as leader of term %d", now.Term)
		case raft.Candidate:
			role = contract.Say("asks for votes in term %d", now.Term)
		default:
			role = contract.Say("answers in term %d", now.Term)
		}
	}
	if now.Log != nil {
		if now.Role == raft.Leader {
			log = contract.Say("sends entries up to index %d (term %d)", now.LastIndex,
				now.LastTerm)
		} else {
			log = contract.Say("accepts entries up to index %d (term %d)", now.LastIndex,
				now.LastTerm)
		}
	}
	if now.CommitIndex != was.CommitIndex {
		if now.Role == raft.Leader {
			commit = contract.Say("says that index %d is committed", now.CommitIndex)
		} else {
			commit = contract.Say("is told that index %d is committed", now.CommitIndex)
		}
	}
	return contract.Join(", ", role, describeVote(was, now), log, commit)
}

// describeVote describes a follower's new vote. It returns the zero message if there is none.
func describeVote(was, now raft.Transition) contract.Message {
	isNew := now.VotedFor != was.VotedFor || now.Term != was.Term
	if !isNew || now.VotedFor < 0 || now.Role != raft.Follower {
		return contract.Message{}
	}
	return contract.Say("votes for raft/%d", now.VotedFor)
}
