package shardkv_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/kvraft/testdata/swarm"
	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/rsm/rsmtest"
	"6.824/shardctrler"
	"6.824/shardkv"
)

func init() { suite.Add(swarm.Scenario(50, swarmStore)) }

// The body is in ../kvraft/testdata/swarm.
func TestWholeSwarm(t *testing.T) { suite.Test(t) }

// swarmShards is the operator of a sharded store. A group's gid is its index in services.
type swarmShards struct {
	*swarm.Run
	services []*swarm.Service // the controller, and the groups
	joined   []int

	mu     sync.Mutex
	latest map[int]shardkv.Transition // by gid
}

func swarmStore(run *swarm.Run) swarm.Store {
	ctrler := run.AddService("ctrler", func(p swarm.Peer) swarm.Server {
		return shardctrler.StartServer(p.Ends, p.Me, p.Persister, p.Configure)
	})
	s := &swarmShards{Run: run, services: []*swarm.Service{ctrler},
		latest: map[int]shardkv.Transition{}}
	for range swarm.OneOf(run.Rand("groups"), 1, 2, 2, 2, 2, 2, 3, 3) {
		s.addGroup()
	}
	return swarm.Store{Services: s.services, Shards: s, NewClient: s.newClient}
}

// newClient returns a client that gets the controller's servers as ends, or else as numbers.
func (s *swarmShards) newClient(d rsmtest.Dialer) swarm.Client {
	if d.Ends == nil || d.Rand.IntN(4) > 0 {
		return shardkv.NewClient(d.Ends, d.Dial)
	}
	c := shardkv.NewClient(nil, d.Dial)
	c.Follow(d.DialID)
	c.Learn(s.services[0].Members().Voters)
	return c
}

func (s *swarmShards) addGroup() {
	gid, ctrler := len(s.services), s.services[0]
	listed := s.Rand("ListCtrler").IntN(3) == 0
	group := s.AddService(fmt.Sprint("g", gid), func(p swarm.Peer) swarm.Server {
		var ends []*labrpc.ClientEnd
		for _, name := range ctrler.Voters() {
			ends = append(ends, p.Dial(name))
		}
		if listed && p.Me%2 == 0 {
			ends = nil
		}
		return shardkv.StartServer(p.Ends, p.Me, p.Persister, p.MaxRaftState, gid, ends, p.Dial,
			func(c *shardkv.Config) {
				p.Configure(&c.Config)
				c.DialCtrler = func(i int) *labrpc.ClientEnd { return p.Dial(ctrler.Servers[i]) }
				if listed {
					c.ListCtrler = func() []int { return ctrler.Members().Voters }
				}
				c.Observe = s.observe
			})
	})
	group.SetMembers = func(ctx context.Context, leader swarm.Server, to raft.Members) error {
		return leader.(*shardkv.ShardKV).Change(ctx, to, group.Names(to.Voters...))
	}
	s.services = append(s.services, group)
}

func (s *swarmShards) observe(t shardkv.Transition) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t.Moves > s.latest[t.GID].Moves {
		s.latest[t.GID] = t
	}
}

// admin returns a new client of the controller.
func (s *swarmShards) admin() *shardctrler.Client {
	d := s.services[0].Dialer(swarm.OperatorName)
	c := shardctrler.NewClient(d.Ends)
	c.Follow(d.DialID)
	return c
}

func (s *swarmShards) Draw(r *rand.Rand, key string) []swarm.Change {
	var outside []int
	for gid := 1; gid < len(s.services); gid++ {
		if !slices.Contains(s.joined, gid) {
			outside = append(outside, gid)
		}
	}
	switch n := r.IntN(8); {
	case len(s.joined) == 0:
		return []swarm.Change{{Kind: swarm.Join, Services: outside}}
	case n == 0: // for a moment, no shard has an owner
		return []swarm.Change{{Kind: swarm.Leave, Services: slices.Clone(s.joined)},
			{Kind: swarm.Join, Services: []int{1 + r.IntN(len(s.services)-1)}}}
	case n == 1 && len(s.joined) > 1:
		return []swarm.Change{{Kind: swarm.Leave, Services: []int{swarm.OneOf(r, s.joined...)}}}
	case len(outside) > 0 && (n < 4 || len(s.joined) == 1):
		return []swarm.Change{{Kind: swarm.Join, Services: []int{swarm.OneOf(r, outside...)}}}
	}
	move := swarm.Change{Kind: swarm.Move}
	if key != "" {
		move.Shard = int(key[0]) % shardctrler.NShards
	}
	for range s.joined { // prefer a group that does not have the shard
		move.Services = []int{swarm.OneOf(r, s.joined...)}
		if s.transition(move.Services[0]).States[move.Shard] == shardkv.Absent {
			break
		}
	}
	return []swarm.Change{move}
}

