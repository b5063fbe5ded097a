package shardkv

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
)

func TestServerIsDialedUntilItHasAnEnd(t *testing.T) {
	founder, later := new(labrpc.ClientEnd), new(labrpc.ClientEnd)
	c := rsm.Config{Servers: []*labrpc.ClientEnd{founder}}
	require.Nil(t, peersOf(c)(1))
	answers := []*labrpc.ClientEnd{nil, later}
	c.Raft.Dial = func(int) (end *labrpc.ClientEnd) {
		require.NotEmpty(t, answers, "dialed again")
		end, answers = answers[0], answers[1:]
		return end
	}
	peer := peersOf(c)
	require.Same(t, founder, peer(0))
	require.Nil(t, peer(1))
	require.Same(t, later, peer(1))
	require.Same(t, later, peer(1))
}

func TestRaftAndProbesShareTheirEnds(t *testing.T) {
	withRig(t, 1, func(r *rig) {
		ctx, cancel := context.WithTimeout(r.Context(), time.Second)
		defer cancel()
		require.Error(r, r.kv.rf.Change(ctx, raft.Members{Voters: []int{0, 1}}), "1 is down")
		require.EqualValues(r, 1, r.dialed.Load())
		require.NotNil(r, r.kv.peer(1))
		require.EqualValues(r, 1, r.dialed.Load())
	})
}

// The numbers of goroutines and of calls in concurrently.
const callers, rounds = 3, 8

// concurrently calls f from several goroutines, for each round.
func concurrently(f func(caller, round int)) {
	var all sync.WaitGroup
	for caller := range callers {
		all.Go(func() {
			for round := range rounds {
				f(caller, round)
			}
		})
	}
	all.Wait()
}

// slowDialer counts the ends that it makes. It is so slow that a mutex which is held meanwhile
// turns fair, and lets another caller in whenever it is unlocked.
type slowDialer struct{ made int }

func (d *slowDialer) dial() *labrpc.ClientEnd {
	time.Sleep(2 * time.Millisecond)
	d.made++
	return new(labrpc.ClientEnd)
}

func TestConcurrentCallersDialOnce(t *testing.T) {
	var d slowDialer
	peer := peersOf(rsm.Config{Raft: raft.Config{
		Dial: func(int) *labrpc.ClientEnd { return d.dial() }}})
	concurrently(func(_, id int) { peer(id) })
	require.Equal(t, rounds, d.made)

	g := newGroups(func(string) *labrpc.ClientEnd { return d.dial() })
	concurrently(func(_, gid int) { g.of(gid, serversOf(gid)) })
	require.Equal(t, rounds+3*rounds, d.made)
}

func TestEachCallerGetsTheServersThatItNames(t *testing.T) {
	var d slowDialer
	g := newGroups(func(string) *labrpc.ClientEnd { return d.dial() })
	var got [callers][rounds]*clerk.Servers
	concurrently(func(caller, round int) {
		got[caller][round] = g.of(1, []string{fmt.Sprint(caller, round)})
	})
	distinct := map[*clerk.Servers]bool{}
	for caller := range got {
		for _, servers := range got[caller] {
			distinct[servers] = true
		}
	}
	require.Len(t, distinct, callers*rounds)
}
