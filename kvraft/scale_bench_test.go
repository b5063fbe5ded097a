package kvraft_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/kvraft/store"
)

// BenchmarkScale loads the store at the usual size, and with one dimension ten times as large.
func BenchmarkScale(b *testing.B) {
	// fill writes to a map, restores it from a snapshot, and reads it page by page.
	fill := func(b *testing.B, kind store.Kind, writes, keys, keySize, valueSize int) {
		var m store.Map
		for i := range writes {
			m.Apply(store.Op{Kind: kind, Key: fmt.Sprintf("%0*d", keySize, i%keys),
				Value: strings.Repeat("x", valueSize)})
		}
		snapshot, err := m.Capture()()
		require.NoError(b, err)
		require.NoError(b, m.Restore(snapshot))
		for from := ""; keys > 0; {
			page := m.Read(store.Op{Kind: store.Range, From: from, Limit: 100}).Pairs
			from, keys = page[len(page)-1].Key+"\x00", keys-len(page)
		}
	}
	// serve has concurrent clients write to three servers, each in a number of sessions.
	serve := func(b *testing.B, clients, sessions, puts, valueSize int) {
		b.StopTimer()
		dial, stop := startStore(1 << 20)
		defer stop()
		kvraft.MakeClerk(dial("setup")).Put("k", "")
		b.StartTimer()
		var all sync.WaitGroup
		for i := range clients {
			ends := dial(fmt.Sprint("client ", i))
			all.Go(func() {
				for range sessions {
					ck := kvraft.MakeClerk(ends)
					for range puts {
						ck.Put("k", strings.Repeat("x", valueSize))
					}
				}
			})
		}
		all.Wait()
	}
	for _, d := range []struct {
		name  string
		usual int
		run   func(b *testing.B, n int)
	}{
		{"keys", 20_000, func(b *testing.B, n int) { fill(b, store.Put, n, n, 10, 100) }},
		{"key-size", 100, func(b *testing.B, n int) { fill(b, store.Put, 1e4, 1e4, n, 1) }},
		{"hot-key", 30_000, func(b *testing.B, n int) { fill(b, store.Append, n, 1, 10, 10) }},
		{"value-size", 20_000, func(b *testing.B, n int) { serve(b, 1, 1, 100, n) }},
		{"writes", 2000, func(b *testing.B, n int) { serve(b, 1, 1, n, 100) }},
		{"clients", 64, func(b *testing.B, n int) { serve(b, n, 1, 30, 100) }},
		{"sessions", 1000, func(b *testing.B, n int) { serve(b, 1, n, 1, 100) }},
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
