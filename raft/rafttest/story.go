package rafttest

import (
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft"
	"6.824/raft/rafttest/invariant"
)

// storyteller describes changes of a server's role, term, vote, log, commit index and snapshot.
func storyteller() func(sim.Event) contract.Message {
	last := map[string]raft.Transition{}
	return func(e sim.Event) contract.Message {
		switch now := e.State.(type) {
		case raft.Transition:
			was, known := last[e.Node]
			last[e.Node] = now
			if !known {
				was = raft.Transition{Status: raft.Status{VotedFor: -1, Leader: -1}}
			}
			if guessed(e, now) {
				return tellMessage(was, now)
			}
			return tell(was, now)
		case invariant.Applied:
			if now.Snapshot {
				return contract.Say("restores a snapshot up to %d", now.Index)
			}
			return contract.Say("applies %v at %d", now.Command, now.Index)
		}
		return contract.Message{}
	}
}

// TellLeaders describes only changes of leadership. Services on this Raft use it, since more would
// drown their own stories.
func TellLeaders() func(sim.Event) string { return labtest.InEnglish(SayLeaders()) }

// SayLeaders is [TellLeaders] for [labtest.Suite.Narrate].
func SayLeaders() func(sim.Event) contract.Message {
	leads := map[string]bool{}
	terms := map[string]int{}
	return func(e sim.Event) contract.Message {
		now, ok := e.State.(raft.Transition)
		if !ok {
			return contract.Message{}
		}
		was := leads[e.Node]
		if was && guessed(e, now) && now.Role == raft.Candidate && now.Term == terms[e.Node] {
			return contract.Message{} // a request for a vote may leave after the election
		}
		terms[e.Node] = now.Term
		leads[e.Node] = now.Role == raft.Leader
		switch {
		case leads[e.Node] && !was && guessed(e, now):
			return contract.Say("acts as leader of term %d", now.Term)
		case was && !leads[e.Node] && guessed(e, now):
			return contract.Say("no longer acts as leader, in term %d", now.Term)
		case leads[e.Node] && !was:
			return contract.Say("leads term %d", now.Term)
		case was && !leads[e.Node]:
			return contract.Say("no longer leads, in term %d", now.Term)
		}
		return contract.Message{}
	}
}

func tell(was, now raft.Transition) contract.Message {
	var news []contract.Message
	say := func(format string, args ...any) { news = append(news, contract.Say(format, args...)) }
	switch {
	case now.Role != was.Role && now.Role == raft.Leader:
		say("leads term %d", now.Term)
	case now.Role != was.Role && now.Role != raft.Follower:
		say("is a %v in term %d", contract.Term(now.Role.String()), now.Term)
	case now.Role != was.Role:
		say("is a follower again, in term %d", now.Term)
	case now.Term != was.Term:
		say("is in term %d", now.Term)
	}
	if now.VotedFor >= 0 && (now.VotedFor != was.VotedFor || now.Term != was.Term) &&
		now.Role == raft.Follower {
		say("votes for raft/%d", now.VotedFor)
	}
	if now.Log != nil && (now.LastIndex != was.LastIndex || now.LastTerm != was.LastTerm) {
		say("has a log up to %d, of term %d", now.LastIndex, now.LastTerm)
	}
	if now.CommitIndex != was.CommitIndex {
		say("commits up to %d", now.CommitIndex)
	}
	if now.SnapshotIndex != was.SnapshotIndex {
		say("has a snapshot up to %d", now.SnapshotIndex)
	}
	return contract.Join(", ", news...)
}

// guessed reports whether a transition was concluded from one message: see adapt.Watch.
func guessed(e sim.Event, t raft.Transition) bool { return e.Text == trace.Guessed+t.Event }

// tellMessage describes a transition that is guessed. It says only what the message shows, since a
// server with a bug need not be in the state that follows from Figure 2.
func tellMessage(was, now raft.Transition) contract.Message {
	var news []contract.Message
	say := func(format string, args ...any) { news = append(news, contract.Say(format, args...)) }
	leads := now.Role == raft.Leader
	switch {
	case now.Role == was.Role && now.Term == was.Term:
	case leads:
		say("acts as leader of term %d", now.Term)
	case now.Role == raft.Candidate:
		say("asks for votes in term %d", now.Term)
	default:
		say("answers in term %d", now.Term)
	}
	if now.VotedFor >= 0 && (now.VotedFor != was.VotedFor || now.Term != was.Term) &&
		now.Role == raft.Follower {
		say("votes for raft/%d", now.VotedFor)
	}
	switch {
	case now.Log == nil:
	case leads:
		say("sends entries up to %d, of term %d", now.LastIndex, now.LastTerm)
	default:
		say("accepts entries up to %d, of term %d", now.LastIndex, now.LastTerm)
	}
	switch {
	case now.CommitIndex == was.CommitIndex:
	case leads:
		say("says that index %d is committed", now.CommitIndex)
	default:
		say("is told that index %d is committed", now.CommitIndex)
	}
	return contract.Join(", ", news...)
}
