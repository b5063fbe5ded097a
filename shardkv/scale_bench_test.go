package shardkv

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/kvraft/store"
	"6.824/labrpc"
)

// filled returns group 1 with keys in its first shards, and sessions in shard 0.
func filled(shards, keys, valueSize, sessions int) *guardedMachine {
	m := machineOf(1)
	m.Apply(assigns(1, 1))
	for i := range keys {
		m.shards[i%shards].pairs.Apply(store.Op{Kind: store.Put,
			Key: fmt.Sprint(keyOf(i%shards), i), Value: strings.Repeat("x", valueSize)})
	}
	for range sessions {
		m.Apply(op{Kind: open})
	}
	return m
}

// moveAll moves the shards of group 1 to a new group, piece by piece.
func moveAll(from *guardedMachine) *guardedMachine {
	to := machineOf(2)
	to.Apply(assigns(1, 1))
	to.Apply(assigns(2, 2))
	for i, s := range from.shards {
		for next := (cursor{}); !next.End; {
			next = to.install(i, 2, s.cut(next, maxPiece))
		}
	}
	return to
}

// BenchmarkScale loads the store at the usual size, and with one dimension ten times as large.
func BenchmarkScale(b *testing.B) {
	// carry moves a machine's shards, and restores their new owner from a snapshot.
	carry := func(b *testing.B, m *guardedMachine) {
		snapshot, err := moveAll(m).Capture()()
		require.NoError(b, err)
		require.NoError(b, m.Restore(snapshot))
	}
	// serve has concurrent clients write to running groups, and then moves a shard among those.
	serve := func(b *testing.B, groups, clients, moves int) {
		var gids []int
		for i := range groups {
			gids = append(gids, 100+i)
		}
		d := deploy(labrpc.MakeNetwork(), 1<<20, gids...)
		defer d.kill()
		admin := d.admin()
		_, err := admin.Join(b.Context(), groupsOf(gids...))
		require.NoError(b, err)
		var all sync.WaitGroup
		for i := range clients {
			ck := d.clerk(fmt.Sprint("client ", i))
			all.Go(func() {
				for k := range 30 {
					ck.Put(keyOf(k%nShards), "value")
				}
			})
		}
		all.Wait()
		for i := range moves {
			_, err := admin.Move(b.Context(), 0, gids[i%groups])
			require.NoError(b, err)
			d.clerk(fmt.Sprint("reader ", i)).Get(keyOf(0)) // from the new owner
		}
	}
	for _, d := range []struct {
		name  string
		usual int
		run   func(b *testing.B, n int)
	}{
		{"keys", 20_000, func(b *testing.B, n int) { carry(b, filled(nShards, n, 100, 0)) }},
		{"hot-shard", 20_000, func(b *testing.B, n int) { carry(b, filled(1, n, 100, 0)) }},
		{"value-size", 400_000, func(b *testing.B, n int) { carry(b, filled(1, 10, n, 0)) }},
		{"sessions", 6000, func(b *testing.B, n int) { carry(b, filled(1, 0, 0, n)) }},
		{"groups", 3, func(b *testing.B, n int) { serve(b, n, 1, 0) }},
		{"clients", 64, func(b *testing.B, n int) { serve(b, 2, n, 0) }},
		{"moves", 10, func(b *testing.B, n int) { serve(b, 2, 1, n) }},
	} {
		for _, times := range []int{1, 10} {
			b.Run(fmt.Sprintf("%s/%dx", d.name, times), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					d.run(b, times*d.usual)
				}
			})
		}
	}
}
