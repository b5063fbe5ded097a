package kvraft_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/labrpc"
)

// start starts a store for one test.
func start(tb testing.TB, maxraftstate int) (dial func(from string) []*labrpc.ClientEnd) {
	dial, stop := startStore(maxraftstate)
	tb.Cleanup(stop)
	return dial
}

func TestOperations(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	c := kvraft.NewClient(start(t, 1000)("client"))
	_, _, err := c.Get(ctx, "a")
	require.ErrorIs(t, err, kvraft.ErrNotFound)
	version, err := c.Put(ctx, "a", "1")
	require.NoError(t, err)
	require.EqualValues(t, 1, version)
	version, err = c.Append(ctx, "a", "2")
	require.NoError(t, err)
	require.EqualValues(t, 2, version)
	_, err = c.PutIf(ctx, "a", "x", 1)
	require.ErrorIs(t, err, kvraft.ErrVersion)
	_, err = c.PutIf(ctx, "b", "x", 7)
	require.ErrorIs(t, err, kvraft.ErrNotFound)
	version, err = c.PutIf(ctx, "a", "", 2)
	require.NoError(t, err)
	require.EqualValues(t, 3, version)
	value, version, err := c.Get(ctx, "a")
	require.NoError(t, err)
	require.Equal(t, "", value)
	require.EqualValues(t, 3, version)
	for i := range 30 {
		_, err = c.Put(ctx, fmt.Sprintf("k%02d", i), fmt.Sprint(i))
		require.NoError(t, err)
	}
	_, err = c.Put(ctx, "", "the empty key")
	require.NoError(t, err)
	pairs, err := c.Scan(ctx, "k1", "", 3)
	require.NoError(t, err)
	require.Equal(t, []kvraft.Pair{
		{Key: "k10", Value: "10", Version: 1},
		{Key: "k11", Value: "11", Version: 1},
		{Key: "k12", Value: "12", Version: 1},
	}, pairs)
	require.NoError(t, c.DeleteIf(ctx, "a", 3))
	require.ErrorIs(t, c.Delete(ctx, "a"), kvraft.ErrNotFound)
	_, err = c.Put(ctx, string(make([]byte, kvraft.MaxKey+1)), "")
	require.ErrorIs(t, err, kvraft.ErrTooLarge)
	_, err = c.Put(ctx, "\xff\x00", string(make([]byte, kvraft.MaxValue)))
	require.NoError(t, err)
	_, err = c.Append(ctx, "\xff\x00", "x")
	require.ErrorIs(t, err, kvraft.ErrTooLarge)
}

func TestLockExcludes(t *testing.T) {
	t.Parallel()
	dial := start(t, -1)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var holders, acquired int
	var clients sync.WaitGroup
	for i := range 4 {
		owner := fmt.Sprint("owner ", i)
		lock := kvraft.NewLock(kvraft.NewClient(dial(owner)), "lock", owner)
		clients.Go(func() {
			for range 5 {
				require.NoError(t, lock.Acquire(ctx))
				holders++ // unsynchronized on purpose: the race detector checks the lock
				acquired++
				require.Equal(t, 1, holders)
				holders--
				require.NoError(t, lock.Release(ctx))
			}
		})
	}
	clients.Wait()
	require.Equal(t, 20, acquired)
	require.Error(t, kvraft.NewLock(kvraft.NewClient(dial("other")), "lock", "other").Release(ctx))
}

func TestOperationsEndWithTheirContext(t *testing.T) {
	t.Parallel()
	net := labrpc.MakeNetwork()
	defer net.Cleanup()
	c := kvraft.NewClient([]*labrpc.ClientEnd{net.Dial("client", "no such server")})
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err := c.Put(ctx, "a", "b")
	require.ErrorIs(t, err, context.DeadlineExceeded)
	_, _, err = c.Get(ctx, "a")
	require.ErrorIs(t, err, context.DeadlineExceeded)
}

// Without servers, Client returns an error, and Clerk, whose API has none, panics.
func TestNoServers(t *testing.T) {
	c := kvraft.NewClient(nil)
	_, _, err := c.Get(t.Context(), "k")
	require.ErrorIs(t, err, kvraft.ErrNoServers)
	_, err = c.Put(t.Context(), "k", "v")
	require.ErrorIs(t, err, kvraft.ErrNoServers)
	require.NotErrorIs(t, err, kvraft.ErrMaybe)
	ck := kvraft.MakeClerk(nil)
	require.PanicsWithError(t, `the clerk's Append of key "k": the list of servers is empty`,
		func() { ck.Append("k", "v") })
	require.Panics(t, func() { ck.Get("k") })
}
