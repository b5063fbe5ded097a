package raft

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft/consensus"
)

// A peer whose state is truncated or modified at any byte either runs on one of its earlier
// states, or fails with a reason. It never panics, and never invents anything.
func TestMakeOnDamagedState(t *testing.T) {
	ps, _, starts := aState(t)
	state, snapshot := ps.ReadRaftState(), ps.ReadSnapshot()
	check := func(name string, state []byte, alive bool) {
		t.Helper()
		var out bytes.Buffer
		damaged := MakePersister()
		damaged.Save(state, snapshot)
		rf := Make(make([]*labrpc.ClientEnd, 3), 0, damaged, make(chan ApplyMsg),
			func(c *Config) { c.Logger = slog.New(slog.NewTextHandler(&out, nil)) })
		defer rf.Kill()
		if alive {
			require.NoError(t, rf.Err(), name)
			require.Contains(t, []int{1, 2, 3}, rf.Status().Term)
			return
		}
		var corrupt *CorruptError
		require.ErrorAs(t, rf.Err(), &corrupt, name)
		require.Contains(t, out.String(), "corrupt state: record ")
		_, _, ok := rf.Start("x")
		require.False(t, ok)
		var reply consensus.RequestVoteReply
		rf.RequestVote(&consensus.RequestVoteArgs{Term: 99, CandidateID: 1}, &reply)
		require.Zero(t, reply, "a failed peer does not reply")
		_, err := rf.ReadIndex(t.Context())
		require.ErrorIs(t, err, rf.Err())
		require.Equal(t, state, damaged.ReadRaftState(), "the damaged state is preserved")
	}
	for at := range state {
		if at > 0 {
			check(fmt.Sprint("cut off at byte ", at), state[:at], at >= starts[1])
		}
		bad := bytes.Clone(state)
		bad[at] ^= 0xff
		check(fmt.Sprint("byte ", at, " changed"), bad, false)
	}
}

// After a torn write, the peer continues, and its later writes can be recovered.
func TestGoingOnAfterTornWrite(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		for round := range 10 {
			c.commit(round)
			n := c.nodes[round%3]
			n.crash()
			state := n.ps.ReadRaftState()
			// an incomplete record
			n.ps.SaveRaftState(append(state, state[:2+2*round]...))
			n.start()
			require.NoError(t, n.Err())
			c.commit(-round)
			n.crash()
			requireWholeState(t, n.ps)
			n.start()
		}
		c.commit("x")
		require.Len(t, c.nodes[0].messages(), 21)
	})
}

// brokenStorage fails after a number of writes.
type brokenStorage struct {
	memory
	left int // writes that succeed
}

var errBroken = errors.New("input/output error")

func (s *brokenStorage) use() error {
	if s.left--; s.left < 0 {
		return errBroken
	}
	return nil
}

func (s *brokenStorage) Append(b []byte) error {
	if err := s.use(); err != nil {
		return err
	}
	return s.memory.Append(b)
}
func (s *brokenStorage) Sync() error { return s.use() }
func (s *brokenStorage) Replace(state, snapshot []byte) error {
	if err := s.use(); err != nil {
		return err
	}
	return s.memory.Replace(state, snapshot)
}

// A peer stops at its first failed write, whichever that is, and nothing that it could not write
// ever leaves it. The others continue.
func TestDiskError(t *testing.T) {
	for writes := range 12 {
		t.Run(fmt.Sprint(writes, " writes"), func(t *testing.T) {
			inBubble(t, 3, func(t *testing.T, c *cluster) {
				bad := c.nodes[0]
				disk := &brokenStorage{left: writes}
				bad.ps = NewPersister(disk)
				var roles []bool
				var last Transition
				bad.change = func(config *Config) {
					// It leads first.
					config.ElectionTimeout = 150 * time.Millisecond
					config.Heartbeat = 50 * time.Millisecond
					config.ObserveRole = func(_ int, leads bool) {
						c.note(func() { roles = append(roles, leads) })
					}
					config.Observe = func(tr Transition) { c.note(func() { last = tr }) }
				}
				c.startAll()
				c.eventually(10*time.Second, func() bool {
					for _, n := range c.nodes {
						n.Start(0)
					}
					return bad.Err() != nil
				}, "an error")
				require.ErrorIs(t, bad.Err(), errBroken)
				for i := range 5 {
					c.commit(i, bad)
				}
				index, _, ok := bad.Start("x")
				require.False(t, ok)
				require.Equal(t, -1, index)
				_, err := bad.ReadIndex(t.Context())
				require.ErrorIs(t, err, errBroken)
				_, leads := bad.GetState()
				require.False(t, leads)
				c.notes.Lock()
				defer c.notes.Unlock()
				if len(roles) > 0 {
					require.False(t, roles[len(roles)-1],
						"the end of its leadership was reported")
				}
				got, err := recoverState(disk.State(), disk.Snapshot())
				require.NoError(t, err)
				require.LessOrEqual(t, last.Term, got.Term, "only durable state was reported")
				require.LessOrEqual(t, last.LastIndex-last.Unwritten, len(got.Entries))
			})
		})
	}
}

