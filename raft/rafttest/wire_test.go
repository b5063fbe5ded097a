package rafttest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft/internal/rules"
	"6.824/raft/rafttest/names"
)

func TestEmbeddedPointerMayBeNil(t *testing.T) {
	type Header struct{ Term int }
	_, ok := asksForVote(&labrpc.Message{Body: &struct{ *Header }{}})
	require.False(t, ok)
}

func TestOneReplyTypeMayServeBothRequests(t *testing.T) {
	reply := &struct{ Success, VoteGranted bool }{VoteGranted: true}
	require.True(t, rules.FieldOf(reply, names.Granted).True())
	require.False(t, rules.FieldOf(reply, names.Success).True())
}

// The suite asks for votes itself, so it must read other people's requests.
func TestRequestsForVotesAreRead(t *testing.T) {
	for _, body := range []any{
		&struct{ Term, CandidateId, LastLogIndex, LastLogTerm int }{Term: 7},
		&struct{ Term, Me, Last, LastTerm int }{Term: 7},
		&struct{ New_Term, Node, LastEntry, LastEntryTerm uint64 }{New_Term: 7},
	} {
		term, ok := asksForVote(&labrpc.Message{Method: "Raft.RequestVote", Body: body})
		require.True(t, ok, "%T", body)
		require.Equal(t, 7, term)
	}
	_, ok := asksForVote(&labrpc.Message{Method: "Raft.AppendEntries", Body: &struct {
		Term, LeaderId, PrevLogIndex, PrevLogTerm, LeaderCommit int
	}{}})
	require.False(t, ok)
}

func TestBallotIsNotLearnedFromALookalike(t *testing.T) {
	args := &struct{ Term, From, LastLogIndex, LastLogTerm int }{}
	b := &ballot{}
	b.learnFrom(&labrpc.Message{Method: "Raft.Elect", Body: args})
	require.Equal(t, "Raft.Elect", b.method, "nothing better is known")

	for _, method := range []string{"Raft.RequestVote", "Raft.Progress", "Raft.PreVote"} {
		b.learnFrom(&labrpc.Message{Method: method, Body: args})
		require.Equal(t, "Raft.RequestVote", b.method, "after %s", method)
	}
}

func TestOnlyAppendsAreReplayedAsALeaders(t *testing.T) {
	args := &struct{ Term int }{}
	vote := labrpc.Message{Method: "Raft.RequestVote", Body: args}
	unknown := labrpc.Message{Method: "Raft.Ping", Body: args}
	heartbeat := labrpc.Message{Method: "Raft.Heartbeat", Body: args}

	recorded := &tape{requests: []labrpc.Message{vote, unknown}}
	require.Equal(t, []labrpc.Message{unknown}, recorded.appends(), "nothing better is known")
	recorded.requests = append(recorded.requests, heartbeat)
	require.Equal(t, []labrpc.Message{heartbeat}, recorded.appends())
}
