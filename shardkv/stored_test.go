package shardkv

import (
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/kvraft/store"
	"6.824/labgob/format"
	"6.824/raft/rsm"
)

// without returns a struct with all but the last n fields of T.
func without[T any](n int) any {
	fields := slices.Collect(reflect.TypeFor[T]().Fields())
	return reflect.New(reflect.StructOf(fields[:len(fields)-n])).Interface()
}

func TestStoredLayout(t *testing.T) {
	require.NoError(t, format.CheckLayout(0, opV0{}, storedV0{}))
	require.NoError(t, format.CheckLayout(1, opV1{}, without[stored](5)))
	require.NoError(t, format.CheckLayout(2, without[op](1), without[stored](4)))
	require.NoError(t, format.CheckLayout(rsm.VersionOf(&upgrader{}), op{}, stored{}))
}

// A log of version 0 has writes that were refused. They must not take effect in a replay.
func TestVersion0RefusesTheSameWrites(t *testing.T) {
	m := &upgrader{guardedMachine: machineOf(1), maxSessions: 2}
	appends := func(client, seq int64, value string) {
		m.applyV0(opV0{Kind: 4, Key: "k", Value: value, Client: client, Seq: seq})
	}
	appends(5, 1, "not served")
	m.applyV0(opV0{Kind: configureV0, Config: assigns(1, 1).Config})
	appends(6, 1, "a")
	appends(5, 2, "b")
	appends(5, 2, "repeated")
	appends(5, 1, "stale")
	appends(7, 1, "c") // drops the lowest number, not the least recently used
	appends(5, 3, "dropped")
	appends(4, 1, "before the dropped one")
	appends(6, 2, "d")
	again := store.Op{Kind: store.Append, Key: "k", Value: "c"}
	require.Equal(t, done(3), m.Apply(writes(7, 1, again)))
	require.Equal(t, "abcd", m.read(store.Op{Kind: store.Get, Key: "k"}).Value)
	require.EqualValues(t, 8, m.Apply(op{Kind: open, Shard: key2shard("k")}).Session)
}

// A log of version 0 may have a shard's content twice, or for an earlier configuration.
func TestVersion0InstallsAShardOnce(t *testing.T) {
	m := &upgrader{guardedMachine: machineOf(2)}
	install := func(num int, value string) {
		content, err := shardCodecV0.Append(nil,
			shardV0{Pairs: []store.Pair{{Key: "k", Value: value, Version: 1}}})
		require.NoError(t, err)
		m.applyV0(opV0{Kind: installV0, Shard: key2shard("k"), Num: num, Content: content})
	}
	for gid := 1; gid <= 2; gid++ {
		m.applyV0(opV0{Kind: configureV0, Config: assigns(gid, gid).Config})
	}
	install(1, "old")
	install(3, "early")
	install(2, "first")
	install(2, "second")
	require.Equal(t, "first", m.read(store.Op{Kind: store.Get, Key: "k"}).Value)
}

// A replica that served a part of a shard would lose the rest for good, so it must stop.
func TestDamagedShardIsRefusedInEveryFormat(t *testing.T) {
	must := func(b []byte, err error) []byte {
		require.NoError(t, err)
		return b
	}
	unsorted := []store.Pair{{Key: "b", Version: 1}, {Key: "a", Version: 1}}
	states := [nShards]State{Serving}
	for _, p := range []piece{
		{Pairs: unsorted},
		{Sessions: []rsm.Session[store.Result]{{ID: 1, Used: 1}, {ID: 1, Used: 2}}},
	} {
		b := must(storedCodec.Append(nil, stored{States: states, Shards: [nShards]piece{p}}))
		m := machineOf(1)
		require.Error(t, m.Restore(b))
		require.Equal(t, Absent, m.states[0])
	}

	damaged := shardV0{Pairs: unsorted}
	b := must(storedCodecV0.Append(nil,
		storedV0{States: states, Shards: [nShards]shardV0{damaged}}))
	for _, b := range [][]byte{b, b[:len(b)/2]} {
		require.Error(t, (&upgrader{guardedMachine: machineOf(1)}).restoreV0(b))
	}
	b = must(shardCodecV0.Append(nil, damaged))
	noClient := must(shardCodecV0.Append(nil, shardV0{Clients: []clientV0{{Client: -1}}}))
	for _, b := range [][]byte{b, b[:len(b)/2], noClient} {
		m := &upgrader{guardedMachine: machineOf(1)}
		m.states[0] = Awaiting
		require.Panics(t, func() { m.applyV0(opV0{Kind: installV0, Content: b}) })
	}
}
