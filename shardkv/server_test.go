package shardkv

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm/service"
	"6.824/shardctrler"
)

// withLeaders calls f with the leaders of the groups 1 and 2, by gid. Only group 1 has joined.
func withLeaders(t *testing.T, f func(*testing.T, *deployment, map[int]*ShardKV)) {
	conditions := labrpc.Conditions{Delay: labrpc.Constant(time.Millisecond)}
	simulated(t, conditions, []int{1, 2}, func(t *testing.T, d *deployment) {
		_, err := d.admin().Join(t.Context(), groupsOf(1))
		require.NoError(t, err)
		time.Sleep(3 * time.Second)
		leaders := map[int]*ShardKV{}
		for _, s := range d.servers {
			if kv, ok := s.(*ShardKV); ok && kv.leads() {
				leaders[kv.gid] = kv
			}
		}
		require.Len(t, leaders, 2)
		f(t, d, leaders)
	})
}

// Each handler refuses a request for another group or store, or for a shard that does not exist.
// None of them reaches the log, where a bad shard would stop every replica.
func TestMisdirectedRequestsAreRefused(t *testing.T) {
	withLeaders(t, func(t *testing.T, _ *deployment, leaders map[int]*ShardKV) {
		kv := leaders[1]
		refusals := func(to service.Addressee, shard int) []service.Refusal {
			var opened service.ResultReply[result]
			kv.Open(&openArgs{Shard: shard, To: to}, &opened)
			var installed installReply
			kv.Install(&installArgs{Num: 1, Shard: shard, To: to}, &installed)
			var status service.ResultReply[GroupStatus]
			kv.Status(&to, &status)
			return []service.Refusal{opened.Refusal, installed.Refusal, status.Refusal}
		}
		last := kv.rf.Status().LastIndex
		for _, to := range []service.Addressee{{Group: 2}, {Cluster: kv.ctrler.Cluster() + 1}} {
			require.Equal(t, slices.Repeat([]service.Refusal{service.WrongCluster}, 3),
				refusals(to, 0))
		}
		for _, shard := range []int{-1, nShards} {
			require.Equal(t, []service.Refusal{service.BadOp, service.BadOp, ""},
				refusals(service.Addressee{}, shard))
		}
		require.Equal(t, last, kv.rf.Status().LastIndex)

		// A sender that names no group must not be told that the shard has arrived at group 2.
		var reply installReply
		leaders[2].Install(&installArgs{Num: 1}, &reply)
		require.Equal(t, service.WrongCluster, reply.Refusal)
	})
}

// Nobody would find a group that has joined if the controller did not learn its new names.
func TestGroupThatHasJoinedIsChangedOnlyWithNames(t *testing.T) {
	withLeaders(t, func(t *testing.T, d *deployment, leaders map[int]*ShardKV) {
		change := func(gid int, names ...string) (voters int, err error) {
			kv := leaders[gid]
			err = kv.Change(t.Context(), raft.Members{Voters: []int{kv.me}}, names)
			members, _ := kv.rf.Members()
			return len(members.Voters), err
		}
		voters, err := change(1)
		require.ErrorIs(t, err, shardctrler.ErrBadGroup)
		require.Equal(t, 3, voters)
		for gid, want := range map[int][]string{1: {"new"}, 2: nil} {
			voters, err = change(gid, "new")
			require.NoError(t, err)
			require.Equal(t, 1, voters)
			names, err := d.admin().Locate(t.Context(), gid)
			require.NoError(t, err)
			require.Equal(t, want, names)
		}
	})
}

func TestClientThatExpectsAnotherStoreIsRefused(t *testing.T) {
	withLeaders(t, func(t *testing.T, d *deployment, leaders map[int]*ShardKV) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		c := d.client("client")
		c.Expect(leaders[1].ctrler.Cluster() + 1)
		_, err := c.Put(ctx, "k", "v")
		require.ErrorIs(t, err, ErrWrongCluster)
		_, err = c.Status(ctx, 1, serversOf(1))
		require.ErrorIs(t, err, ErrWrongCluster)
	})
}

// A second store's group 1 joins with the addresses of the first store's group 1.
func TestNewClerkDoesNotReadAnotherStore(t *testing.T) {
	withLeaders(t, func(t *testing.T, d *deployment, _ map[int]*ShardKV) {
		ctx := context.Background()
		d.clerk("owner").Put("k", "foreign")
		for me, name := range serversOf("other") {
			sc := shardctrler.StartServer(d.dialAll(name, "other"), me, raft.MakePersister())
			d.serve(name, sc, sc.Raft())
		}
		for me, name := range serversOf("own") {
			kv := StartServer(d.dialAll(name, "own"), me, raft.MakePersister(), -1, 1,
				d.dialAll(name, "other"), d.dialer(name))
			d.serve(name, kv, kv.Raft())
		}
		ends, dial := d.dialAll("stranger", "other"), d.dialer("stranger")
		admin := shardctrler.NewClient(ends)
		_, err := admin.Join(ctx, groupsOf(1))
		require.NoError(t, err)

		ck := MakeClerk(ends, dial)
		_, _, err = ck.Client.Get(ctx, "k")
		require.ErrorIs(t, err, ErrWrongCluster)
		value := make(chan string, 1)
		go func() { value <- ck.Get("k") }()
		time.Sleep(10 * time.Second)
		require.Empty(t, value)

		_, err = admin.Replace(ctx, 1, serversOf("own"))
		require.NoError(t, err)
		require.Equal(t, "", <-value)
		ck.Put("k", "own")
		require.Equal(t, "own", ck.Get("k"))
	})
}
