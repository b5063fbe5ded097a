package shardkv

import (
	"io"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/raft/rsm"
)

func TestLargeStateIsNotCopiedOverAndOver(t *testing.T) {
	const size = 16 << 20
	copies := func(f func()) float64 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		f()
		runtime.ReadMemStats(&after)
		return float64(after.TotalAlloc-before.TotalAlloc) / size
	}
	for _, value := range []int{1 << 10, 256 << 10, 4 << 20} {
		m := filled(1, size/value, value, 3)
		var streamer rsm.Streamer = &upgrader{guardedMachine: m}
		snapshot, err := m.Capture()()
		require.NoError(t, err)
		saved := copies(func() { require.NoError(t, streamer.Stream()(io.Discard)) })
		restored := copies(func() { require.NoError(t, m.Restore(snapshot)) })
		moved := copies(func() { moveAll(m) })
		t.Logf("values of %d bytes: %.2f, %.2f and %.2f copies", value, saved, restored, moved)
		require.Less(t, saved, 0.6)
		require.Less(t, restored, 1.5)
		require.Less(t, moved, 3.0)
	}
}
