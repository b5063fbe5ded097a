package raft

import (
	"bytes"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob"
	"6.824/labrpc"
	"6.824/raft/consensus"
)

func TestStartOnlyOnLeader(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		_, term, ok := c.nodes[0].Start("nobody leads")
		require.False(t, ok)
		require.Zero(t, term)

		leader := c.leader()
		for _, n := range c.nodes {
			index, term, ok := n.Start("x")
			require.Equal(t, n == leader, ok)
			require.Equal(t, leader.Status().Term, term)
			if ok {
				require.Equal(t, 1, index)
			} else {
				require.Equal(t, -1, index)
			}
		}
	})
}

// Start replicates at once: agreement takes a round trip, and not a heartbeat interval.
func TestStartReplicatesAtOnce(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.net.SetDefault(labrpc.Conditions{Delay: labrpc.Constant(3 * time.Millisecond)})
		c.startAll()
		leader := c.leader()
		time.Sleep(7 * time.Millisecond)
		for i := range 5 {
			index, _, _ := leader.Start(i)
			time.Sleep(7 * time.Millisecond)
			require.Equal(t, index, leader.Status().CommitIndex)
		}
	})
}

// Start refuses a command that can't be encoded, and logs the reason.
func TestStartWithBadCommand(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		var out bytes.Buffer
		for _, n := range c.nodes {
			n.change = func(c *Config) { c.Logger = slog.New(slog.NewTextHandler(&out, nil)) }
		}
		c.startAll()
		leader := c.leader()
		type unregistered struct{ X int }
		for _, bad := range []any{make(chan int), func() {}, unregistered{1}, (*int)(nil)} {
			out.Reset()
			index, term, ok := leader.Start(bad)
			require.False(t, ok)
			require.Equal(t, -1, index)
			require.Equal(t, leader.Status().Term, term)
			require.Contains(t, out.String(), "refused a command")
		}
		require.Contains(t, out.String(), "*int")
		require.Equal(t, 1, c.commit("good"))
	})
}

func TestAfterKill(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		c.commit("x")
		leader := c.leader()
		term := leader.Status().Term
		leader.Kill()
		leader.Kill()
		start := time.Now()

		index, gotTerm, ok := leader.Start("y")
		require.Equal(t, []any{-1, term, false}, []any{index, gotTerm, ok})
		gotTerm, ok = leader.GetState()
		require.Equal(t, []any{term, false}, []any{gotTerm, ok})
		leader.Snapshot(1, []byte("snap"))
		require.Zero(t, leader.ps.SnapshotSize())
		_, err := leader.ReadIndex(t.Context())
		require.ErrorIs(t, err, ErrKilled)
		require.ErrorIs(t, leader.TransferLeadership(t.Context(), 0), ErrKilled)
		require.NoError(t, leader.Err())
		var reply consensus.AppendEntriesReply
		leader.AppendEntries(&consensus.AppendEntriesArgs{Term: 99, LeaderID: (leader.id + 1) % 3},
			&reply)
		require.Zero(t, reply, "a killed peer does not reply")
		require.Equal(t, term, leader.Status().Term)
		require.Zero(t, time.Since(start))
	})
}

// A killed peer sends, writes and applies nothing, even if it was killed in the middle of a write.
func TestKillIsTheEnd(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		for _, n := range c.nodes {
			n.ps = NewPersister(&slowStorage{latency: 10 * time.Millisecond})
		}
		c.startAll()
		c.commit("x")
		leader := c.leader()
		time.Sleep(50 * time.Millisecond)
		sent := 0
		c.net.Observe(func(e labrpc.Event) {
			if e.Kind == labrpc.Sent && e.From == strconv.Itoa(leader.id) {
				c.note(func() { sent++ })
			}
		})
		leader.Start("y")
		time.Sleep(time.Millisecond)
		leader.Kill()
		c.note(func() { sent = 0 })
		time.Sleep(20 * time.Millisecond)
		size := leader.ps.RaftStateSize()
		c.note(func() { require.Zero(t, sent) })
		other := c.leader(leader)
		c.commit("z", leader)
		require.NotEqual(t, leader, other)
		require.Len(t, leader.messages(), 1)
		require.Equal(t, size, leader.ps.RaftStateSize())
	})
}

