package evidence

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"6.824/labrpc/labtest/trace"
	"6.824/raft/rafttest/names"
)

func TestRequestsAreClassifiedFromTheirJSON(t *testing.T) {
	for _, test := range []struct {
		method, args string
		want         names.RPC
	}{
		{"RaftNode.RequestVote", `{"Term":1,"PreVote":false}`, names.VoteRPC},
		{"Raft.RequestVote", `{"Term":1,"PreVote":true}`, names.PreVoteRPC},
		{"Raft.RequestVote", `{"Term":1,"Trial":true}`, names.VoteOrPreVoteRPC},
		{"Raft.Replicate", `{"Term":1,"PrevLogTerm":0,"Entries":null}`, names.AppendRPC},
		{"Raft.InstallSnapshot", `{"Term":1,"Data":"0x01"}`, names.SnapshotRPC},
		{"Raft.InstallSnapshot", `{"Term":1,"Data":null}`, names.SnapshotRPC},
		{"Raft.NeedSnapshot", `{"Term":1,"Reason":"behind"}`, names.UnknownRPC},
		{"Raft.VoteStats", `{"Term":1}`, names.UnknownRPC},
		{"Raft.Progress", `{"Term":1}`, names.UnknownRPC},
	} {
		assert.Equal(t, test.want, classify(test.method, decodeObject([]byte(test.args))), test)
	}
}

func TestElectionAfterTimeoutNowIsNoEvidence(t *testing.T) {
	for method, want := range map[string][]string{
		"Raft.Heartbeat":  {"stood-despite-heartbeats"},
		"Raft.TimeoutNow": nil,
	} {
		s := newScript("raft", "raft/0", "raft/1", "raft/2")
		s.fields("raft/0", `{"Raft.currentTerm":1}`)
		s.call("raft/1", "raft/0", "Raft.AppendEntries", `{"Term":1}`, "")
		s.call("raft/1", "raft/0", method, `{"Term":1}`, "")
		s.call("raft/0", "raft/2", "Raft.RequestVote", `{"Term":2}`, "")
		assert.Equal(t, want, s.facts(), method)
	}
}

func TestCandidateThatSendsPreVotesHasNotGivenUp(t *testing.T) {
	for method, want := range map[string][]string{
		"Raft.RequestVote": {"stood-only-once"},
		"Raft.PreVote":     nil,
	} {
		s := newScript("raft", "raft/0", "raft/1", "raft/2")
		s.fields("raft/0", `{"Raft.currentTerm":1}`)
		s.call("raft/0", "raft/1", "Raft.RequestVote", `{"Term":1}`, "")
		s.call("raft/0", "raft/2", method, `{"Term":1}`, "")
		s.Events = append(s.Events, trace.Event{At: time.Minute})
		assert.Equal(t, want, s.facts(), method)
	}
}
