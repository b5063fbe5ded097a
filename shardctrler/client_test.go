package shardctrler

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm"
)

// Without servers, Client returns an error, and Clerk, whose API has none, panics.
func TestNoServers(t *testing.T) {
	c := NewClient(nil)
	_, err := c.Query(t.Context(), -1)
	require.ErrorIs(t, err, ErrNoServers)
	_, err = c.Leave(t.Context(), []int{1})
	require.ErrorIs(t, err, ErrNoServers)
	require.NotErrorIs(t, err, ErrMaybe)
	ck := MakeClerk(nil)
	require.PanicsWithError(t, "the clerk's Join: the list of servers is empty",
		func() { ck.Join(map[int][]string{1: {"a"}}) })
	require.Panics(t, func() { ck.Query(-1) })
}

// An operator's requests are carried out, and last through a restart from the log or a snapshot.
func TestOperatorsRequestsSurviveRestarts(t *testing.T) {
	for _, limit := range []int{-1, 1} {
		synctest.Test(t, func(t *testing.T) {
			ctx, disk := t.Context(), raft.MakePersister()
			net := labrpc.NewNetwork(labrpc.Options{Settle: synctest.Wait})
			defer net.Cleanup()
			c := NewClient([]*labrpc.ClientEnd{net.Dial("admin", "server")})
			var sc *ShardCtrler
			start := func() {
				sc = StartServer([]*labrpc.ClientEnd{nil}, 0, disk,
					func(c *rsm.Config) { c.MaxRaftState = limit })
				s := labrpc.MakeServer()
				s.AddService(labrpc.MakeService(sc))
				net.AddServer("server", s)
			}
			start()
			defer func() { sc.Kill() }()
			var ids []int64
			done := func(err error) {
				t.Helper()
				require.NoError(t, err)
				id, err := c.UniqueID(ctx)
				require.NoError(t, err)
				require.Positive(t, id)
				require.NotContains(t, ids, id)
				ids = append(ids, id)
				time.Sleep(time.Second) // for the snapshot
				sc.Kill()
				start()
			}
			dispensable := func(gid int) bool {
				yes, err := c.Dispensable(ctx, gid)
				require.NoError(t, err)
				return yes
			}

			_, err := c.Join(ctx, map[int][]string{1: {"a"}, 2: {"b"}})
			done(err)
			done(c.Claim(ctx, 1, 10))
			require.ErrorIs(t, c.Claim(ctx, 1, 11), ErrClaimed)
			done(c.AcceptLoss(ctx, 1, 11))
			require.ErrorIs(t, c.Claim(ctx, 1, 10), ErrClaimed)
			_, err = c.Leave(ctx, []int{1})
			done(err)
			done(c.Relocate(ctx, 1, []string{"c"}))
			require.False(t, dispensable(1), "it has not handed over its shards")
			_, err = c.Report(ctx, 1, Standing{Cluster: 11, Steps: 7, Done: 2, Excused: 1})
			done(err)
			require.True(t, dispensable(1))

			all, err := c.Standings(ctx)
			require.NoError(t, err)
			require.Equal(t, map[int]Standing{1: {11, 7, 2, 1}}, all)
			servers, err := c.Locate(ctx, 1)
			require.NoError(t, err)
			require.Equal(t, []string{"c"}, servers)
			_, err = c.Dispensable(ctx, 3)
			require.ErrorIs(t, err, ErrNoGroup)
			require.Equal(t, limit > 0, disk.SnapshotSize() > 0)
		})
	}
}

// A later release may refuse a request for a reason that this client does not know.
func TestUnknownRefusalIsAnError(t *testing.T) {
	require.ErrorContains(t, refusalOf(result{Err: "ErrLater"}), "ErrLater")
}
