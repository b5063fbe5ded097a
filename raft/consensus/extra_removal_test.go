package consensus

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// requireRemoved checks that a server soon knows of its removal, and then neither calls nor is
// called.
func requireRemoved(t *testing.T, c *cluster, id int) {
	t.Helper()
	c.run(3 * time.Second)
	require.True(t, c.hosts[id].node.Status().Removed)
	members, _ := c.hosts[id].node.KnownMembers()
	require.False(t, members.has(id))
	c.seen = func(from int, _ Status, out *Output) {
		for _, m := range out.Messages {
			require.NotContains(t, []int{from, m.To}, id)
		}
	}
	c.run(2 * time.Second)
	c.results()
}

func TestLeaderTellsRemovedServer(t *testing.T) {
	c := running(4, 3, Config{})
	c.step(0, ChangeMembers{Members: Servers(2)})
	c.settle()
	require.True(t, c.hosts[2].node.Status().Removed)
	require.False(t, c.hosts[3].node.Status().Removed, "it waits to be added")
	requireRemoved(t, c, 2)
	c.start(2)
	requireRemoved(t, c, 2)
}

// The entry that has added a learner is lost, and the cluster still has its first members.
func TestLearnerOfLostChangeLearnsOfRemoval(t *testing.T) {
	c := running(4, 3, Config{})
	c.step(0, Propose{Data: []byte("x")})
	c.settle()
	c.cut[1], c.cut[2] = true, true
	c.step(0, ChangeMembers{Members: Members{Voters: []int{0, 1, 2}, Learners: []int{3}}})
	c.settle()
	require.True(t, c.hosts[3].node.members().has(3))

	clear(c.cut)
	c.cut[0] = true
	c.run(3 * time.Second) // the new leader gets no command
	requireRemoved(t, c, 3)
}

// The addition is committed, but the learner reaches only a voter that has missed it.
func TestLaggingVoterDoesNotTellNewLearner(t *testing.T) {
	c := running(4, 3, Config{})
	c.cut[2] = true
	require.NoError(t, c.change(t, []int{0, 1, 2}, 3))
	c.cut = map[int]bool{0: true, 1: true}
	answers := 0
	c.seen = func(_ int, _ Status, out *Output) {
		for _, r := range out.Replies {
			require.Nil(t, r.Msg.(*RequestVoteReply).Removal)
			answers++
		}
	}
	c.run(3 * time.Second)
	require.Positive(t, answers)
}

// TestAbsentServerLearnsOfRemoval: voter 2 and learner 3 are away while they are removed.
func TestAbsentServerLearnsOfRemoval(t *testing.T) {
	for name, meanwhile := range map[string]func(*cluster){
		"nothing":        func(*cluster) {},
		"another leader": func(c *cluster) { c.step(0, Transfer{1}) },
		"all restart": func(c *cluster) {
			for id := range c.hosts {
				c.start(id)
			}
		},
		"compaction": func(c *cluster) {
			for id := range 2 {
				c.step(id, Compact{c.hosts[id].node.commitIndex, []byte("state")})
			}
		},
		"all replaced": func(c *cluster) {
			c.step(0, ChangeMembers{Members: Members{Voters: []int{4}}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := running(5, 3, Config{})
			require.NoError(t, c.change(t, []int{0, 1, 2}, 3))
			c.cut[2], c.cut[3] = true, true
			require.NoError(t, c.change(t, []int{0, 1}))
			meanwhile(c)
			c.run(time.Second)
			clear(c.cut)
			requireRemoved(t, c, 2)
			requireRemoved(t, c, 3)

			for id := range c.hosts {
				c.step(id, ChangeMembers{Members: Servers(5)})
			}
			c.run(time.Second)
			for _, h := range c.hosts {
				require.False(t, h.node.Status().Removed, "it was added again")
			}
		})
	}
}

func TestRemovedServerWithLaterTerm(t *testing.T) {
	c := running(3, 3, Config{})
	c.cut[2], c.hosts[2].disk.Term = true, 9
	c.start(2)
	c.step(0, ChangeMembers{Members: Servers(2)})
	c.settle()
	clear(c.cut)
	c.run(5 * time.Second)
	requireRemoved(t, c, 2)
	require.True(t, c.hosts[0].node.leadsIn(1))
}

// TestOutdatedNewsOfRemoval: a server that was added again does not believe one that has missed
// it.
func TestOutdatedNewsOfRemoval(t *testing.T) {
	c := running(4, 4, Config{})
	require.NoError(t, c.change(t, []int{0, 1, 2}))
	c.cut[1] = true
	require.NoError(t, c.change(t, []int{0, 1, 3}))
	c.cut = map[int]bool{0: true, 2: true}
	c.run(3 * time.Second)
	require.Equal(t, Leader, c.hosts[3].node.role)
}

// No server sends such a notice, but a message never causes a panic.
func TestNoticeOfRemovalWithAnImpossibleIndex(t *testing.T) {
	for _, index := range []int{math.MinInt, -1, 0, math.MaxInt} {
		c := running(3, 3, Config{})
		c.timeout(1)
		c.step(1, Receive{From: 2, Msg: &RequestVoteReply{Term: 1, PreVote: true,
			Removal: &Removal{Index: index, Term: 1}}})
		require.Equal(t, 1, c.hosts[1].node.commitIndex)
	}
}

// A leader does not call a removed server forever, but gives it its full time to come back.
func TestSilentRemovedServerIsDropped(t *testing.T) {
	for _, late := range []time.Duration{0, 1} {
		c := running(3, 3, Config{})
		c.cut[2] = true
		c.step(0, ChangeMembers{Members: Servers(2)})
		c.settle()
		n := c.hosts[0].node
		limit := n.lead.peer(2).link.leaving.since + silentTimeouts*DefaultElectionTimeout
		c.run(limit - c.now - DefaultHeartbeat)
		c.now = limit + late
		c.step(0, Tick{})
		require.Equal(t, late > 0, n.lead.peer(2) == nil)
	}
}

// A restart must not turn a removed server into one that waits to be added.
func TestRestartedServerKnowsWhetherItWasAMember(t *testing.T) {
	without := Configuration{Members: Servers(1)}
	for _, compacted := range []int{0, 1} {
		r := Restored{HardState: HardState{1, nobody}}
		if compacted > 0 {
			r.SnapshotIndex, r.SnapshotTerm, r.Members = 1, 1, without.encode()
		}
		n, err := New(Config{ID: 1, Rand: rand.New(rand.NewPCG(1, 1))}, r)
		require.NoError(t, err)
		require.Equal(t, compacted > 0, n.Status().Removed)
	}
}

func TestTransferOutlivesTheProgressOfItsTarget(t *testing.T) {
	c := running(3, 3, Config{})
	c.step(0, ChangeMembers{Members: Servers(2)})
	c.run(time.Second)
	n := c.hosts[0].node
	n.ext.transfer = transfer{to: 2, due: c.now + DefaultElectionTimeout}
	c.run(time.Second)
	require.True(t, n.leadsIn(1) && n.ext.transfer.to == nobody)
}

func TestNoticeOfAnImpossibleIndexCommitsNothing(t *testing.T) {
	c := running(3, 3, Config{})
	c.step(1, Compact{1, nil})
	c.cut[1] = true
	c.timeout(1)
	c.step(1, Receive{From: 0, Msg: &RequestVoteReply{PreVote: true,
		Removal: &Removal{Index: math.MinInt, Term: 1}}})
	require.Equal(t, 1, c.hosts[1].node.commitIndex)
}