// Without a majority of working disks, nothing is committed: a failed peer's empty reply is no
// acknowledgement.
func TestDiskErrorOfMajority(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		c.commit("x")
		leader := c.leader()
		for _, n := range c.nodes {
			if n != leader {
				n.fail(errBroken)
			}
		}
		index, _, ok := leader.Start("y")
		require.True(t, ok)
		time.Sleep(2 * time.Second)
		require.Less(t, leader.Status().CommitIndex, index)
		require.NotEqual(t, Leader, leader.Status().Role, "it has no quorum")
	})
}

// While its disk is writing, a peer sends no requests and no replies, and reports no transitions.
// Only a leader goes on, and says which of its entries are not durable yet.
func TestNothingLeavesBeforeItIsDurable(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		disks := make([]*slowStorage, 3)
		var sent, early atomic.Int32
		for i, n := range c.nodes {
			disks[i] = &slowStorage{latency: 7 * time.Millisecond}
			n.ps = NewPersister(disks[i])
			observe := func(tr Transition) {
				got := requireWholeState(c.t, n.ps)
				require.Equal(c.t, tr.Term, got.Term)
				require.Equal(c.t, tr.VotedFor, got.VotedFor)
				if tr.Role != Leader {
					require.False(c.t, disks[i].writing.Load())
					require.Equal(c.t, tr.LastIndex, got.SnapshotIndex+len(got.Entries))
				}
				require.LessOrEqual(c.t, tr.LastIndex-tr.Unwritten,
					got.SnapshotIndex+len(got.Entries))
			}
			n.change = func(c *Config) { c.Observe = observe }
		}
		c.net.Observe(func(e labrpc.Event) {
			if e.Kind == labrpc.Sent {
				sent.Add(1)
				from := e.From[0] - '0'
				if disks[from].writing.Load() {
					early.Add(1)
					require.Equal(c.t, Leader, c.nodes[from].Status().Role, "%v from %s", e.Method,
						e.From)
				}
			}
		})
		c.startAll()
		for i := range 20 {
			c.commit(i)
		}
		require.Greater(t, sent.Load(), int32(80))
		require.Greater(t, early.Load(), int32(10))
	})
}

// stallingStorage is a fast disk, one of whose writes stalls for as long as stall says.
type stallingStorage struct {
	memory
	stall *atomic.Int64
}

func (s *stallingStorage) Sync() error {
	time.Sleep(time.Duration(s.stall.Swap(0)))
	return nil
}

// When a fast disk stalls, calls still end with their contexts, a leader goes on, and the other
// peers' messages arrive: they can elect a leader without the peer whose disk it is. The network
// is that of real time.
func TestStalledDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 5, labrpc.NewNetwork(labrpc.Options{Seed: 1}), 1)
		c.net.SetDefault(labrpc.Conditions{Delay: labrpc.Constant(time.Millisecond)})
		defer time.Sleep(time.Minute) // let the write end
		defer c.cleanup()
		const stall = 10 * time.Second
		next := new(atomic.Int64)
		for _, n := range c.nodes {
			n.ps = NewPersister(&stallingStorage{stall: next})
		}
		c.startAll()
		c.commit("x")
		leader := c.leader()
		next.Store(int64(stall))
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		began := time.Now()
		err := leader.Change(ctx, Members{Voters: []int{0, 1, 2, 3, 4}, Learners: []int{5}})
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.Less(t, time.Since(began), stall/2)
		time.Sleep(stall / 2)
		require.Same(t, leader, c.leader())

		time.Sleep(2 * stall)
		c.leader().crash()
		next.Store(int64(stall)) // of the first candidate
		began = time.Now()
		c.leader()
		require.Less(t, time.Since(began), stall/2)
	})
}

// Commands that arrive during a write share the next one, so the number of writes does not depend
// on that of commands.
func TestGroupCommit(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		disks, hosts := make([]*countingStorage, 3), make([]*testHost, 3)
		for i, n := range c.nodes {
			disks[i], hosts[i] = &countingStorage{}, &testHost{pace: 1}
			n.ps = NewPersister(disks[i])
			n.change = func(c *Config) { c.Host = hosts[i] }
		}
		c.startAll()
		leader := c.leader()
		c.commit("first")
		disk := disks[leader.id]
		appends, syncs := disk.appends.Load(), disk.syncs.Load()
		const count = 200
		indices := make([]int, count)
		hosts[leader.id].pause() // until all commands have arrived
		for i := range count {
			go func() {
				index, _, _ := leader.Start(i)
				c.note(func() { indices[i] = index })
			}()
		}
		time.Sleep(time.Millisecond)
		hosts[leader.id].resume()
		c.eventually(time.Second, func() bool { return len(leader.messages()) == count+1 },
			"applied")
		c.note(func() {
			for i, index := range indices {
				require.Equal(t, i, leader.messages()[index-1].Command,
					"each Start returned its own index")
			}
		})
		require.LessOrEqual(t, disk.appends.Load()-appends, int32(5))
		require.Equal(t, disk.appends.Load()-appends, disk.syncs.Load()-syncs)
	})
}
