package mr

import (
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/mr/store"
)

// A shape is the size of a job. Each map task emits its pairs, which have different values.
type shape struct{ maps, reduces, pairs, keys, keyBytes, valueBytes, memory int }

// BenchmarkScale runs jobs of the usual size, and with one dimension ten times as large.
func BenchmarkScale(b *testing.B) {
	for _, x := range []int{1, 10} {
		for _, d := range []struct {
			name string
			run  func(*testing.B)
		}{
			{"maps", shape{maps: 100 * x, pairs: 100, keys: 100}.run},
			{"reduces", shape{maps: 8, reduces: 50 * x, pairs: 1000, keys: 1000}.run},
			{"keys", shape{pairs: 30_000 * x, keys: 30_000 * x}.run},
			{"hot-key", shape{pairs: 4000 * x, valueBytes: 1000}.run},
			{"key-size", shape{pairs: 1, keyBytes: x << 22}.run},
			{"value-size", shape{pairs: 1, valueBytes: x << 22}.run},
			{"spills", shape{pairs: 20_000 * x, keys: 20_000, memory: 400_000}.run},
			{"workers", func(b *testing.B) { keepBusy(b, 100*x) }},
		} {
			b.Run(fmt.Sprintf("%s/%dx", d.name, x), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					d.run(b)
				}
			})
		}
	}
}

func (s shape) run(b *testing.B) {
	dir, err := store.NewDir(b.TempDir())
	require.NoError(b, err)
	c, err := NewCoordinator(Config{Files: slices.Repeat([]string{"in"}, max(1, s.maps)),
		Reduces: max(1, s.reduces), Store: dir, ID: "j"})
	require.NoError(b, err)
	key, value := strings.Repeat("k", s.keyBytes), strings.Repeat("v", s.valueBytes)
	app := App{
		Map: func(t *Task, _, _ string) {
			for i := range s.pairs {
				t.Emit(key+strconv.Itoa(i%max(1, s.keys)), value+strconv.Itoa(i))
			}
		},
		Reduce: func(*Task, string, iter.Seq[string]) string { return "" },
	}
	require.NoError(b, RunWorker(b.Context(), WorkerConfig{Name: "w", App: app, Store: dir,
		Coordinator: &victim{c: c}, Memory: s.memory,
		Input: newDisk(map[string]string{"in": ""}).Open}))
	require.NoError(b, c.Close())
}

// keepBusy has each worker take a task and send ten heartbeats, one call at a time.
func keepBusy(t testing.TB, workers int) {
	c, err := NewCoordinator(Config{Files: make([]string, workers), Reduces: 1,
		Store: newDisk(nil), ID: "j"})
	require.NoError(t, err)
	for i := range workers {
		var r AskReply
		c.Ask(&AskArgs{Version: Version, Worker: strconv.Itoa(i), N: 1}, &r)
		for range 10 {
			c.Heartbeat(&HeartbeatArgs{Worker: strconv.Itoa(i), Job: "j", ID: r.Order.ID,
				Attempt: r.Order.Attempt}, &HeartbeatReply{})
		}
	}
	require.NoError(t, c.Close())
}
