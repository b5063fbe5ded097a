package shardkv

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/kvraft/store"
	"6.824/raft/rsm"
	"6.824/shardctrler"
)

// machineOf returns the initial state of a group.
func machineOf(gid int) *guardedMachine { return newGuardedMachine(gid, func(view) {}) }

// maxSessions is the limit of sessions per shard that puts logs.
const maxSessions = 5

// assigns returns the entry of a configuration that assigns all shards to one group.
func assigns(num, gid int) op {
	c := shardctrler.Config{Num: num, Groups: map[int][]string{1: {"a"}, 2: {"b"}}}
	for i := range c.Shards {
		c.Shards[i] = gid
	}
	return op{Kind: configure, Config: c}
}

// puts opens a session at m, and returns the entry of a put that is the first write in that
// session.
func puts(m *guardedMachine, key, value string) op {
	opening := rsm.Opening{Limit: maxSessions}
	session := m.Apply(op{Kind: open, Shard: key2shard(key), Opening: opening}).Session
	return writes(session, 1, store.Op{Kind: store.Put, Key: key, Value: value})
}

func writes(session, seq int64, o store.Op) op {
	return op{Kind: write, Shard: key2shard(o.Key),
		Request: rsm.Request{Session: session, Seq: seq}, Op: o}
}

func refused(err Err, num int) result { return result{Result: store.Result{Err: err}, Num: num} }

func done(version int64) result { return result{Result: store.Result{Err: OK, Version: version}} }

// installs returns the entry that installs a whole shard of m.
func installs(m *guardedMachine, i, num int) op {
	return op{Kind: install, Shard: i, Num: num, Piece: m.shards[i].cut(cursor{}, math.MaxInt)}
}

// Every edge of the diagram in the package documentation.
func TestShardLifeCycle(t *testing.T) {
	const s = 3
	a, b := machineOf(1), machineOf(2)
	require.Equal(t, Absent, a.states[s])
	for _, m := range []*guardedMachine{a, b} {
		m.Apply(assigns(1, 1))
	}
	require.Equal(t, Serving, a.states[s], "assigned to us, unowned before")
	require.Equal(t, Absent, b.states[s])
	key := keyOf(s)
	get := store.Op{Kind: store.Get, Key: key}
	put := puts(a, key, "v")
	require.Equal(t, done(1), a.Apply(put))
	require.Equal(t, refused(ErrWrongGroup, 1), b.Apply(put))

	a.Apply(assigns(3, 2))
	require.Equal(t, 1, a.config.Num, "not the next one")
	a.Apply(assigns(2, 2))
	require.Equal(t, Leaving, a.states[s], "assigned to another")
	require.Equal(t, ErrWrongGroup, a.read(get).Err)
	a.Apply(assigns(3, 1))
	require.Equal(t, 2, a.config.Num, "not settled")
	whole := installs(a, s, 2)
	stale := whole
	stale.Num = 1
	b.Apply(whole)
	require.Equal(t, Absent, b.states[s], "b has not adopted the configuration")
	b.Apply(assigns(2, 2))
	require.Equal(t, Awaiting, b.states[s], "assigned to us")
	require.Equal(t, refused(errNotYet, 2), b.read(get))
	b.Apply(stale)
	require.Equal(t, Awaiting, b.states[s], "an old configuration")
	b.Apply(whole)
	require.Equal(t, Serving, b.states[s], "installed")
	require.Equal(t, Awaiting, b.states[s+1], "each shard is served as soon as it arrives")
	require.Equal(t, done(1), b.Apply(put), "a has executed it")
	require.Equal(t, done(2),
		b.Apply(writes(put.Request.Session, 2, store.Op{Kind: store.Put, Key: key, Value: "w"})))
	b.Apply(whole)
	require.Equal(t, "w", b.read(get).Value, "installed twice")

	a.Apply(op{Kind: forget, Shard: s, Num: 1})
	require.Equal(t, Leaving, a.states[s], "an old configuration")
	a.Apply(op{Kind: forget, Shard: s, Num: 2})
	require.Equal(t, Absent, a.states[s], "forgotten")
	require.Nil(t, a.shards[s])

	for i := range nShards {
		if i != s {
			b.Apply(installs(a, i, 2))
			a.Apply(op{Kind: forget, Shard: i, Num: 2})
		}
	}
	for _, m := range []*guardedMachine{a, b} {
		m.Apply(assigns(3, 0))
	}
	require.Equal(t, Kept, b.states[s], "unassigned")
	require.Equal(t, ErrWrongGroup, b.read(get).Err)
	b.Apply(assigns(4, 2))
	require.Equal(t, Serving, b.states[s], "assigned to us again")
	b.Apply(assigns(5, 0))
	b.Apply(assigns(6, 1))
	require.Equal(t, Leaving, b.states[s], "assigned to another after being unassigned")
	for num := 4; num <= 6; num++ {
		a.Apply(assigns(num, []int{2, 0, 1}[num-4]))
	}
	require.Equal(t, Awaiting, a.states[s], "from its last owner")
}

