package stored

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/kvraft/store"
	"6.824/labgob/format"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
	"6.824/shardctrler"
	"6.824/shardkv"
)

// A release is a folder of testdata, with the sessions that its first clients got.
type release struct {
	name                    string
	kvSession, shardSession int64
}

var releases = []release{{"b045d1c", 1, 3}, {"4ec09759", 1, 1}, {"184a5fc5", 8034371, 7322155},
	{"599c6425", 10630696, 4391135}, {"33380b72", 9196666, 15100608},
	{"3be58358", 14799293, 13085889}, {"08ad94e6", 8329908, 1418247},
	{"fe66a795", 12703347, 14280355}, {"5710c6de", 16498499, 10136321}}

func eachRelease(t *testing.T, f func(context.Context, *cluster, release)) {
	for _, r := range releases {
		t.Run(r.name, func(t *testing.T) {
			withCluster(t, filepath.Join("testdata", r.name), func(t *testing.T, c *cluster) {
				ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
				defer cancel()
				f(ctx, c, r)
			})
		})
	}
}

func (c *cluster) expect(ctx context.Context, ck client, key, value string, version int) {
	c.t.Helper()
	gotValue, gotVersion, err := ck.Get(ctx, key)
	require.NoError(c.t, err, key)
	require.Equal(c.t, value, gotValue, key)
	require.EqualValues(c.t, version, gotVersion, key)
}

// checkReplicas lets each replica of some groups lead, before and after a restart. It must have
// all that writeRound wrote, and what was written while the others led.
func (c *cluster) checkReplicas(ctx context.Context, ck client, names ...string) {
	writes := 0
	for range 2 {
		for me := range groups[names[0]] {
			for _, group := range names {
				c.lead(ctx, group, me)
			}
			writes++
			c.expect(ctx, ck, firstKey, "0123456789", rounds)
			for round := range rounds {
				c.expect(ctx, ck, key(round, "kept"), "值\xff", 2)
				c.expect(ctx, ck, key(round, "empty"), "", 1)
				_, _, err := ck.Get(ctx, key(round, "deleted"))
				require.ErrorIs(c.t, err, store.ErrNotFound)
				_, err = ck.Append(ctx, key(round, "new"), "x")
				require.NoError(c.t, err)
				c.expect(ctx, ck, key(round, "new"), strings.Repeat("x", writes), writes)
			}
		}
		c.start(names...)
	}
}

// retry repeats the first client's last write, and returns the result.
func retry[R any](ctx context.Context, c *cluster, group, method string, session int64) R {
	args := &service.WriteArgs[store.Op]{Request: rsm.Request{Session: session, Seq: rounds},
		Op: store.Op{Kind: store.Append, Key: firstKey, Value: "9"}}
	reply, _, err := clerk.Ask[service.ResultReply[R]](ctx, clerk.New(c.ends(group)),
		clerk.Request{Method: method, Args: args})
	require.NoError(c.t, err)
	return reply.Result
}

var lastResult = store.Result{Err: store.OK, Version: rounds}

func TestStoreOpens(t *testing.T) {
	eachRelease(t, func(ctx context.Context, c *cluster, r release) {
		// Without kv-0's log, kv-3 gets an old snapshot. Then all restart before any command.
		for me := 1; me <= 3; me++ {
			c.startOne("kv", me)
		}
		time.Sleep(3 * time.Second)
		c.start("kv")
		require.Equal(c.t, lastResult,
			retry[store.Result](ctx, c, "kv", "KVServer.Write", r.kvSession))
		c.checkReplicas(ctx, kvraft.NewClient(c.ends("kv")), "kv")
	})
}

func TestControllerOpens(t *testing.T) {
	eachRelease(t, func(ctx context.Context, c *cluster, _ release) {
		want, err := os.ReadFile(filepath.Join(c.dir, "configs.txt"))
		require.NoError(c.t, err)
		last := strings.Count(string(want), "\n") // in which group 1 has left
		ck := shardctrler.NewClient(c.ends("ctrl"))
		for range 2 {
			c.start("ctrl")
			for me := range groups["ctrl"] {
				c.lead(ctx, "ctrl", me)
				require.Contains(c.t, configs(ctx, c), string(want))
				num, err := ck.Move(ctx, me, 3)
				require.NoError(c.t, err)
				last++
				require.Equal(c.t, last, num)
			}
		}
	})
}

func TestShardedStoreOpensWhileShardsMove(t *testing.T) {
	for sender := range groups["g1"] {
		t.Run(fmt.Sprint("sender", sender), func(t *testing.T) {
			eachRelease(t, func(ctx context.Context, c *cluster, r release) {
				c.start("ctrl", "g1")
				c.lead(ctx, "g1", sender)
				c.start("g2", "g3")
				ck := shardkv.NewClient(c.ends("ctrl"), c.end)
				c.checkReplicas(ctx, ck, "g2", "g3")
				c.expect(ctx, ck, largeKey, largeValue, 1)
				c.expect(ctx, ck, firstKey, "0123456789", rounds) // group 3 has caught up
				type result struct{ Result store.Result }
				require.Equal(c.t, result{lastResult},
					retry[result](ctx, c, "g3", "ShardKV.Write", r.shardSession))
			})
		})
	}
}

// makeNewer raises the version of a server's Raft state, and returns the state.
func (c *cluster) makeNewer(name string) []byte {
	state := c.disk(name).ReadRaftState()
	base := state[12:][:binary.LittleEndian.Uint32(state)]
	base[1] = 99
	sum := crc32.Checksum(base, crc32.MakeTable(crc32.Castagnoli))
	binary.LittleEndian.PutUint32(state[8:], sum)
	c.disk(name).SaveRaftState(state)
	return state
}

func TestClientsLearnOfNewerDisks(t *testing.T) {
	for _, test := range []struct {
		group         string
		newer         int // number of servers
		works, blocks bool
	}{
		{"kv", 1, true, false}, {"kv", 2, false, true}, {"kv", 4, false, false},
		{"ctrl", 3, false, false}, {"g3", 3, false, false},
	} {
		withCluster(t, "testdata/4ec09759", func(t *testing.T, c *cluster) {
			states := map[string][]byte{}
			for _, name := range groups[test.group][:test.newer] {
				states[name] = c.makeNewer(name)
			}
			c.start("kv", "ctrl", "g3")
			var ck client = shardkv.NewClient(c.ends("ctrl"), c.end)
			if test.group == "kv" {
				ck = kvraft.NewClient(c.ends("kv"))
			}
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
			defer cancel()
			if _, err := ck.Put(ctx, firstKey, "x"); test.works {
				require.NoError(t, err)
			} else {
				require.ErrorIs(t, err, clerk.ErrUnreadable, test)
				require.ErrorContains(t, err, "newer format: Raft state of version 99", test)
				require.Equal(t, test.blocks, errors.Is(err, context.DeadlineExceeded), test)
			}
			for name, state := range states {
				require.ErrorIs(t, c.servers[name].Raft().Err(), format.ErrNewer)
				require.NotContains(t, c.servers[name].Raft().Err().Error(), "corrupt")
				require.Equal(t, state, c.disk(name).ReadRaftState())
			}
		})
	}
}
