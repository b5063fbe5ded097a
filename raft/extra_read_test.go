package raft

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft/consensus"
)

// A read index covers everything that was committed before. It needs no log entry, except for one
// no-op if the leader has not committed an entry of its term yet.
func TestReadIndex(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		leader := c.leader()
		index, err := leader.ReadIndex(t.Context())
		require.NoError(t, err)
		require.Equal(t, 1, index, "the no-op")
		c.eventually(time.Second, func() bool { return len(leader.messages()) == 1 }, "applied")
		require.Equal(t, ApplyMsg{CommandValid: true, CommandIndex: 1}, leader.messages()[0])

		for i := range 5 {
			want := c.commit(i)
			index, err := leader.ReadIndex(t.Context())
			require.NoError(t, err)
			require.Equal(t, want, index)
		}
		require.Equal(t, 6, leader.Status().LastIndex)
		for _, n := range c.nodes {
			if n != leader {
				_, err := n.ReadIndex(t.Context())
				require.ErrorIs(t, err, ErrNotLeader)
			}
		}
	})
}

// A partitioned leader must not answer a read, since there may be a new leader.
func TestReadIndexOfDeposedLeader(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		c.commit("x")
		old := c.leader()
		old.cut(true)
		start := time.Now()
		_, err := old.ReadIndex(t.Context())
		require.ErrorIs(t, err, ErrNotLeader)
		require.Less(t, time.Since(start), time.Second)
		c.commit("y", old)
		old.cut(false)
		c.leader()
		c.eventually(5*time.Second, func() bool { return old.Status().LastIndex == 2 },
			"old leader is back")
		index, err := c.leader().ReadIndex(t.Context())
		require.NoError(t, err)
		require.GreaterOrEqual(t, index, 2)
	})
}

func TestReadIndexGivesUp(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		c.commit("x")
		leader := c.leader()
		leader.cut(true)
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		start := time.Now()
		_, err := leader.ReadIndex(ctx)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.Equal(t, 50*time.Millisecond, time.Since(start))
		_, err = leader.ReadIndex(ctx)
		require.ErrorIs(t, err, context.DeadlineExceeded, "ctx had already ended")
	})
}

// Concurrent reads share a round of heartbeats.
func TestReadsShareRounds(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		hosts := make([]*testHost, 3)
		for i, n := range c.nodes {
			hosts[i] = &testHost{pace: 1}
			n.change = func(c *Config) { c.Host = hosts[i] }
		}
		c.startAll()
		want := c.commit("x")
		leader := c.leader()
		time.Sleep(50 * time.Millisecond)
		hosts[leader.id].pause()
		before := c.net.GetTotalCount()
		results := make(chan int)
		for range 100 {
			go func() {
				index, err := leader.ReadIndex(t.Context())
				require.NoError(c.t, err)
				results <- index
			}()
		}
		time.Sleep(time.Millisecond) // all ask
		hosts[leader.id].resume()
		for range 100 {
			require.Equal(t, want, <-results)
		}
		require.LessOrEqual(t, c.net.GetTotalCount()-before, 4,
			"two peers, and perhaps a heartbeat")
	})
}

func TestTransferLeadership(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		for i := range 6 {
			c.commit(i)
			leader := c.leader()
			to := (leader.id + 1) % 3
			start := time.Now()
			require.NoError(t, leader.TransferLeadership(t.Context(), to))
			require.Less(t, time.Since(start), 50*time.Millisecond,
				"no election timeout was waited for")
			require.Equal(t, to, c.leader().id)
		}
		leader := c.leader()
		require.NoError(t, leader.TransferLeadership(t.Context(), leader.id))
		require.Equal(t, leader, c.leader())
	})
}

func TestTransferLeadershipErrors(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		c.commit("x")
		leader := c.leader()
		other, third := c.nodes[(leader.id+1)%3], c.nodes[(leader.id+2)%3]
		require.ErrorIs(t, leader.TransferLeadership(t.Context(), 3), ErrNoPeer)
		require.ErrorIs(t, leader.TransferLeadership(t.Context(), -1), ErrNoPeer)
		require.ErrorIs(t, other.TransferLeadership(t.Context(), third.id), ErrNotLeader)

		other.crash()
		first := make(chan error)
		start := time.Now()
		go func() { first <- leader.TransferLeadership(t.Context(), other.id) }()
		time.Sleep(time.Millisecond)
		require.ErrorIs(t, leader.TransferLeadership(t.Context(), third.id), ErrTransferring)
		_, _, ok := leader.Start("in the middle")
		require.False(t, ok)
		require.ErrorIs(t, <-first, ErrTransferTimeout)
		require.Equal(t, 300*time.Millisecond, time.Since(start))

		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(50*time.Millisecond, cancel)
		require.ErrorIs(t, leader.TransferLeadership(ctx, other.id), context.Canceled)
		require.ErrorIs(t, leader.TransferLeadership(t.Context(), third.id), ErrTransferring,
			"it goes on")
		time.Sleep(300 * time.Millisecond)
		c.commit("y")
		require.NoError(t, leader.TransferLeadership(t.Context(), third.id))
	})
}

// With ForwardReads, a follower learns the read index from the leader, and after that from the
// next leader. A follower that reaches no leader returns an error.
func TestReadIndexAtFollower(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		for _, n := range c.nodes {
			n.change = func(c *Config) { c.ForwardReads = true }
		}
		c.startAll()
		for range 2 {
			index := c.commit("x")
			leader := c.leader()
			for _, n := range c.nodes {
				got, err := n.ReadIndex(t.Context())
				require.NoError(t, err)
				require.GreaterOrEqual(t, got, index)
			}
			require.NoError(t, leader.TransferLeadership(t.Context(), (leader.id+1)%3))
		}
		away := c.nodes[(c.leader().id+1)%3]
		away.cut(true)
		_, err := away.ReadIndex(t.Context())
		require.ErrorIs(t, err, ErrNotLeader)
	})
}

// A leader that neither answers nor fails the call must not keep a read waiting after its term.
// The service counts that read against its limit, and this server may be the next leader.
func TestForwardedReadEndsWithItsTerm(t *testing.T) {
	withHand(t, &memory{}, func(h *byHand) {
		net := labrpc.NewNetwork(labrpc.Options{})
		defer net.Cleanup()
		release := make(chan struct{})
		confirm := func(_ *readArgs, reply *readReply) {
			<-release
			*reply = readReply{OK: true, Index: 7}
		}
		server := labrpc.MakeServer()
		server.AddService(labrpc.MakeServiceOf("Raft", []string{"ForwardedRead"}, confirm))
		net.AddServer(1, server)
		h.rf.peers[1] = net.Dial(0, 1)

		h.do(heartbeat(1))
		old := h.do(consensus.Read{})[0]
		h.do(heartbeat(1))
		require.False(t, old.answered())

		nextTerm := consensus.Receive{From: 1,
			Msg: &consensus.AppendEntriesArgs{Term: 2, LeaderID: 1}}
		current := h.do(nextTerm, consensus.Read{})[1]
		require.True(t, old.answered())
		require.ErrorIs(t, old.err, ErrNotLeader)
		require.False(t, current.answered())

		close(release)
		time.Sleep(time.Second)
		h.do()
		require.Zero(t, old.index, "the late reply has reached a waiter that may be in use again")
		require.NoError(t, current.err)
		require.Equal(t, 7, current.index)
	}, func(c *Config) { c.ForwardReads = true })
}
