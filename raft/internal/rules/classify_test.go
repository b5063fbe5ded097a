package rules

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"6.824/raft/rafttest/names"
)

func TestClassifyIsCertainAndGuessIsNot(t *testing.T) {
	termOnly := &struct{ Term, From int }{}
	figure2Vote := &struct{ Term, CandidateID, LastLogIndex, LastLogTerm int }{}
	withPhase := &struct{ Term, Phase int }{}
	withOddFlag := &struct {
		Term  int
		Trial bool
	}{}
	for _, test := range []struct {
		method          string
		body            any
		certain, likely names.RPC
	}{
		{"Raft.RequestVote", &voteArgs{}, names.VoteRPC, names.VoteRPC},
		{"RaftNode.HandleRequestVote", termOnly, names.VoteRPC, names.VoteRPC},
		{"Raft.RequestVote", &voteArgs{PreVote: true}, names.PreVoteRPC, names.PreVoteRPC},
		{"Raft.RequestPreVote", figure2Vote, names.PreVoteRPC, names.PreVoteRPC},
		{"Raft.RequestVote", withPhase, names.VoteOrPreVoteRPC, names.VoteRPC},
		{"Raft.RequestVote", withOddFlag, names.VoteOrPreVoteRPC, names.VoteRPC},
		{"Raft.AppendEntries", figure2Vote, names.AppendRPC, names.AppendRPC},
		{"Raft.Replicate", &appendArgs{}, names.AppendRPC, names.AppendRPC},
		{"Raft.Heartbeat", termOnly, names.HeartbeatRPC, names.AppendRPC},
		{"Raft.InstallSnapshot", &snapshotArgs{}, names.SnapshotRPC, names.SnapshotRPC},

		{"Raft.Progress", termOnly, names.UnknownRPC, names.UnknownRPC},
		{"Raft.TimeoutNow", termOnly, names.UnknownRPC, names.UnknownRPC},
		{"Raft.HeartbeatAck", termOnly, names.UnknownRPC, names.UnknownRPC},
		{"Raft.AppendAck", termOnly, names.UnknownRPC, names.UnknownRPC},
		{"Raft.NeedSnapshot", termOnly, names.UnknownRPC, names.SnapshotRPC},
		{"Raft.VoteStats", termOnly, names.UnknownRPC, names.VoteRPC},
		{"Raft.Elect", figure2Vote, names.UnknownRPC, names.VoteRPC},
		{"Raft.RequestVote", nil, names.UnknownRPC, names.VoteRPC},
		{"Node.RequestVote", &voteArgs{PreVote: true}, names.UnknownRPC, names.PreVoteRPC},
		{"Voter.AppendEntries", &appendArgs{}, names.UnknownRPC, names.AppendRPC},
	} {
		assert.Equal(t, test.certain, Classify(test.method, test.body), "Classify: %+v", test)
		assert.Equal(t, test.likely, Guess(test.method, test.body), "Guess: %+v", test)
	}
}
