package consensus

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// These tests take a node to states that random tests rarely reach, and the spec judges each step.

func TestEachSmallAppendFollowsTheSpec(t *testing.T) {
	lists := [][]Entry{nil}
	for first := range 5 {
		lists = append(lists, []Entry{{Term: first}})
		for second := range 5 {
			lists = append(lists, []Entry{{Term: first}, {Term: second}})
		}
	}
	cfg := Config{ID: 1, Members: Servers(3), Rand: rand.New(rand.NewPCG(1, 1))}
	for commit := 1; commit <= 4; commit++ {
		for prev := range 6 {
			for prevTerm := range 4 {
				for _, entries := range lists {
					n, err := New(cfg, Restored{HardState: HardState{3, nobody}, SnapshotIndex: 1,
						SnapshotTerm: 1, Entries: []Entry{{Term: 2}, {Term: 2}, {Term: 3}}})
					require.NoError(t, err)
					n.commitTo(commit)
					require.NoError(t, checkedStep(n, 1, Receive{Msg: &AppendEntriesArgs{Term: 3,
						PrevLogIndex: prev, PrevLogTerm: prevTerm, Entries: EntriesOf(entries...),
						LeaderCommit: 3, Acked: len(entries) == 1}}))
				}
			}
		}
	}
}

func TestEachRoleFollowsTheSpec(t *testing.T) {
	var messages []Message
	for term := range 3 {
		messages = append(messages, &TimeoutNowReply{Term: term},
			&TimeoutNowArgs{Term: term, LeaderID: 1}, &AppendEntriesReply{Term: term, Seq: 1},
			&InstallSnapshotReply{Term: term, Seq: 1}, &AppendEntriesArgs{Term: term},
			&RequestVoteArgs{Term: term, Transfer: true}, &RequestVoteArgs{Term: term},
			&InstallSnapshotArgs{Term: term, LastIncludedIndex: maxIndex + term - 1,
				LastIncludedTerm: 1, Done: true})
	}
	events := []Event{StepDown{}, Read{}, Propose{}, Transfer{1}, CancelChange{}, Written{1, 0},
		ChangeMembers{Members: Servers(2)}, ChangeMembers{}}
	for _, m := range messages {
		for _, from := range []int{-1, 0, 1, maxServer, maxServer + 1} {
			events = append(events, Receive{From: from, Msg: m})
		}
	}
	for role := Follower; role <= Leader; role++ {
		for _, ev := range events {
			c := newCluster(3, Config{})
			c.boot()
			if role != Follower {
				c.timeout(0)
			}
			c.settleUntil(func() bool { return c.hosts[0].node.role == role })
			n := c.hosts[0].node
			require.NoError(t, checkedStep(n, c.now, ev))
			require.NoError(t, checkedStep(n, n.Deadline(), Tick{}))
		}
	}
}

func TestCandidateThatMayNotGoOnBecomesAFollower(t *testing.T) {
	for _, spoil := range []func(*Node){
		func(n *Node) { n.currentTerm = math.MaxInt },
		func(n *Node) { n.ext.members.configs[0].Members = Members{[]int{1}, []int{0}} },
	} {
		c := newCluster(3, Config{})
		c.boot()
		c.timeout(0)
		n := c.hosts[0].node
		spoil(n)
		n.voters = n.members().sets()
		c.now = n.electionDue
		c.step(0, Tick{})
		require.Equal(t, Follower, n.role)
	}
}
