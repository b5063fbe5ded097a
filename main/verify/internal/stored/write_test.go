package stored

import (
	"context"
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/shardctrler"
	"6.824/shardkv"
)

var writeTo = flag.String("write", "", "write this release's disks to the empty folder `DIR`")

type client interface {
	Get(ctx context.Context, key string) (string, int64, error)
	Put(ctx context.Context, key, value string) (int64, error)
	PutIf(ctx context.Context, key, value string, version int64) (int64, error)
	Append(ctx context.Context, key, value string) (int64, error)
	Delete(ctx context.Context, key string) error
	DeleteIf(ctx context.Context, key string, version int64) error
}

const (
	rounds   = 10      // one per shard
	firstKey = "first" // the first client appends to it in each round; in shard 2
	largeKey = "data"  // in shard 0
)

var largeValue = strings.Repeat("x", 17<<10) // moves in two pieces

func key(round int, name string) string { return fmt.Sprint(round, "/", name) }

// writeRound logs each kind of write, with and without success.
func writeRound(t *testing.T, round int, first, ck client) {
	ctx := t.Context()
	ok := func(_ int64, err error) { require.NoError(t, err) }
	ok(first.Append(ctx, firstKey, fmt.Sprint(round)))
	ok(ck.PutIf(ctx, key(round, "kept"), "值", 0))
	ok(ck.Append(ctx, key(round, "kept"), "\xff"))
	_, err := ck.PutIf(ctx, key(round, "kept"), "wrong", 1)
	require.Error(t, err)
	require.Error(t, ck.DeleteIf(ctx, key(round, "kept"), 1))
	ok(ck.Put(ctx, key(round, "deleted"), "x"))
	require.NoError(t, ck.Delete(ctx, key(round, "deleted")))
	ok(ck.Put(ctx, key(round, "empty"), ""))
}

// configs returns all of the controller's configurations as text.
func configs(ctx context.Context, c *cluster) string {
	var b strings.Builder
	for num, ck := 0, shardctrler.NewClient(c.ends("ctrl")); ; num++ {
		config, err := ck.Query(ctx, num)
		require.NoError(c.t, err)
		if config.Num != num {
			return b.String()
		}
		fmt.Fprintln(&b, config.Num, config.Shards, config.Groups)
	}
}

// TestWrite writes test data. The network loses replies, so the logs have repeated requests.
func TestWrite(t *testing.T) {
	if *writeTo == "" {
		t.Skip("needs -write")
	}
	withCluster(t, *writeTo, writeStore)
	withCluster(t, *writeTo, writeShardedStore)
}

// writeStore leaves kv-3 so far behind that it needs a snapshot.
func writeStore(t *testing.T, c *cluster) {
	c.start("kv")
	c.lead(t.Context(), "kv", 0) // so that it keeps its whole log
	first := kvraft.NewClient(c.ends("kv"))
	for round := range rounds {
		writeRound(t, round, first, kvraft.NewClient(c.ends("kv")))
		c.net.Reliable(false)
		if round == 3 {
			c.servers["kv-3"].Kill()
		}
	}
	c.save()
}

// writeShardedStore stops while group 1 leaves: group 2 has just logged the large value or a piece
// of it, and group 3 has received nothing.
func writeShardedStore(t *testing.T, c *cluster) {
	c.start("ctrl", "g1", "g2", "g3")
	ctx, ctrl := t.Context(), shardctrler.NewClient(c.ends("ctrl"))
	ok := func(_ any, err error) { require.NoError(t, err) }
	for _, group := range []string{"ctrl", "g1", "g2", "g3"} {
		c.lead(ctx, group, 0)
	}
	ok(ctrl.Join(ctx, joining(1)))
	first := shardkv.NewClient(c.ends("ctrl"), c.end)
	for round := range rounds {
		writeRound(t, round, first, shardkv.NewClient(c.ends("ctrl"), c.end))
		c.net.Reliable(false)
		switch round {
		case 1:
			ok(ctrl.Leave(ctx, []int{1}))
			ok(ctrl.Join(ctx, joining(1)))
		case 2, 3:
			ok(ctrl.Join(ctx, joining(round)))
		case 5:
			ok(ctrl.Move(ctx, 2, 2))
		case 7:
			ok(ctrl.Move(ctx, 2, 1))
		}
	}
	_, err := ctrl.Join(ctx, joining(1))
	require.Error(t, err)
	if later, can := any(ctrl).(interface {
		Replace(context.Context, int, []string) (int, error)
	}); can {
		ok(later.Replace(ctx, 2, []string{"g2-2", "g2-1", "g2-0"}))
	}
	ok(shardkv.NewClient(c.ends("ctrl"), c.end).Put(ctx, largeKey, largeValue))
	time.Sleep(5 * time.Second)
	c.write("configs.txt", []byte(configs(ctx, c)))
	for _, name := range groups["g3"] {
		c.net.DeleteServer(name + "/shards")
	}
	go ctrl.Leave(ctx, []int{1})
	for ms := 0; c.disk("g2-1").SnapshotSize() < 15<<10; ms++ {
		require.Less(t, ms, 5000, "g2-1 has taken no snapshot; run again")
		time.Sleep(time.Millisecond)
	}
	c.save()
}