// Kill ends all goroutines, whatever they wait for: otherwise the bubble panics. Here, applyCh has
// no reader.
func TestKillLeavesNothingRunning(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		for _, n := range c.nodes {
			n.serveWith = func(_ chan ApplyMsg, stop chan struct{}) { <-stop }
		}
		c.startAll()
		leader := c.leader()
		leader.Start("x")
		time.Sleep(50 * time.Millisecond)
		require.Equal(t, 1, leader.Status().CommitIndex, "the applier is blocked")

		leader.cut(true) // so that a read, and a transfer, wait too
		errs := make(chan error)
		go func() {
			_, err := leader.ReadIndex(t.Context())
			errs <- err
		}()
		leader.Start("y")
		go func() { errs <- leader.TransferLeadership(t.Context(), (leader.id+1)%3) }()
		time.Sleep(time.Millisecond)
		start := time.Now()
		for _, n := range c.nodes {
			n.crash()
		}
		require.ErrorIs(t, <-errs, ErrKilled)
		require.ErrorIs(t, <-errs, ErrKilled)
		require.Zero(t, time.Since(start))
	})
}

// Kill returns at once, even while the disk is busy, and releases the goroutines that wait for it.
func TestKillWhileDiskIsBusy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := &slowStorage{latency: time.Hour}
		rf := Make(make([]*labrpc.ClientEnd, 3), 0, NewPersister(disk), make(chan ApplyMsg), quiet)
		start := time.Now()
		returned := make(chan consensus.RequestVoteReply)
		go func() {
			var reply consensus.RequestVoteReply
			rf.RequestVote(&consensus.RequestVoteArgs{Term: 7, CandidateID: 1}, &reply)
			returned <- reply
		}()
		time.Sleep(time.Minute)
		rf.Kill()
		require.Zero(t, <-returned, "the vote is not on disk")
		require.Equal(t, time.Minute, time.Since(start))
		time.Sleep(2 * time.Hour) // let the write come to its end
		require.Zero(t, rf.Status().Term)
	})
}

// A peer that is made with the persister of a killed one continues from its state, even if that
// peer is still writing.
func TestMakeWhileOldPeerWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := &slowStorage{latency: time.Second}
		ps := NewPersister(disk)
		vote := func(rf *Raft, term int) {
			var reply consensus.RequestVoteReply
			rf.RequestVote(&consensus.RequestVoteArgs{Term: term, CandidateID: 1}, &reply)
		}
		first := Make(make([]*labrpc.ClientEnd, 3), 0, ps, make(chan ApplyMsg), quiet)
		go vote(first, 7)
		time.Sleep(100 * time.Millisecond)
		first.Kill()
		second := Make(make([]*labrpc.ClientEnd, 3), 0, ps, make(chan ApplyMsg), quiet)
		require.Equal(t, 7, second.Status().Term)
		require.Equal(t, 1, second.Status().VotedFor)
		second.Kill()
		// Its election timeout has passed during Make, so it may have begun a sync of its own.
		time.Sleep(2 * disk.latency)
	})
}

func TestMakeOfNobody(t *testing.T) {
	for _, me := range []int{-1, 3} {
		rf := Make(make([]*labrpc.ClientEnd, 3), me, MakePersister(), make(chan ApplyMsg), quiet)
		require.ErrorContains(t, rf.Err(), "in a cluster of 3")
		_, _, ok := rf.Start("x")
		require.False(t, ok)
		rf.Kill()
	}
}

// A request with an invalid sender gets no reply, and does not block its handler forever.
func TestRequestFromNobody(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		for _, from := range []int{-1, 0} {
			var reply consensus.RequestVoteReply
			c.nodes[0].RequestVote(&consensus.RequestVoteArgs{Term: 5, CandidateID: from}, &reply)
			require.Zero(t, reply)
		}
		require.Zero(t, c.nodes[0].Status().Term)
	})
}

func TestCondInstallSnapshot(t *testing.T) {
	require.True(t, (&Raft{}).CondInstallSnapshot(1, 2, nil))
}

// A slowStorage delays writes.
type slowStorage struct {
	memory
	latency time.Duration
	writing atomic.Bool
}

func (s *slowStorage) Sync() error {
	s.writing.Store(true)
	time.Sleep(s.latency)
	s.writing.Store(false)
	return nil
}

func (s *slowStorage) Replace(state, snapshot []byte) error {
	s.writing.Store(true)
	time.Sleep(s.latency)
	s.writing.Store(false)
	return s.memory.Replace(state, snapshot)
}

func TestAgreement(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		want := []any{}
		for i := range 10 {
			want = append(want, fmt.Sprint("x", i))
			require.Equal(t, i+1, c.commit(want[i]))
		}
		for _, n := range c.nodes {
			require.Equal(t, want, n.commands())
			requireInOrder(t, n.messages())
		}
	})
}

// A cluster may have a single peer.
func TestAgreementWithOneself(t *testing.T) {
	inBubble(t, 1, func(t *testing.T, c *cluster) {
		c.startAll()
		for i := range 3 {
			require.Equal(t, i+1, c.commit(i))
		}
	})
}

type testCommand struct {
	Key string
	N   map[string]int
}

