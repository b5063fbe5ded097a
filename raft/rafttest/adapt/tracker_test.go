package adapt

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

type (
	anyArgs struct {
		Term    int
		PreVote bool
	}
	yesReply struct {
		Term int
		OK   bool
	}
)

// RaftNode says yes to every request, in term 3.
type RaftNode struct{}

func (*RaftNode) RequestVote(_ *anyArgs, r *yesReply)    { *r = yesReply{3, true} }
func (*RaftNode) RequestPreVote(_ *anyArgs, r *yesReply) { *r = yesReply{3, true} }
func (*RaftNode) VoteStats(_ *anyArgs, r *yesReply)      { *r = yesReply{3, true} }
func (*RaftNode) Heartbeat(_ *anyArgs, r *yesReply)      { *r = yesReply{3, true} }
func (*RaftNode) TimeoutNow(_ *anyArgs, r *yesReply)     { *r = yesReply{3, true} }

func TestOnlyClassifiedCallsShowARole(t *testing.T) {
	unchanged := raft.Status{VotedFor: -1, Leader: -1}
	for _, test := range []struct {
		method           string
		preVote          bool
		caller, receiver raft.Status
	}{
		{
			method:   "RequestVote",
			caller:   raft.Status{Role: raft.Candidate, Term: 3, VotedFor: 0, Leader: -1},
			receiver: raft.Status{Role: raft.Follower, Term: 3, VotedFor: 0, Leader: -1},
		},
		{
			method:   "Heartbeat",
			caller:   raft.Status{Role: raft.Leader, Term: 3, VotedFor: 0, Leader: 0},
			receiver: raft.Status{Role: raft.Follower, Term: 3, VotedFor: -1, Leader: 0},
		},
		{method: "RequestVote", preVote: true, caller: unchanged, receiver: unchanged},
		{method: "RequestPreVote", caller: unchanged, receiver: unchanged},
		{method: "VoteStats", caller: unchanged, receiver: unchanged},
		{method: "TimeoutNow", caller: unchanged, receiver: unchanged},
	} {
		o := sim.Run(t, sim.Config{Limit: time.Minute, Patience: time.Minute}, func(w *sim.World) {
			tracker := newStateTracker(w)
			w.OnMessage(tracker.onMessage)
			for _, name := range []string{"raft/0", "raft/1"} {
				w.AddMachine(name, func(p *sim.Process) func() {
					p.Serve(&RaftNode{})
					return nil
				}).Start()
			}
			end := w.Machine("raft/0").Process().Dial("raft/1")
			go end.Call("RaftNode."+test.method, &anyArgs{3, test.preVote}, &yesReply{})
			w.Sleep(time.Second)

			assert.Equal(t, test.caller, tracker.stateOf("raft/0").Status, test.method)
			assert.Equal(t, test.receiver, tracker.stateOf("raft/1").Status, test.method)
		})
		require.Nil(t, o.Violation)
	}
}
