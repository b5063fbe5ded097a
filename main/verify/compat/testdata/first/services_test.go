package first

import (
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/labrpc"
	"6.824/pow"
	chain "6.824/pow/consensus"
	"6.824/raft"
	"6.824/raft/consensus"
	"6.824/raft/rsm"
	"6.824/shardctrler"
	"6.824/shardkv"
)

func seeded() *rand.Rand { return rand.New(rand.NewPCG(1, 2)) }

// alone returns the peers of a cluster of one.
func alone() []*labrpc.ClientEnd { return make([]*labrpc.ClientEnd, 1) }

// serve puts a server on the network and returns an end to it.
func serve(net *labrpc.Network, name string, receiver any) []*labrpc.ClientEnd {
	server := labrpc.MakeServer()
	server.AddService(labrpc.MakeService(receiver))
	net.AddServer(name, server)
	end := net.MakeEnd(name)
	net.Connect(name, name)
	net.Enable(name, true)
	return []*labrpc.ClientEnd{end}
}

type host struct{ gates atomic.Int64 }

func (h *host) Pace() float64 { return 1 }
func (h *host) Gate()         { h.gates.Add(1) }

func TestRaftOptions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var machine host
		var log strings.Builder
		var terms, roleTerms [2]int
		random := seeded()
		debug := slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug})
		options := []raft.Option{
			raft.WithRand(random), raft.WithHost(&machine), raft.WithLogger(slog.New(debug)),
			raft.WithSnapshotChunk(100),
		}
		for i := range terms {
			options = append(options,
				raft.WithObserver(func(t raft.Transition) { terms[i] = t.Term }),
				raft.WithRoleObserver(func(term int, _ bool) { roleTerms[i] = term }))
		}
		rf := raft.Make(alone(), 0, raft.MakePersister(), make(chan raft.ApplyMsg, 9), options...)
		time.Sleep(time.Second)
		rf.Kill()
		synctest.Wait()
		require.Equal(t, [2]int{1, 1}, terms, "observers add up")
		require.Equal(t, [2]int{1, 1}, roleTerms)
		require.Positive(t, machine.gates.Load())
		require.NotEqual(t, seeded().Uint64(), random.Uint64())
		require.NotEmpty(t, log.String())
	})
}

func TestHeartbeatLongerThanElection(t *testing.T) {
	rf := raft.Make(alone(), 0, raft.MakePersister(), nil, raft.WithTiming(time.Second, time.Hour))
	defer rf.Kill()
	require.ErrorContains(t, rf.Err(), "1h0m0s")
	require.ErrorContains(t, rf.Err(), "1s")
}

func TestConsensusPeers(t *testing.T) {
	for peers, role := range map[int]consensus.Role{1: raft.Leader, 3: consensus.PreCandidate} {
		n, err := consensus.New(consensus.Config{Peers: peers, Rand: seeded()}, consensus.Restored{
			HardState: consensus.HardState{VotedFor: -1},
		})
		require.NoError(t, err)
		n.Step(time.Minute, consensus.Tick{})
		require.Equal(t, role, n.Status().Role)
	}
}

func TestStoreSessions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var machine host
		options := []kvraft.Option{func(c *rsm.Config) { c.Gate = machine.Gate }}
		kv := kvraft.StartKVServer(alone(), 0, raft.MakePersister(), -1, options...)
		defer kv.Kill()
		time.Sleep(time.Second)
		var reply kvraft.OpenReply
		kv.Open(&kvraft.OpenArgs{}, &reply)
		require.Positive(t, reply.Session)
		require.Positive(t, machine.gates.Load())
	})
}

func TestShards(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(time.Minute) // for calls in flight
		net := labrpc.MakeNetwork()
		defer net.Cleanup()
		ctrler := shardctrler.StartServer(alone(), 0, raft.MakePersister())
		defer ctrler.Kill()
		ends := serve(net, "ctrler", ctrler)
		groups := map[int][]string{7: {"server"}}
		shardctrler.MakeClerk(ends).Join(groups)

		var reply shardctrler.QueryReply
		require.True(t, ends[0].Call("ShardCtrler.Query", &shardctrler.QueryArgs{Num: -1}, &reply))
		require.Equal(t, groups, reply.Config.Groups)
		number, err := shardctrler.NewClient(ends).Number(t.Context())
		require.NoError(t, err)
		require.Positive(t, number)

		var machine host
		var observed atomic.Bool
		server := shardkv.StartServer(alone(), 0, raft.MakePersister(), -1, 7, ends, nil,
			shardkv.WithConfig(func(c *rsm.Config) { c.Gate = machine.Gate }),
			shardkv.WithObserver(func(shardkv.Transition) { observed.Store(true) }))
		defer server.Kill()
		time.Sleep(5 * time.Second)
		require.True(t, observed.Load())
		require.Positive(t, machine.gates.Load())
	})
}

func TestClosedNetwork(t *testing.T) {
	calls := 0
	net := labrpc.NewNetwork(labrpc.Options{Closed: func() { calls++ }})
	end := net.MakeEnd("end")
	require.False(t, end.Call("Nobody.Home", 1, new(int)))
	require.Zero(t, calls)
	net.Cleanup()
	require.False(t, end.Call("Nobody.Home", 1, new(int)))
	require.Equal(t, 1, calls)
}

func TestLedgerObserver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var observed atomic.Bool
		node, err := pow.Make(pow.Config{
			Params: chain.Lab(), Name: "miner", Rand: seeded(), HashRate: 100,
			Host: pow.Host(new(host)), Observer: func(pow.Event) { observed.Store(true) },
		})
		require.NoError(t, err)
		defer node.Kill()
		require.Eventually(t, observed.Load, time.Hour, time.Second)
	})
}
