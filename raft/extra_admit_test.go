package raft

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft/consensus"
)

const smallBacklog = 10_000

var tenth = make(Raw, smallBacklog/10)

func withSmallBacklog(t *testing.T, f func(t *testing.T, c *cluster, leader, a, b *testNode)) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		for _, n := range c.nodes {
			n.change = func(c *Config) {
				c.MaxBacklogBytes, c.MaxOfferedBytes = smallBacklog, 2*smallBacklog
			}
		}
		leader, a, b := c.running()
		f(t, c, leader, a, b)
		time.Sleep(time.Minute)
		for _, n := range c.nodes {
			require.Zero(t, n.Backlog())
			require.Zero(t, n.backlog.offered.Load())
		}
	})
}

// block stops some services until resume is called.
func block(nodes ...*testNode) (resume func()) {
	resumed := make(chan struct{})
	for _, n := range nodes {
		n.mu.Lock()
		n.onApply = func(ApplyMsg) { <-resumed }
		n.mu.Unlock()
	}
	return func() { close(resumed) }
}

func TestBurstOfStartsWaitsForRoom(t *testing.T) {
	t.Parallel()
	withSmallBacklog(t, func(t *testing.T, c *cluster, leader, _, _ *testNode) {
		var wg sync.WaitGroup
		before := leader.Status().LastIndex
		for range 100 {
			wg.Go(func() {
				if _, _, ok := leader.Start(tenth); !ok || leader.Backlog() > 2*smallBacklog {
					t.Errorf("accepted: %v; backlog: %d", ok, leader.Backlog())
				}
			})
		}
		wg.Wait()
		require.Equal(t, before+101, c.commit("last"))
	})
}

// A service may hold a lock in Start without which it, or another server's, applies nothing.
func TestStartWaitsOnlyOnceForAServiceThatIsStuck(t *testing.T) {
	t.Parallel()
	for _, own := range []bool{true, false} {
		withSmallBacklog(t, func(t *testing.T, c *cluster, leader, a, b *testNode) {
			resume := block(map[bool][]*testNode{true: {leader}, false: {a, b}}[own]...)
			began, term := time.Now(), leader.Status().Term
			for range 200 {
				leader.Start(tenth)
			}
			_, _, err := leader.Propose(tenth)
			took, backlog := time.Since(began), max(leader.Backlog(), a.Backlog())
			resume()
			require.ErrorIs(t, err, ErrBusy)
			require.Less(t, took, time.Second)
			require.Less(t, backlog, 4*smallBacklog)
			time.Sleep(50 * time.Millisecond)
			for range 50 {
				_, _, err := leader.Propose(tenth)
				require.NoError(t, err, "callers wait again")
			}
			require.Equal(t, term, leader.Status().Term)
		})
	}
}

func TestStuckFollowerHoldsUpNobodyAndTakesNoMore(t *testing.T) {
	t.Parallel()
	withSmallBacklog(t, func(t *testing.T, c *cluster, leader, a, _ *testNode) {
		defer block(a)()
		for range 200 {
			_, _, err := leader.Propose(tenth)
			require.NoError(t, err)
		}
		time.Sleep(time.Second)
		require.Less(t, a.Backlog(), 5*smallBacklog)
	})
}

func TestOfferIsRefusedOrCommitted(t *testing.T) {
	withSmallBacklog(t, func(t *testing.T, c *cluster, leader, a, _ *testNode) {
		require.ErrorIs(t, a.Offer(tenth), ErrNotLeader)
		before := leader.Status().LastIndex
		a.cut(true)
		go func() { _ = leader.TransferLeadership(t.Context(), a.id) }() // which fails
		time.Sleep(time.Millisecond)
		for range 20 {
			require.NoError(t, leader.Offer(tenth))
		}
		require.ErrorIs(t, leader.Offer(tenth), ErrBusy)
		time.Sleep(time.Second)
		a.cut(false)
		require.Equal(t, before+21, c.commit("last"))
	})
}

func TestFullBacklogOfAnEarlierTermIsCommittedOrReplaced(t *testing.T) {
	t.Parallel()
	for _, replaced := range []bool{false, true} {
		withSmallBacklog(t, func(t *testing.T, c *cluster, leader, a, _ *testNode) {
			leader.cut(true)
			a.cut(!replaced)
			leader.cut(true)
			for range 20 {
				leader.Start(tenth)
			}
			require.GreaterOrEqual(t, leader.Backlog(), smallBacklog)
			if replaced {
				c.commit("other", leader)
			}
			leader.cut(false)
			require.Equal(t, replaced, c.commit("last") < 10)
		})
	}
}