// A shard that moves in pieces arrives unchanged, sessions included, even if pieces are duplicated
// or out of order and the new owner restarts from snapshots.
func TestPieces(t *testing.T) {
	const i = 3
	r := rand.New(rand.NewPCG(1, 2))
	a, b := machineOf(1), machineOf(2)
	a.Apply(assigns(1, 1))
	b.Apply(assigns(1, 1))
	var sessions []int64
	for n := range 50 {
		key := keyOf(i) + strings.Repeat("k", n%20%7) + fmt.Sprint(n%20)
		put := puts(a, key, strings.Repeat("v", r.IntN(200)))
		a.Apply(put)
		sessions = append(sessions, put.Request.Session)
	}
	a.Apply(assigns(2, 2))
	b.Apply(assigns(2, 2))
	want := a.shards[i].cut(cursor{}, math.MaxInt)
	seen, pieces := []cursor{{}}, 0
	for next := (cursor{}); !next.End; pieces++ {
		require.Equal(t, Awaiting, b.states[i], "the shard is incomplete")
		stray := a.shards[i].cut(seen[r.IntN(len(seen))], 1+r.IntN(100))
		if stray.From != next {
			require.Equal(t, next, b.Apply(op{Kind: install, Shard: i, Num: 2, Piece: stray}).Next)
		}
		if r.IntN(4) == 0 { // restart from a snapshot
			snapshot, err := b.Capture()()
			require.NoError(t, err)
			b = machineOf(2)
			require.NoError(t, b.Restore(snapshot))
		}
		piece := a.shards[i].cut(next, 1+r.IntN(100))
		size := 0
		for _, p := range piece.Pairs {
			size += len(p.Value)
		}
		require.LessOrEqual(t, size, 100)
		next = b.Apply(op{Kind: install, Shard: i, Num: 2, Piece: piece}).Next
		require.Equal(t, piece.To, next)
		seen = append(seen, next)
	}
	require.Greater(t, pieces, 20)
	require.Equal(t, Serving, b.states[i])
	require.Equal(t, want, b.shards[i].cut(cursor{}, math.MaxInt))
	again := store.Op{Kind: store.Put, Key: keyOf(i), Value: "again"}
	for n, session := range sessions {
		expected := done(1 + int64(n/20))
		if n < len(sessions)-maxSessions {
			expected = refused(errExpired, 0)
		}
		require.Equal(t, expected, b.Apply(writes(session, 1, again)))
	}
	// An inconsistent piece restarts the transfer.
	c := machineOf(2)
	c.Apply(assigns(1, 1))
	c.Apply(assigns(2, 2))
	bad := piece{To: cursor{Key: "x"},
		Pairs: []store.Pair{{Key: "b", Version: 1}, {Key: "a", Version: 1}}}
	require.Equal(t, cursor{}, c.Apply(op{Kind: install, Shard: i, Num: 2, Piece: bad}).Next)
	require.Equal(t, cursor{End: true}, c.Apply(installs(a, i, 2)).Next)
	require.Equal(t, want, c.shards[i].cut(cursor{}, math.MaxInt))
}

func TestSnapshot(t *testing.T) {
	a := machineOf(1)
	a.Apply(assigns(1, 1))
	for _, key := range []string{"0", "1", "5", ""} {
		a.Apply(puts(a, key, "v"+key))
	}
	a.Apply(assigns(2, 2))
	a.Apply(op{Kind: forget, Shard: key2shard("1"), Num: 2})
	encode := a.Capture()
	a.Apply(op{Kind: forget, Shard: key2shard("0"), Num: 2})
	b, err := encode()
	require.NoError(t, err)
	restored := machineOf(1)
	require.NoError(t, restored.Restore(b))
	require.Equal(t, Leaving, restored.states[key2shard("0")])
	require.Equal(t, Absent, restored.states[key2shard("1")])
	require.Equal(t, "v5",
		restored.shards[key2shard("5")].pairs.Read(store.Op{Kind: store.Get, Key: "5"}).Value)
	again, err := restored.Capture()()
	require.NoError(t, err)
	require.Equal(t, b, again)
	require.Error(t, restored.Restore([]byte("x")))
}

// The sender deletes its copy of a shard once that is confirmed. So a group confirms only the copy
// that it has, and it has all of one copy, however the pieces of two copies arrive.
func TestOnlyTheCopyThatHasArrivedIsConfirmed(t *testing.T) {
	const i = 3
	var copies [2]*shard
	for n := range copies {
		m := machineOf(1)
		m.Apply(assigns(1, 1))
		m.Apply(puts(m, keyOf(i), strings.Repeat(fmt.Sprint(n), 40)))
		copies[n] = m.shards[i]
	}
	for seed := range uint64(20) {
		r, m := rand.New(rand.NewPCG(seed, 1)), machineOf(2)
		m.Apply(assigns(1, 1))
		m.Apply(assigns(2, 2))
		var next [2]cursor
		send := func(n int) result {
			got := m.Apply(op{Kind: install, Shard: i, Num: 2, Piece: copies[n].cut(next[n], 30),
				Origin: origin{GID: 1, Stamp: int64(1 + n)}})
			next[n] = got.Next
			return got
		}
		n := 0
		for ; !send(n).Next.End; n = r.IntN(2) {
			require.Equal(t, Awaiting, m.states[i])
		}
		for range 2 {
			require.Equal(t, refused(errNotThisCopy, 0), send(1-n))
			next[n] = cursor{}
			require.True(t, send(n).Next.End, "the confirmation may have been lost")
			require.Equal(t, copies[n].cut(cursor{}, math.MaxInt), installs(m, i, 2).Piece)
			snapshot, err := m.Capture()()
			require.NoError(t, err)
			m = machineOf(2)
			require.NoError(t, m.Restore(snapshot))
		}
	}
}
