package consensus

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft/consensus/internal/flow"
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

// Each step of a change follows from a reply, and none waits for a timer.
func TestChangeTakesNoTimeIfAllAnswerAtOnce(t *testing.T) {
	for _, to := range []Members{
		Servers(2), Servers(3), Servers(4), Servers(5), {Voters: []int{3, 4}},
		{[]int{0, 1}, []int{2}},
		{[]int{0, 1, 2}, []int{3}},
	} {
		c := running(5, 3, Config{})
		n, done := c.hosts[0].node, c.results()
		c.step(0, ChangeMembers{ID: 1, Members: to})
		c.settle()
		require.Equal(t, []MembersChanged{{ID: 1}}, *done, "%+v", to)
		require.Equal(t, Configuration{Members: to}, *n.members())
		require.Equal(t, slices.Contains(to.Voters, 0), n.role == Leader)
	}
}

// A change fails from silence exactly when a limit is exceeded, which counts from the call at
// the earliest.
func TestChangeWaitsForSilentServersUpToALimit(t *testing.T) {
	const timeout = DefaultElectionTimeout
	for name, tc := range map[string]struct {
		dead          int
		voters        []int
		before, limit time.Duration // silence before the call, and in all
		want          error
	}{
		"new voter":        {3, []int{0, 1, 2, 3}, 0, silentTimeouts * timeout, ErrBehind},
		"voter that stays": {2, []int{0, 2}, 0, quorumTimeouts * timeout, ErrNoQuorum},
		"silent long before": {2, []int{0, 2}, time.Second, time.Second + quorumTimeouts*timeout,
			ErrNoQuorum},
	} {
		c := running(4, 3, Config{})
		require.NoError(t, c.change(t, []int{0, 1, 2}, 3))
		c.timeout(0)
		c.settle()
		n, limit := c.hosts[0].node, c.now+tc.limit
		c.hosts[tc.dead].node = nil
		c.run(tc.before)
		done := c.results()
		c.step(0, ChangeMembers{Members: Members{Voters: tc.voters}})
		c.run(limit - c.now)
		n.now, n.ext.isTick = limit, true
		_, err := n.prepareVoters(n.members())
		require.NoError(t, err, name)
		require.Empty(t, *done, name)
		n.now++
		_, err = n.prepareVoters(n.members())
		require.Equal(t, tc.want, err, name)
	}
}

// A round of catching up is the last if it takes at most an election timeout, or leaves no rest.
func TestNewVoterCatchesUpInRounds(t *testing.T) {
	for _, took := range []time.Duration{DefaultElectionTimeout, DefaultElectionTimeout + 1} {
		for grown := range 2 {
			c := running(4, 3, Config{})
			c.cut[3] = true
			c.step(0, ChangeMembers{Members: Servers(4)})
			c.settle()
			n := c.hosts[0].node
			change, p := &n.ext.lead.change, n.lead.peer(3)
			for round := 1; ; round++ {
				require.Equal(t, round, change.rounds)
				require.Equal(t, n.log.lastIndex(), change.target)
				for range grown {
					n.appendOwn(Entry{Term: 1})
				}
				n.now, p.matchIndex = n.now+took, change.target
				done, err := n.catchUp(n.members())
				require.Equal(t, grown == 0 || took == DefaultElectionTimeout, done)
				require.Equal(t, round == maxRounds, err != nil)
				if done || err != nil {
					break
				}
			}
		}
	}
}

// A configuration takes effect at once, so a majority of its voters, and each new voter, must have
// the log and must have answered lately, and after the new voters had caught up.
func TestVotersAreConfirmedBeforeTheyTakeOver(t *testing.T) {
	for name, spoil := range map[string]func(*Node, *progress){
		"an earlier round": func(_ *Node, p *progress) { p.link.round-- },
		"a shorter log":    func(_ *Node, p *progress) { p.matchIndex-- },
		"silent": func(n *Node, p *progress) {
			p.link.sender = flow.NewSender(n.cfg.flow(), n.now-DefaultElectionTimeout-1, 0)
		},
	} {
		for _, tc := range []struct {
			spoiled []int
			done    bool
		}{{nil, true}, {[]int{0, 1}, true}, {[]int{1, 2}, false}, {[]int{3}, false}} {
			c := running(4, 3, Config{})
			require.NoError(t, c.change(t, []int{0, 1, 2}, 3))
			c.step(0, ChangeMembers{Members: Servers(4)})
			n := c.hosts[0].node
			for _, p := range n.lead.peers {
				p.link.round = n.ext.lead.change.confirm
				p.link.sender = flow.NewSender(n.cfg.flow(), n.now-DefaultElectionTimeout, 0)
				if slices.Contains(tc.spoiled, p.id) {
					spoil(n, p)
				}
			}
			done, err := n.prepareVoters(n.members())
			require.NoError(t, err)
			require.Equal(t, tc.done, done, "%s at %v", name, tc.spoiled)
		}
	}
}

// A change that replaces one that is being undone goes back to the members before both.
func TestUndoneChangesLeaveNoLearners(t *testing.T) {
	c, done := slowChange()
	c.step(0, CancelChange{ID: 1}, ChangeMembers{ID: 2, Members: Servers(4)})
	c.settle()
	c.step(0, CancelChange{ID: 1}, CancelChange{ID: 3})
	c.settle()
	require.Equal(t, []MembersChanged{{1, ErrCanceled}}, *done)
	c.step(0, CancelChange{ID: 2})
	c.settle()
	require.Equal(t, []MembersChanged{{1, ErrCanceled}, {2, ErrCanceled}}, *done)
	require.True(t, c.hosts[0].node.members().Equal(Servers(3)))
	c.step(0, CancelChange{})
	require.Zero(t, c.hosts[0].node.ext.lead.change, "there is nothing to cancel")
}

func TestChangeFailsEvenIfNobodyAnswers(t *testing.T) {
	c := running(2, 1, Config{})
	c.cut[1] = true
	require.Equal(t, ErrBehind, c.change(t, []int{0, 1}))
}

// After a long write, the replies that have arrived meanwhile come before the tick.
func TestSilenceIsJudgedOnlyAtATick(t *testing.T) {
	c := running(4, 3, Config{})
	c.cut[3] = true
	c.step(0, ChangeMembers{Members: Servers(4)})
	c.settle()
	c.now += (quorumTimeouts + 1) * DefaultElectionTimeout
	c.step(0, Unapplied{})
	require.NoError(t, c.hosts[0].node.ext.lead.change.err)
}