// Apply repeats a change until the controller has answered it. The controller refuses a change
// that it has made already, or that is invalid in a shrunk run. So its error is not checked, but
// the result is, by checkChange and Settle.
func (s *swarmShards) Apply(c swarm.Change) {
	ctx, admin := context.Background(), s.admin()
	for err := shardctrler.ErrMaybe; errors.Is(err, shardctrler.ErrMaybe); {
		switch c.Kind {
		case swarm.Move:
			_, err = admin.Move(ctx, c.Shard, c.Services[0])
		case swarm.Leave:
			_, err = admin.Leave(ctx, c.Services)
			s.joined = slices.DeleteFunc(s.joined,
				func(gid int) bool { return slices.Contains(c.Services, gid) })
		case swarm.Join:
			_, err = admin.Join(ctx, s.serversOf(c.Services))
			s.joined = append(s.joined, c.Services...)
			slices.Sort(s.joined)
			s.joined = slices.Compact(s.joined)
		}
	}
	s.checkChange(admin, c)
}

// checkChange requires that a shard is assigned where it was moved, and that a group that has just
// left is dispensable only if it has no shards.
func (s *swarmShards) checkChange(admin *shardctrler.Client, c swarm.Change) {
	ctx, gid := context.Background(), c.Services[0]
	switch {
	case c.Kind == swarm.Move && slices.Contains(s.joined, gid):
		config, err := admin.Query(ctx, -1)
		require.NoError(s, err)
		require.Equal(s, gid, config.Shards[c.Shard], "the owner of the moved shard %d", c.Shard)
	case c.Kind == swarm.Leave:
		if dispensable, _ := admin.Dispensable(ctx, gid); dispensable {
			require.Zero(s, s.transition(gid).States, "the shards of dispensable group %d", gid)
		}
	}
}

func (s *swarmShards) serversOf(gids []int) map[int][]string {
	servers := map[int][]string{}
	for _, gid := range gids {
		servers[gid] = s.services[gid].Voters()
	}
	return servers
}

func (s *swarmShards) transition(gid int) shardkv.Transition {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.latest[gid]
}

// Settle requires that the controller names each group's servers, and that each group comes to
// serve its shards and to keep no others.
func (s *swarmShards) Settle() {
	ctx, cancel := context.WithTimeout(context.Background(), 3*swarm.Patience)
	defer cancel()
	admin := s.admin()
	config, err := admin.Query(ctx, -1)
	s.Yield()
	require.NoError(s, err)
	require.Equal(s, s.serversOf(s.joined), config.Groups, "the controller's groups")
	want := make([]shardkv.GroupStatus, len(s.services))
	for shard, gid := range config.Shards {
		want[gid].States[shard] = shardkv.Serving
	}
	for gid := 1; gid < len(s.services); gid++ {
		settled := s.Eventually(swarm.Patience, func() bool {
			t := s.transition(gid)
			return t.Num == config.Num && t.States == want[gid].States
		})
		s.Ensure(settled, sim.CheckLiveness, "the moves to %+v don't end: %+v", config,
			s.transition(gid))
	}
	d := s.services[0].Dialer(swarm.OperatorName)
	client := shardkv.NewClient(d.Ends, d.Dial)
	for gid := 1; gid < len(s.services); gid++ {
		var status shardkv.GroupStatus
		ready := s.Eventually(swarm.Patience, func() bool {
			status, err = client.Status(ctx, gid, s.services[gid].Voters())
			s.Yield()
			want[gid].Num, want[gid].Cluster = config.Num, status.Cluster
			return err != nil || status == want[gid]
		})
		s.Ensure(ready && err == nil, sim.CheckLiveness, "group %d has the status %+v, %v", gid,
			status, err)
		if !slices.Contains(s.joined, gid) {
			dispensable := s.Eventually(swarm.Patience, func() bool {
				ok, err := admin.Dispensable(ctx, gid)
				s.Yield()
				return ok || errors.Is(err, shardctrler.ErrNoGroup) // it has never joined
			})
			s.Ensure(dispensable, sim.CheckLiveness, "group %d has left, but is still needed", gid)
		}
	}
}
