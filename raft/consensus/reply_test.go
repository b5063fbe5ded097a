package consensus

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestRefusalOfEarlierTerm: a leader does not take the refusal of a request of its earlier term
// for the answer to a present one with the same number.
func TestRefusalOfEarlierTerm(t *testing.T) {
	c := running(3, 3, Config{LeaseDrift: 0.1})
	c.step(0, Transfer{1})
	c.settle()
	c.step(1, Transfer{0})
	c.settle()
	n := c.hosts[0].node
	require.True(t, n.leadsIn(3))
	c.now += DefaultElectionTimeout
	c.step(0, Tick{})
	c.inflight = nil
	seq := n.lead.peer(1).link.sender.LastSeq()
	for _, old := range []Message{
		&AppendEntriesArgs{Term: 1, Seq: seq}, &InstallSnapshotArgs{Term: 1, Seq: seq},
	} {
		c.step(0, Receive{From: 1, Msg: call[Message](c.hosts[1].node, old)})
		require.False(t, n.leased(), "%T", old)
		require.False(t, n.lead.peer(1).link.active, "%T", old)
	}
}

func TestDuplicateRepliesAreNoQuorum(t *testing.T) {
	c := running(3, 3, Config{})
	n := c.hosts[0].node
	again := &AppendEntriesReply{Term: 1, Success: true, Seq: n.lead.peer(1).link.sender.LastSeq()}
	c.cut[0] = true
	for range 10 {
		c.step(0, Receive{From: 1, Msg: again})
		c.run(DefaultHeartbeat)
	}
	require.NotEqual(t, Leader, n.role)
}

// TestPreVoteOfEarlierRound: it may be from before the voter had a leader.
func TestPreVoteOfEarlierRound(t *testing.T) {
	for _, restart := range []bool{false, true} {
		c := newCluster(3, Config{})
		c.boot()
		c.timeout(0)
		late := call[*RequestVoteReply](c.hosts[1].node, c.inflight[0].msg)
		require.True(t, late.VoteGranted)
		if restart {
			c.start(0)
		}
		c.now += 2 * DefaultElectionTimeout
		c.step(0, Tick{}, Receive{From: 1, Msg: late})
		require.Equal(t, PreCandidate, c.hosts[0].node.role)
	}
}

// TestLostEntries: a voter whose disk has lost what it had acknowledged stops, and a learner gets
// it again. The leader does not spin.
func TestLostEntries(t *testing.T) {
	const voter, learner = 2, 3
	for _, id := range []int{voter, learner} {
		for keep := range 2 {
			c := running(4, 3, Config{})
			require.NoError(t, c.change(t, []int{0, 1, 2}, learner))
			h, sent := c.hosts[id], 0
			h.disk.Entries = h.disk.Entries[:keep]
			c.start(id)
			c.seen = func(from int, _ Status, out *Output) {
				sent += len(out.Messages)
				require.Less(t, sent, 60)
				if out.Err != nil {
					require.ErrorContains(t, out.Err, "entry 2 was acknowledged")
					c.hosts[from].node = nil
				}
			}
			c.step(0, Propose{[]byte("b")})
			c.run(time.Second)
			if id == voter {
				require.Nil(t, h.node)
				require.Zero(t, c.hosts[0].node.lead.peer(id).matchIndex)
			} else {
				require.Equal(t, 3, h.node.commitIndex)
			}
		}
	}
}

// TestWipedServerIsAddedAgain: what the leader remembers of a removed server does not count.
func TestWipedServerIsAddedAgain(t *testing.T) {
	c := running(3, 3, Config{})
	c.step(0, ChangeMembers{Members: Servers(2)})
	c.settle()
	c.hosts[2].disk, c.hosts[2].cfg.Members = Restored{}, Members{}
	c.start(2)
	c.seen = func(_ int, _ Status, out *Output) { require.NoError(t, out.Err) }
	c.step(0, ChangeMembers{Members: Servers(3)})
	c.run(time.Second)
	require.True(t, c.hosts[2].node.members().Equal(Servers(3)))
}

// FuzzStep rarely gets a leader far. This leader has entries of several terms, and gets replies
// that are each a little off. The spec says what it must make of them.
func TestLeaderUsesAnyReplyByTheSpec(t *testing.T) {
	r, commits := rand.New(rand.NewPCG(1, 1)), 0
	for range 200 {
		c := newCluster(3, Config{SnapshotChunk: 1, MaxBatchBytes: 2,
			TailBytes: 2 * entryOverhead})
		for _, h := range c.hosts {
			h.disk = Restored{HardState: HardState{3, nobody},
				Entries: []Entry{{Term: 1}, {Term: 1}, {Term: 3}, {Term: 3}}}
		}
		c.boot()
		c.timeout(0)
		n := c.hosts[0].node
		c.settleUntil(func() bool { return n.role == Leader })
		near := func(values ...int) int { return values[r.IntN(len(values))] - 1 + r.IntN(3) }
		for i := 0; i < 40 && n.role == Leader; i++ {
			p := n.lead.peer(1 + r.IntN(2))
			seq := near(p.link.sender.LastSeq(), p.link.matchSeq, p.link.staleSeq)
			index := near(p.matchIndex, p.nextIndex, n.log.lastIndex(), n.commitIndex)
			prev := near(p.nextIndex-1, p.matchIndex)
			var ev Event = Receive{From: p.id, Msg: &AppendEntriesReply{Term: 4, Seq: seq,
				Success: r.IntN(2) == 0, Match: index, Round: near(n.ext.lead.reads.round),
				PrevLogIndex: prev, ConflictIndex: r.IntN(6), ConflictTerm: r.IntN(5)}}
			switch r.IntN(12) {
			case 0:
				ev = Propose{[]byte("abc")}
			case 1:
				n.Step(c.now, Read{})
				ev = Read{}
			case 2:
				ev = Compact{near(n.commitIndex), []byte("ab")}
			case 3:
				ev = Receive{From: p.id, Msg: &InstallSnapshotReply{Term: 4, Seq: seq,
					LastIncludedIndex: index, Installed: r.IntN(2) == 0}}
			case 4:
				c.now += []time.Duration{DefaultCommitDelay, DefaultHeartbeat}[r.IntN(2)]
				ev = Tick{}
			}
			c.step(0, ev)
		}
		commits += min(n.commitIndex, 1)
	}
	require.Greater(t, commits, 50)
}
