package mr

import (
	"fmt"
	"io"
	"iter"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

func countValues(values iter.Seq[string]) int { return len(slices.Collect(values)) }

// divideCounts panics if its second loop gets no values.
func divideCounts(values iter.Seq[string]) int {
	first := countValues(values)
	return first / countValues(values)
}

// secondLoops are ways to read values twice.
var secondLoops = map[string]func(values iter.Seq[string]) int{
	"two loops":          func(v iter.Seq[string]) int { return countValues(v) + countValues(v) },
	"a division by zero": divideCounts,
	"after a break": func(values iter.Seq[string]) int {
		for range values {
			break
		}
		return countValues(values)
	},
	"nested": func(values iter.Seq[string]) (n int) {
		for range values {
			n += countValues(values)
		}
		return n
	},
	"pulled": func(values iter.Seq[string]) int {
		next, stop := iter.Pull(values)
		defer stop()
		next()
		return countValues(values)
	},
	"recovering": func(values iter.Seq[string]) int {
		defer func() { _ = recover() }()
		return divideCounts(values)
	},
	"on goroutines": func(values iter.Seq[string]) int {
		var loops sync.WaitGroup
		for range 2 {
			loops.Go(func() { countValues(values) })
		}
		loops.Wait()
		return 0
	},
}

// requireSecondLoopFails requires that a job fails with its first failed attempt, although it may
// skip records.
func requireSecondLoopFails(t *testing.T, function, input string, worker WorkerConfig) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, input)
		s.cfg.Tasks.Skip = true
		c, _ := s.runDirect(worker, 0)
		require.ErrorContains(t, c.Err(), function+` of the key "a" began a second loop`)
		require.Equal(t, 1, c.Stats().Failed)
		require.Empty(t, s.contents("mr-"))
		require.NotEmpty(t, s.want(worker.App), "Sequential allows it")
	})
}

func TestSecondLoopInReduceFailsTheJob(t *testing.T) {
	for name, loops := range secondLoops {
		t.Run(name, func(t *testing.T) {
			app := counting
			app.Reduce = func(_ *Task, _ string, values iter.Seq[string]) string {
				return strconv.Itoa(loops(values))
			}
			requireSecondLoopFails(t, "Reduce", "a a a", WorkerConfig{App: app})
			err := StreamReduce(app, strings.NewReader("a\t1\na\t1\n"), io.Discard, io.Discard)
			require.ErrorContains(t, err, "second loop")
		})
	}
}

func TestSecondLoopInCombineFailsTheJob(t *testing.T) {
	for place, input := range map[string]string{
		"at the end":       "a a",
		"in a spill":       "a a b c d",
		"in merged spills": "a b c d a",
	} {
		for name, loops := range secondLoops {
			t.Run(fmt.Sprint(place, ", ", name), func(t *testing.T) {
				app := counting
				app.Combine = func(key string, values iter.Seq[string]) string {
					if key != "a" {
						return "1"
					}
					return strconv.Itoa(loops(values))
				}
				requireSecondLoopFails(t, "Combine", input, WorkerConfig{App: app, Memory: 400})
			})
		}
	}
}
