package raft

import (
	"bytes"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestStartDoesNotWaitForAWrite(t *testing.T) {
	withHangingDisks(t, func(t *testing.T, c *cluster, leader, _ *testNode) {
		c.commit("first")
		leader.hangIn("Append")
		first, _, _ := leader.Start("the loop waits for this")
		time.Sleep(time.Millisecond)
		began := time.Now()
		for i := 1; i <= 3; i++ {
			index, _, ok := leader.Start(i)
			require.True(t, ok)
			require.Equal(t, first+i, index)
		}
		require.Zero(t, time.Since(began))
	})
}

// A leader appends entries of its own for a read and for each step of a change of the members. No
// such entry takes an index that Start has returned.
func TestStartReturnsTheIndexAtWhichACommandIsApplied(t *testing.T) {
	inBubble(t, 5, func(t *testing.T, c *cluster) {
		leader, follower, _ := c.running()
		var mu sync.Mutex
		var callers sync.WaitGroup
		promised := map[int]any{}
		for caller := range 4 {
			callers.Go(func() {
				for i := range 100 {
					command := fmt.Sprint(caller, "/", i)
					index, _, ok := leader.Start(command)
					mu.Lock()
					if ok {
						promised[index] = command
					}
					mu.Unlock()
					time.Sleep(time.Duration(i%3) * time.Millisecond)
				}
			})
		}
		_, err := leader.ReadIndex(t.Context())
		require.NoError(t, err)
		for _, voters := range [][]int{{leader.id, follower.id}, {0, 1, 2, 3, 4}} {
			require.NoError(t, leader.Change(t.Context(), Members{Voters: voters}))
		}
		callers.Wait()
		c.commit("last")
		require.Len(t, promised, 4*100)
		for _, m := range leader.messages() {
			if command, ok := promised[m.CommandIndex]; ok {
				require.Equal(t, command, m.Command)
			}
		}
	})
}

// A large command goes through the mailbox, and the small ones behind it must not overtake it.
func TestOffersKeepTheirOrder(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		leader, _, _ := c.running()
		c.commit("first")
		sizes := []int{1, 2, 600 << 10, 3, 300 << 10, 301 << 10, 4}
		for _, size := range sizes {
			require.NoError(t, leader.Offer(make(Raw, size)))
		}
		c.commit("last")
		var got []int
		for _, command := range leader.commands() {
			if raw, ok := command.(Raw); ok {
				got = append(got, len(raw))
			}
		}
		require.Equal(t, sizes, got)
	})
}

// leadingAlone returns the driver of a cluster of one, whose turns the test takes. Call it in a
// bubble, where no timer fires between the turns.
func leadingAlone(t *testing.T) *driver {
	d := stillLoop(t, MakePersister())
	d.rf.peers = d.rf.peers[:1]
	d, err := d.rf.restore(MakePersister())
	require.NoError(t, err)
	for range 2 {
		d.turn(d.node.Deadline(), nil)
	}
	require.Equal(t, Leader, d.published.Role)
	return d
}

func TestCommandsOfABatchNeedNoAllocation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, command := leadingAlone(t), make(Raw, 20)
		const batch = 1000
		applied := 0
		allocations := testing.AllocsPerRun(20, func() {
			for range batch {
				_ = d.rf.Offer(command)
			}
			d.turn(d.now, nil)
			for _, raw, _ := d.rf.NextRaw(); raw != nil; _, raw, _ = d.rf.NextRaw() {
				applied++
			}
		})
		require.Equal(t, 21*batch, applied)
		require.Less(t, allocations, float64(batch/50))
	})
}

// The log keeps many commands in one block, which a single command must not keep alive.
func TestACommandOfNextIsNoPartOfTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := leadingAlone(t)
		require.NoError(t, d.rf.Offer(Raw("command")))
		d.turn(d.now, nil)
		msg, _ := d.rf.Next()
		clear(msg.Command.(Raw))
		log := slices.Collect(d.node.Log())
		require.True(t, bytes.HasSuffix(log[0].Encoded, []byte("command")))
	})
}

// The driver may be held up while the intake is paused, for example by a logger.
func TestKillReleasesTheCallersOfAPausedIntake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := leadingAlone(t)
		d.extra.admission.pauseIntake()
		refused := make(chan error)
		go func() { refused <- d.rf.Offer(Raw("x")) }()
		synctest.Wait()
		d.rf.Kill()
		require.ErrorIs(t, <-refused, ErrKilled)
	})
}
