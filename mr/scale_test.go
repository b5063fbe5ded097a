package mr

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/mr/shuffle"
	"6.824/mr/store"
)

// memoryOf returns how many bytes f allocates, and by how many the live heap grows.
func memoryOf(f func()) (allocated, kept int) {
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	f()
	runtime.GC()
	runtime.ReadMemStats(&after)
	runtime.KeepAlive(f)
	return int(after.TotalAlloc - before.TotalAlloc), int(after.HeapAlloc - before.HeapAlloc)
}

func TestSubstringsDoNotKeepTheirRecords(t *testing.T) {
	c := shuffle.NewCollector(newDisk(nil), "temp", shuffle.Config{Reduces: 1})
	task := &Task{counters: map[string]int64{}}
	_, kept := memoryOf(func() {
		for i := range 200 {
			word := fmt.Sprintf("%-65536d", i)[:3]
			require.NoError(t, c.Add(word, word))
			require.NoError(t, c.Add("hot", word))
			task.Count(word, 1)
		}
	})
	require.Less(t, kept, 4<<20)
}

func TestLargeValuesPassThroughTheShuffle(t *testing.T) {
	dir, err := store.NewDir(t.TempDir())
	require.NoError(t, err)
	names := strings.Fields("a b c d")
	for _, name := range names {
		c := shuffle.NewCollector(dir, "temp", shuffle.Config{Reduces: 1})
		require.NoError(t, c.Add("large", strings.Repeat(name, 4<<20)))
		require.NoError(t, c.Add("small", ""))
		allocated, _ := memoryOf(func() { require.NoError(t, c.Commit(name)) })
		require.Less(t, allocated, 2<<20, "the writer holds more than a block")
	}
	m, err := shuffle.Merge(dir, "temp", names, 0)
	require.NoError(t, err)
	_, kept := memoryOf(func() {
		for m.Key() != "small" {
			require.True(t, m.Next())
		}
	})
	require.Less(t, kept, 2<<20, "the readers keep their values")
	require.NoError(t, m.Close())
}

func TestCostOfACallDoesNotGrowWithTheWorkers(t *testing.T) {
	few, _ := memoryOf(func() { keepBusy(t, 40) })
	many, _ := memoryOf(func() { keepBusy(t, 400) })
	require.Less(t, many, 15*few)
}
