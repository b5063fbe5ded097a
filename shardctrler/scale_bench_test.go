package shardctrler

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// BenchmarkScale runs the controller's machine at the usual size, and with one dimension ten times
// as large. Each configuration lists all groups, so single-joins grows in two dimensions at once.
func BenchmarkScale(b *testing.B) {
	run := func(b *testing.B, joins, groups, servers, moves int) {
		m := newExtended()
		for i := range joins {
			o := op{Kind: join, Groups: map[int][]string{}}
			for k := range groups {
				o.Groups[1+i*groups+k] = slices.Repeat([]string{"host:7000"}, servers)
			}
			require.Empty(b, m.Apply(o).Err)
		}
		for i := range moves {
			m.Apply(op{Kind: move, Shard: i % NShards, GID: 1})
			m.Apply(op{Kind: report, GID: 1, Cluster: 1, Steps: 1, Num: i})
			m.Read(op{Kind: query, Num: i})
		}
		snapshot, err := m.Capture()()
		require.NoError(b, err)
		require.NoError(b, m.Restore(snapshot))
	}
	for _, d := range []struct {
		name  string
		usual int
		run   func(b *testing.B, n int)
	}{
		{"configurations", 1000, func(b *testing.B, n int) { run(b, 1, 10, 3, n) }},
		{"groups", 10, func(b *testing.B, n int) { run(b, 1, n, 3, 1000) }},
		{"servers", 3, func(b *testing.B, n int) { run(b, 1, 10, n, 1000) }},
		{"single-joins", 10, func(b *testing.B, n int) { run(b, n, 1, 3, 0) }},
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
