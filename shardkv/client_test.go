package shardkv

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft/store"
	"6.824/shardctrler"
)

// Clerks append while all shards move to another group.
func TestClerksDuringMoves(t *testing.T) {
	d := realTime(t, 1000, 100, 101)
	admin := shardctrler.MakeClerk(d.dialAll("admin", ctrler))
	admin.Join(groupsOf(100))
	var writers sync.WaitGroup
	for w := range 4 {
		ck := d.clerk(fmt.Sprint("writer ", w))
		writers.Go(func() {
			for i := range 25 {
				ck.Append(strconv.Itoa(w), fmt.Sprint(i, " "))
			}
		})
	}
	admin.Join(groupsOf(101))
	admin.Leave([]int{100})
	writers.Wait()
	want := ""
	for i := range 25 {
		want += fmt.Sprint(i, " ")
	}
	ck := d.clerk("reader")
	for w := range 4 {
		require.Equal(t, want, ck.Get(strconv.Itoa(w)))
	}
	require.Equal(t, "", ck.Get("no such key"))
}

// A group deletes from its disks what it has handed over, if it takes a snapshot after every
// entry, as in the course's TestChallenge1Delete. No later entry triggers the deletion.
func TestMovedShardsAreDeleted(t *testing.T) {
	const size = 100_000
	d := realTime(t, 1, 100, 101)
	admin := shardctrler.MakeClerk(d.dialAll("admin", ctrler))
	admin.Join(groupsOf(100))
	ck := d.clerk("client")
	for shard := range nShards {
		ck.Put(keyOf(shard), string(make([]byte, size)))
	}
	stored := func() (bytes int) {
		for _, p := range d.persisters {
			bytes += p.RaftStateSize() + p.SnapshotSize()
		}
		return bytes
	}
	for round := range 6 {
		to := 100 + (round+1)%2
		admin.Join(groupsOf(to))
		admin.Leave([]int{201 - to})
		for shard := range nShards {
			require.Len(t, ck.Get(keyOf(shard)), size)
		}
		oneCopy := func() bool { return stored() < 3*(nShards+1)*size } // at each of three servers
		require.Eventually(t, oneCopy, 30*time.Second, 10*time.Millisecond, "round %d", round)
	}
}

func TestClient(t *testing.T) {
	d := realTime(t, 1000, 100)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	c := d.client("client")
	short, end := context.WithTimeout(ctx, 700*time.Millisecond)
	_, err := c.Put(short, "a", "0")
	end()
	require.ErrorIs(t, err, context.DeadlineExceeded, "no group serves the shard")
	require.NotErrorIs(t, err, ErrMaybe, "no request was sent")

	admin := d.admin()
	num, err := admin.Join(ctx, groupsOf(100))
	require.NoError(t, err)
	require.Equal(t, 1, num)
	_, err = admin.Join(ctx, groupsOf(100))
	require.ErrorIs(t, err, shardctrler.ErrGroupExists)
	_, err = admin.Leave(ctx, []int{7})
	require.ErrorIs(t, err, shardctrler.ErrNoGroup)
	_, err = admin.Move(ctx, 10, 100)
	require.ErrorIs(t, err, shardctrler.ErrBadShard)
	_, err = admin.Join(ctx, nil)
	require.ErrorIs(t, err, shardctrler.ErrBadGroup)

	_, _, err = c.Get(ctx, "a")
	require.ErrorIs(t, err, ErrNotFound)
	version, err := c.Put(ctx, "a", "1")
	require.NoError(t, err)
	require.EqualValues(t, 1, version)
	version, err = c.Append(ctx, "a", "2")
	require.NoError(t, err)
	require.EqualValues(t, 2, version)
	_, err = c.PutIf(ctx, "a", "x", 1)
	require.ErrorIs(t, err, ErrVersion)
	_, err = c.PutIf(ctx, "b", "x", 7)
	require.ErrorIs(t, err, ErrNotFound)
	version, err = c.PutIf(ctx, "b", "x", 0)
	require.NoError(t, err)
	require.EqualValues(t, 1, version)
	require.ErrorIs(t, c.DeleteIf(ctx, "a", 1), ErrVersion)
	value, version, err := c.Get(ctx, "a")
	require.NoError(t, err)
	require.Equal(t, "12", value)
	require.EqualValues(t, 2, version)
	pairs, err := c.Scan(ctx, "a", "", 0)
	require.NoError(t, err)
	require.Len(t, pairs, 1)
	_, err = c.Scan(ctx, "", "", 0)
	require.ErrorIs(t, err, ErrNoPrefix)
	require.NoError(t, c.Delete(ctx, "a"))
	require.ErrorIs(t, c.Delete(ctx, "a"), ErrNotFound)
	_, err = c.Put(ctx, string(make([]byte, store.MaxKey+1)), "")
	require.ErrorIs(t, err, ErrTooLarge)
	_, err = c.Put(ctx, "", string(make([]byte, store.MaxValue)))
	require.NoError(t, err)
	_, err = c.Append(ctx, "", "x")
	require.ErrorIs(t, err, ErrTooLarge)
}

// Without a controller, Client returns an error, and Clerk, whose API has none, panics.
func TestNoServers(t *testing.T) {
	c := NewClient(nil, nil)
	_, _, err := c.Get(t.Context(), "k")
	require.ErrorIs(t, err, ErrNoServers)
	_, err = c.Put(t.Context(), "k", "v")
	require.ErrorIs(t, err, ErrNoServers)
	require.NotErrorIs(t, err, ErrMaybe)
	ck := MakeClerk(nil, nil)
	require.PanicsWithError(t, `the clerk's Append of key "k": the list of servers is empty`,
		func() { ck.Append("k", "v") })
	require.Panics(t, func() { ck.Get("k") })
}
