package consensus

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestChangeOutlivesLeader: a leader that has to step down in the middle of a change does not
// report that the change is done.
func TestChangeOutlivesLeader(t *testing.T) {
	c := newCluster(4, Config{})
	for id, h := range c.hosts {
		if h.cfg.Members = Servers(3); id == 3 {
			h.cfg.Members = Members{}
		}
	}
	c.boot()
	c.timeout(0)
	c.settle()
	c.step(0, Propose{[]byte("a")})
	c.settle()
	// Server 0 removes itself, but restarts before anybody hears of it, and leads again.
	c.step(0, ChangeMembers{ID: 1, Members: Members{Voters: []int{1, 2}}})
	c.settleUntil(func() bool { return !c.hosts[0].node.members().has(0) })
	c.inflight = nil
	c.start(0)
	c.now += DefaultElectionTimeout
	c.timeout(0)
	c.settleUntil(func() bool { return c.hosts[0].node.role == Leader })

	var done []MembersChanged
	c.seen = func(_ int, _ Status, out *Output) { done = append(done, out.MembersChanged...) }
	c.cut[3] = true // it does not catch up
	c.step(0, ChangeMembers{ID: 2, Members: Members{Voters: []int{0, 1, 3}}})
	c.settle()
	require.Equal(t, []MembersChanged{{2, ErrNotLeader}}, done)
}

// TestChangeDuringTransfer: a change waits for the end of a transfer. If it appended an entry, the
// target would lack it and lose its election.
func TestChangeDuringTransfer(t *testing.T) {
	c := newCluster(5, Config{})
	c.boot()
	c.timeout(0)
	c.settle()
	c.step(0, ChangeMembers{ID: 1, Members: Servers(4)}) // first appends a no-op
	c.step(0, Transfer{1})
	c.settle()
	require.Equal(t, Leader, c.hosts[1].node.Status().Role)
}

// results collects the results of changes from now on.
func (c *cluster) results() *[]MembersChanged {
	var done []MembersChanged
	c.seen = func(_ int, _ Status, out *Output) { done = append(done, out.MembersChanged...) }
	return &done
}

// change asks server 0 for a change, and returns the result ten seconds later.
func (c *cluster) change(t *testing.T, voters []int, learners ...int) error {
	done := c.results()
	c.step(0, ChangeMembers{Members: Members{voters, learners}})
	c.run(10 * time.Second)
	require.Len(t, *done, 1)
	return (*done)[0].Err
}

// TestChangeNeedsAnswers: a server that has failed just before a change does not count for it.
func TestChangeNeedsAnswers(t *testing.T) {
	for name, tc := range map[string]struct {
		dead   int
		voters []int
		want   error
	}{
		"promote the dead":     {3, []int{0, 1, 2, 3}, ErrBehind},
		"remove the living":    {2, []int{0, 2}, ErrNoQuorum},
		"remove the leader":    {2, []int{1, 2}, ErrNoQuorum},
		"leave only the dead":  {2, []int{2}, ErrNoQuorum},
		"replace the living":   {2, []int{2, 4}, ErrNoQuorum},
		"remove the dead":      {2, []int{0, 1}, nil},
		"add despite the dead": {2, []int{0, 1, 2, 4}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			c := running(5, 3, Config{})
			require.NoError(t, c.change(t, []int{0, 1, 2}, 3))
			n := c.hosts[0].node
			before := n.members().Members
			c.hosts[tc.dead].node = nil
			require.Equal(t, tc.want, c.change(t, tc.voters))
			require.Equal(t, tc.want != nil, n.members().Equal(before))
			require.Equal(t, Leader, n.role)
		})
	}
}

// slowChange begins to add server 3, which takes eight seconds to catch up.
func slowChange() (*cluster, *[]MembersChanged) {
	c := running(4, 3, Config{SnapshotRate: 8 << 10, SnapshotChunk: 1 << 10})
	c.step(0, Compact{1, make([]byte, 64<<10)})
	done := c.results()
	c.step(0, ChangeMembers{ID: 1, Members: Servers(4)})
	c.run(time.Second)
	return c, done
}

