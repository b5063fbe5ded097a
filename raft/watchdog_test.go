package raft

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const hangTime = 20 * time.Second

// hangingStorage hangs once, for hangTime, in the method that next names.
type hangingStorage struct {
	memory
	next atomic.Value
}

func (s *hangingStorage) enter(method string) *memory {
	if s.next.CompareAndSwap(method, "") {
		time.Sleep(hangTime)
	}
	return &s.memory
}

func (s *hangingStorage) Append(b []byte) error        { return s.enter("Append").Append(b) }
func (s *hangingStorage) Sync() error                  { return s.enter("Sync").Sync() }
func (s *hangingStorage) Replace(a, b []byte) error    { return s.enter("Replace").Replace(a, b) }
func (s *hangingStorage) Stage(at int, b []byte) error { return s.enter("Stage").Stage(at, b) }
func (s *hangingStorage) Promote(b []byte) error       { return s.enter("Promote").Promote(b) }

func (n *testNode) hangIn(method string) { n.ps.disk.(*hangingStorage).next.Store(method) }

func withHangingDisks(t *testing.T, f func(t *testing.T, c *cluster, leader, other *testNode)) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		for _, n := range c.nodes {
			n.ps = NewPersister(&hangingStorage{})
		}
		leader, other, _ := c.running()
		defer time.Sleep(hangTime) // let the write end
		f(t, c, leader, other)
	})
}

func TestHungDiskSuspendsPeer(t *testing.T) {
	sizes := map[string]int{"Append": 1, "Sync": 1, "Replace": 1, "Stage": firstChunk + 1,
		"Promote": firstChunk + 1}
	for method, size := range sizes {
		for _, role := range []Role{Leader, Follower} {
			t.Run(method+"/"+role.String(), func(t *testing.T) {
				withHangingDisks(t, func(t *testing.T, c *cluster, leader, n *testNode) {
					if role == Leader {
						n = leader
					}
					n.hangIn(method)
					began := time.Now()
					leader.Start("x")
					time.Sleep(50 * time.Millisecond)
					n.Snapshot(1, make([]byte, size))
					require.Equal(t, Follower, n.Status().Role)
					_, err := n.ReadIndex(t.Context())
					require.ErrorIs(t, err, ErrDiskHung)
					c.commit("without it", n)
					require.Less(t, time.Since(began), 5*time.Second)
					time.Sleep(hangTime)
					c.commit("with it")
				})
			})
		}
	}
}

func TestCommandRefusedByHungLeaderStaysRefused(t *testing.T) {
	withHangingDisks(t, func(t *testing.T, c *cluster, leader, other *testNode) {
		other.crash()
		leader.hangIn("Append")
		leader.Start("x")
		_, _, err := leader.Propose("refused")
		require.ErrorIs(t, err, ErrDiskHung)
		time.Sleep(hangTime)
		c.commit("y")
		require.NotContains(t, leader.commands(), "refused")
	})
}

func TestHungLeaderGoesOnOnlyWhileItCommits(t *testing.T) {
	withHangingDisks(t, func(t *testing.T, c *cluster, leader, other *testNode) {
		leader.hangIn("Sync")
		c.commit("x")
		time.Sleep(4 * time.Second)
		other.crash()
		_, _, err := leader.Propose("y")
		require.NoError(t, err)
		time.Sleep(7 * time.Second)
		_, _, err = leader.Propose("z")
		require.ErrorIs(t, err, ErrDiskHung)
	})
}

// A course-style service asks for the size of the state, which waits if the Storage has one lock.
func TestHungLeaderGoesOnOnlyWhileItApplies(t *testing.T) {
	withHangingDisks(t, func(t *testing.T, c *cluster, leader, _ *testNode) {
		over := time.Now().Add(hangTime)
		leader.mu.Lock()
		leader.onApply = func(ApplyMsg) { time.Sleep(time.Until(over)) }
		leader.mu.Unlock()
		leader.hangIn("Sync")
		for i := range 8 {
			leader.Start(i)
			time.Sleep(time.Second)
		}
		require.Equal(t, Follower, leader.Status().Role)
		c.commit("without it", leader)
	})
}

func TestRestartWhileDiskHangs(t *testing.T) {
	withHangingDisks(t, func(t *testing.T, c *cluster, _, n *testNode) {
		n.hangIn("Sync")
		c.commit("x", n)
		time.AfterFunc(time.Second, n.Kill)
		_, err := n.ReadIndex(t.Context())
		require.ErrorIs(t, err, ErrKilled)
		n.restartOn(n.ps)
		require.ErrorIs(t, n.Err(), ErrDiskHung)
		time.Sleep(hangTime)
		n.restartOn(n.ps)
		c.commit("y")
	})
}