// Services receive copies of commands of any type, and nil as nil.
func TestCommandsOfAllTypes(t *testing.T) {
	labgob.Register(testCommand{})
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		leader := c.leader()
		shared := testCommand{Key: "k", N: map[string]int{"a": 1}}
		commands := []any{1, "s", []byte("bytes"), 1.5, nil, shared, &shared, []string{"x", "y"}}
		for i, command := range commands {
			index, _, ok := leader.Start(command)
			require.True(t, ok)
			require.Equal(t, i+1, index)
		}
		shared.N["a"] = 2 // encoded before Start returned
		want := append([]any(nil), commands...)
		want[5] = testCommand{Key: "k", N: map[string]int{"a": 1}}
		want[6] = want[5] // as gob sends it: pointers are flattened
		c.eventually(time.Second, func() bool {
			for _, n := range c.nodes {
				if len(n.messages()) < len(want) {
					return false
				}
			}
			return true
		}, "all applied")
		for _, n := range c.nodes {
			require.Equal(t, want, n.commands())
		}
	})
}

// Committed commands survive crashes of the leader, of a follower, and of all peers.
func TestCrashAndRestart(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		want := []any{}
		commit := func(but ...*testNode) {
			want = append(want, fmt.Sprint("x", len(want)))
			require.Equal(t, len(want), c.commit(want[len(want)-1], but...))
		}
		for range 5 {
			commit()
			leader := c.leader()
			leader.crash()
			commit() // by the other two
			leader.start()
			commit()
		}
		for _, n := range c.nodes {
			n.crash()
		}
		for _, n := range c.nodes {
			n.start()
			require.Equal(t, len(want), n.Status().LastIndex)
			require.Empty(t, n.messages())
		}
		commit()
		for _, n := range c.nodes {
			require.Equal(t, want, n.commands(),
				"applied again from the beginning, as there is no snapshot")
		}
	})
}

// A vote survives a crash: a peer does not vote twice in a term.
func TestTermAndVoteSurvive(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		c.commit("x")
		for _, n := range c.nodes {
			before := n.Status()
			n.crash()
			n.start()
			after := n.Status()
			require.Equal(t, []int{before.Term, before.VotedFor, before.LastIndex},
				[]int{after.Term, after.VotedFor, after.LastIndex})
			require.GreaterOrEqual(t, after.Term, 1)
		}
	})
}

// Peers agree although a tenth of all messages is lost, duplicated, delayed or reordered.
func TestAgreementOnBadNetwork(t *testing.T) {
	inBubble(t, 5, func(t *testing.T, c *cluster) {
		c.net.SetDefault(labrpc.Conditions{
			DropRequest: 0.1, DropReply: 0.1, Duplicate: 0.1, Reorder: 0.2,
			ReorderBy: labrpc.Uniform(0, 300*time.Millisecond),
			Delay:     labrpc.Uniform(0, 26*time.Millisecond),
		})
		c.startAll()
		for i := range 30 {
			c.commit(i)
		}
		for _, n := range c.nodes {
			requireInOrder(t, n.messages())
		}
	})
}

// A peer that was partitioned catches up.
func TestCatchUp(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		c.startAll()
		c.commit(-1)
		away := c.nodes[(c.leader().id+1)%3]
		away.cut(true)
		for i := range 50 {
			c.commit(i, away)
		}
		require.Equal(t, 1, away.Status().LastIndex)
		away.cut(false)
		c.commit("back")
		require.Len(t, away.messages(), 52)
		requireInOrder(t, away.messages())
	})
}

// The same seed gives the same history.
func TestSameSeedSameHistory(t *testing.T) {
	run := func() (history []Transition) {
		inBubble(t, 3, func(t *testing.T, c *cluster) {
			c.net.SetDefault(labrpc.Conditions{DropRequest: 0.1, DropReply: 0.1,
				Delay: labrpc.Uniform(0, 26*time.Millisecond)})
			perNode := make([][]Transition, 3)
			for i, n := range c.nodes {
				n.change = func(config *Config) {
					config.Observe = func(tr Transition) {
						c.note(func() { perNode[i] = append(perNode[i], tr) })
					}
				}
				n.onApply = func(m ApplyMsg) {
					if m.CommandIndex%7 == 0 {
						n.Snapshot(m.CommandIndex, fmt.Append(nil, m.CommandIndex))
					}
				}
			}
			c.startAll()
			for i := range 20 {
				c.commit(i)
				if i%5 == 4 {
					n := c.leader()
					n.crash()
					c.commit(-i)
					n.start()
				}
			}
			time.Sleep(time.Second)
			c.note(func() { history = slices.Concat(perNode...) })
		})
		return history
	}
	first := run()
	require.Greater(t, len(first), 100)
	second := run()
	for i := range min(len(first), len(second)) {
		require.Equal(t, first[i], second[i], "transition %d", i)
	}
	require.Equal(t, len(first), len(second))
}