func TestCancelChange(t *testing.T) {
	c, done := slowChange()
	c.step(0, CancelChange{ID: 7})
	c.settle()
	require.Empty(t, *done, "that was another change")
	c.step(0, CancelChange{ID: 1})
	c.run(20 * time.Second)
	require.Equal(t, []MembersChanged{{1, ErrCanceled}}, *done)
	require.True(t, c.hosts[0].node.members().Equal(Servers(3)))
	require.Nil(t, c.hosts[0].node.lead.peer(3))
}

// TestRetriedChangeContinues: a caller with a short timeout succeeds by trying again.
func TestRetriedChangeContinues(t *testing.T) {
	c, _ := slowChange()
	for range 10 {
		c.step(0, CancelChange{ID: 1}, ChangeMembers{ID: 1, Members: Servers(4)})
		c.run(time.Second)
	}
	require.True(t, c.hosts[0].node.members().Equal(Servers(4)))
}

func TestCancelInJointConsensus(t *testing.T) {
	c := running(5, 3, Config{})
	done := c.results()
	c.step(0, ChangeMembers{ID: 1, Members: Servers(5)})
	c.settleUntil(func() bool { return c.hosts[0].node.members().Old != nil })
	c.step(0, CancelChange{ID: 1})
	c.settle()
	require.Equal(t, []MembersChanged{{ID: 1}}, *done)
}

// A server uses the latest configuration in its log, so it goes back to the previous one if a new
// leader overwrites that entry (dissertation §4.1).
func TestOverwrittenConfigurationEnds(t *testing.T) {
	for _, entriesBefore := range []int{0, 1} {
		c := running(4, 3, Config{})
		old := c.hosts[0].node
		c.cut[0] = true
		for range entriesBefore {
			c.step(0, Propose{[]byte("lost")})
		}
		c.step(0, ChangeMembers{Members: Members{Voters: []int{0, 1, 2}, Learners: []int{3}}})
		require.True(t, old.members().has(3))
		c.run(5 * time.Second)
		c.cut[0] = false
		for _, id := range []int{1, 2} { // one of them leads
			c.step(id, Propose{[]byte("b")})
		}
		c.run(5 * time.Second)
		require.True(t, old.members().Equal(Servers(3)), "%+v", old.members())
		c.start(0)
		require.True(t, c.hosts[0].node.members().Equal(Servers(3)), "after a restart")
	}
}

// A server that answers, but is always more than an election timeout behind, would hold up every
// commit that needs its vote (dissertation §4.2.1).
func TestServerThatNeverCatchesUpGetsNoVote(t *testing.T) {
	c := running(4, 3, Config{})
	leader, slow, done := c.hosts[0].node, c.hosts[3].node, c.results()
	c.step(0, ChangeMembers{ID: 1, Members: Servers(4)})
	for round := 0; len(*done) == 0; round++ {
		require.LessOrEqual(t, round, maxRounds)
		c.cut[3] = true
		c.run(DefaultElectionTimeout + DefaultHeartbeat)
		c.cut[3] = false
		for slow.log.lastIndex() < leader.log.lastIndex() {
			if len(c.inflight) == 0 {
				c.timeout(0)
			}
			c.settleUntil(func() bool {
				return len(c.inflight) == 0 || slow.log.lastIndex() == leader.log.lastIndex()
			})
		}
		replies := c.pick(func(p packet) bool { return p.from == 3 })
		c.step(0, Propose{[]byte("more")})
		for _, p := range replies {
			c.deliver(p)
		}
	}
	require.Equal(t, []MembersChanged{{1, ErrBehind}}, *done)
	require.True(t, leader.members().Equal(Servers(3)))
}