// ratedStorage writes a MiB in half a second.
type ratedStorage struct {
	memory
	unsynced int
}

func (s *ratedStorage) Append(b []byte) error {
	s.unsynced += len(b)
	return s.memory.Append(b)
}

func (s *ratedStorage) Sync() error {
	time.Sleep(time.Duration(s.unsynced) * time.Second >> 21)
	s.unsynced = 0
	return nil
}

func (s *ratedStorage) Replace(state, snapshot []byte) error {
	time.Sleep(time.Duration(len(state)+len(snapshot)) * time.Second >> 21)
	return s.memory.Replace(state, snapshot)
}

// Each of these writes takes longer than both ElectionTimeout and DiskTimeout.
func TestLongWritesCauseNoElection(t *testing.T) {
	t.Parallel()
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		for _, n := range c.nodes {
			n.ps = NewPersister(&ratedStorage{})
			n.change = func(c *Config) { c.DiskTimeout = 500 * time.Millisecond }
		}
		leader, a, b := c.running()
		term := leader.Status().Term
		leader.Start(make(Raw, 2<<20))
		time.Sleep(3 * time.Second)
		leader.Snapshot(1, nil) // writes the large entry again
		go a.Snapshot(1, nil)
		b.Snapshot(1, nil)
		c.commit("last")
		require.Equal(t, term, c.leader().Status().Term)
	})
}

func TestLeaderWhoseLoopIsStuckIsReplaced(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		for _, n := range c.nodes {
			n.change = func(c *Config) {
				c.Observe = func(tr Transition) {
					if tr.Role == Leader && tr.LastIndex > 0 {
						time.Sleep(hangTime)
					}
				}
			}
		}
		c.startAll()
		leader := c.leader()
		go leader.Start("x")
		defer time.Sleep(hangTime)
		defer leader.Kill()
		c.leader(leader)
	})
}

func TestKeepAliveOfAStrangerHasNoEffect(t *testing.T) {
	for args, counts := range map[keepAlive]bool{
		{Cluster: 7, From: 1, Term: 1}:        true,
		{Cluster: 8, From: 1, Term: 1}:        false,
		{Cluster: 7, From: 2, Term: 1}:        false,
		{Cluster: 7, From: 1, Term: 2}:        false,
		{Cluster: 7, From: 1, To: 2, Term: 1}: false,
	} {
		withHand(t, &memory{}, func(h *byHand) {
			h.do(heartbeat(1))
			h.rf.identity.Cluster = 7
			before := h.node.Deadline()
			h.rf.KeepAlive(&args, new(keepAlive))
			h.do(consensus.Alive{From: 1}) // of an earlier term
			require.Equal(t, counts, h.node.Deadline() != before, "%+v", args)
		})
	}
}

// With its first entry, a restarted leader commits a log that is much longer than the bound.
func TestStartWaitsWhileTheServiceCatchesUp(t *testing.T) {
	inBubble(t, 1, func(t *testing.T, c *cluster) {
		n := c.nodes[0]
		e := consensus.Entry{Term: 1, Data: encodedCommand{rawTag, tenth}.joined()}
		storeLog(t, n.ps, slices.Repeat([]consensus.Entry{e}, 100))
		n.change = func(c *Config) { c.MaxBacklogBytes = smallBacklog }
		n.onApply = func(ApplyMsg) { time.Sleep(50 * time.Millisecond) }
		n.start()
		defer time.Sleep(time.Minute)
		for range 2 {
			_, _, err := c.leader().Propose(tenth)
			require.NoError(t, err)
		}
	})
}

func TestHungLeaderThatRefusesCommandsIsReplaced(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		for _, n := range c.nodes {
			n.ps = NewPersister(&hangingStorage{})
			n.change = func(c *Config) { c.MaxBacklogBytes = smallBacklog }
		}
		leader, _, _ := c.running()
		defer time.Sleep(hangTime)
		leader.hangIn("Sync")
		var err error
		for err == nil {
			_, _, err = leader.Propose(tenth)
			time.Sleep(10 * time.Millisecond)
		}
		require.ErrorIs(t, err, ErrBusy)
		time.Sleep(leader.config.DiskTimeout)
		_, _, err = leader.Propose(tenth)
		require.ErrorIs(t, err, ErrDiskHung)
		c.commit("last", leader)
	})
}
