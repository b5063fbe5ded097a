package rafttest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft"
)

func TestStoryTellsNoGuessAsAFact(t *testing.T) {
	told := func(tell func(sim.Event) contract.Message, role raft.Role, text string) string {
		return tell(sim.Event{Node: "raft/0", Text: text, State: raft.Transition{
			Event: "AppendEntries", Log: []raft.EntryID{{Term: 4}},
			Status: raft.Status{Role: role, Term: 4, VotedFor: -1, LastIndex: 2, LastTerm: 4,
				CommitIndex: 1}}}).String()
	}
	const guess = trace.Guessed + "AppendEntries"
	require.Equal(t, "leads term 4, has a log up to index 2 (term 4), commits up to index 1",
		told(newNarrator(), raft.Leader, ""))
	require.Equal(t, "acts as leader of term 4, sends entries up to index 2 (term 4), "+
		"says that index 1 is committed", told(newNarrator(), raft.Leader, guess))
	require.Equal(t, "answers in term 4, accepts entries up to index 2 (term 4), "+
		"is told that index 1 is committed", told(newNarrator(), raft.Follower, guess))
	require.Equal(t, "acts as leader of term 4", told(SayLeaders(), raft.Leader, guess))
}

func TestOperationsReadAsCalls(t *testing.T) {
	require.Equal(t, `Get("w")`, Op{ID: 26, Key: firstExtra + 2}.DescribeCall())

	c := &Cluster{cluster: &cluster{}}
	c.Servers = []string{"raft/0", "raft/1"}
	for want, op := range map[string]sim.Operation{
		`Start(Put("x", 3))`:         {Op: "start", Arg: []byte(`{"Put":true,"Value":3}`)},
		`TransferLeadership(raft/1)`: {Op: "transfer", Arg: []byte("1")},
		`TransferLeadership(7)`:      {Op: "transfer", Arg: []byte("7")},
	} {
		require.Equal(t, want, c.describeOperation(op))
	}
}

func TestACommandThatNamesAServerDoesNotBlameIt(t *testing.T) {
	c := &Cluster{cluster: &cluster{}}
	c.Servers = []string{"raft/0", "raft/1"}
	require.Equal(t, "raft/1", c.serverIn(contract.Say("%s%s", "ask raft/0",
		contract.Say("%s has applied %v", "raft/1", 7))))
}
