package shuffle

import (
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func concatenate(_ string, values iter.Seq[string]) string {
	return strings.Join(slices.Collect(values), "")
}

// write does with a collector what a map task does.
func write(s *memory, cfg Config, pairs []pair) (*Collector, error) {
	c := NewCollector(s, "temp", cfg)
	for _, p := range pairs {
		if err := c.Add(p.key, p.value); err != nil {
			return c, errors.Join(err, c.Discard())
		}
	}
	return c, c.Commit("out")
}

// failEach runs f once without a fault, and then once for each of its operations on the chosen
// files, which fails. f must return that error, and leave no file open.
func failEach(t *testing.T, files map[string][]byte, chosen func(name string) bool,
	f func(s *memory) error) {
	sound := newMemory(files)
	require.NoError(t, f(sound))
	require.Zero(t, sound.open)
	require.Empty(t, sound.closedTwice)
	for i, op := range sound.log {
		if !chosen(op.name) {
			continue
		}
		s := newMemory(files)
		s.failAt = i + 1
		if err := f(s); op.method != "Source.Close" { // what has been read is good anyway
			require.ErrorIs(t, err, errDisk, op)
		}
		require.Zero(t, s.open, "open files after %v", op)
		require.NotContains(t, s.closedTwice, "temp.tmp", op)
	}
}

func TestCollectorReportsAnyFailedOperationAndLeavesNothing(t *testing.T) {
	large := strings.Repeat("v", 70<<10) // more than the writer buffers
	pairs := []pair{{"a", "1"}, {"b", large}, {"a", "2"}, {"c", "3"}, {"a", "4"}}
	for _, cfg := range []Config{{Reduces: 2}, {Reduces: 2, Memory: 400},
		{Reduces: 1, Memory: 400, Combine: concatenate}} {
		failEach(t, nil, func(string) bool { return true }, func(s *memory) (err error) {
			defer func() {
				if p := recover(); p != nil { // Combine has met an unreadable file
					err = p.(*BadFile)
				}
				if renamed := slices.Index(s.log, operation{"Rename", "temp.tmp"}); renamed >= 0 &&
					renamed+1 != s.failAt {
					require.Equal(t, []string{"out"}, s.names())
					require.True(t, err == nil || s.failAt > renamed, "renamed after %v", err)
				} else {
					require.Empty(t, s.names())
				}
			}()
			_, err = write(s, cfg, pairs)
			return err
		})
	}
}

func TestCombineThatPanicsLeavesNothing(t *testing.T) {
	for _, limit := range []int{0, 1} { // with 1, only the merge has values to combine
		s := newMemory(nil)
		cfg := Config{Reduces: 1, Memory: limit,
			Combine: func(string, iter.Seq[string]) string { panic("oh no") }}
		require.PanicsWithValue(t, "oh no",
			func() { write(s, cfg, []pair{{"a", "1"}, {"a", "2"}}) })
		require.Empty(t, s.names())
		require.Zero(t, s.open)
	}
}

func TestCombineIsCalledForSeveralValuesOnly(t *testing.T) {
	s := newMemory(nil)
	mark := func(key string, values iter.Seq[string]) string {
		return "=" + concatenate(key, values)
	}
	_, err := write(s, Config{Reduces: 1, Combine: mark},
		[]pair{{"a", "1"}, {"b", "1"}, {"b", "1"}, {"c", "1"}, {"c", "2"}})
	require.NoError(t, err)
	got, err := readPairs(t, s, []string{"out"}, 0)
	require.NoError(t, err)
	require.Equal(t, []pair{{"a", "1"}, {"b", "=11"}, {"c", "=12"}}, got)
}

func TestCollectorSpillsAsSoonAsItExceedsItsMemory(t *testing.T) {
	require.Equal(t, 64<<20, NewCollector(nil, "", Config{}).cfg.Memory)
	r := rand.New(rand.NewPCG(1, 1))
	for range 60 {
		var pairs []pair
		limit := 2*(groupOverhead+2) + r.IntN(3)*(runOverhead+1) - r.IntN(2)
		used, spills, last := 0, 0, map[string]string{}
		for range r.IntN(20) {
			p := pair{fmt.Sprint(r.IntN(3)), fmt.Sprint(r.IntN(2))}
			if value, ok := last[p.key]; !ok {
				used += groupOverhead + 2
			} else if value != p.value {
				used += runOverhead + 1
			}
			if pairs, last[p.key] = append(pairs, p), p.value; used > limit {
				used, spills, last = 0, spills+1, map[string]string{}
			}
		}
		s := newMemory(nil)
		c, err := write(s, Config{Reduces: 1, Memory: limit}, pairs)
		require.NoError(t, err)
		require.Equal(t, spills, c.Spills)
		require.EqualValues(t, len(s.files["out"]), c.Bytes)
		require.Equal(t, spills > 0 && used > 0,
			slices.Contains(s.log, operation{"Create", fmt.Sprint("temp.spill", spills)}),
			"whether the rest is spilled, too")
		done := len(s.log)
		require.NoError(t, c.Discard())
		require.Len(t, s.log, done, "nothing is left to discard")
	}
}

func TestMergeReportsAnyFailedReadAndNamesTheFile(t *testing.T) {
	large := strings.Repeat("v", 2*blockSize)
	region := append(encodeRecord("a", run{"1", 1}, run{large, 1}),
		encodeRecord("b", run{"2", 1})...)
	files := map[string][]byte{"empty": encodeFile(blockSize, nil), "old": encodeFile(0, region),
		"new": encodeFile(blockSize, region)}
	all := []pair{{"a", "1"}, {"a", large}, {"a", "1"}, {"a", large}, {"b", "2"}, {"b", "2"}}
	failEach(t, files, func(string) bool { return true }, func(s *memory) error {
		got, err := readPairs(t, s, s.names(), 0)
		require.True(t, isPrefix(got, all))
		if bad, ok := errors.AsType[*BadFile](err); ok {
			require.Equal(t, s.log[s.failAt-1].name, bad.Name)
		} else {
			require.NoError(t, err)
			require.Len(t, got, len(all))
		}
		return err
	})
}

func TestMergeOfManyFilesIsBoundedAndLeavesNothing(t *testing.T) {
	files := map[string][]byte{}
	var names []string
	var all []pair
	for i := range 2 * maxFanIn {
		name := fmt.Sprint("m", i)
		files[name] = encodeFile(4, nil, encodeRecord("k", run{name, 1}))
		names, all = append(names, name), append(all, pair{"k", name})
	}
	merge := func(s *memory, n int) error {
		got, err := readPairs(t, s, names[:n], 1)
		require.True(t, isPrefix(got, all) && (err != nil || len(got) == n), "%d values", len(got))
		require.Len(t, s.files, len(files), "leftover files")
		require.LessOrEqual(t, s.mostOpen, maxFanIn+1)
		return err
	}
	for n, want := range map[int]int{maxFanIn: 0, maxFanIn + 1: 2, 2 * maxFanIn: 2} {
		s := newMemory(files)
		require.NoError(t, merge(s, n))
		require.Len(t, slices.DeleteFunc(s.log,
			func(op operation) bool { return op.method != "Create" }), want, "temporary files")
	}
	failEach(t, files,
		func(name string) bool { return name == "m1" || strings.HasPrefix(name, "temp") },
		func(s *memory) error { return merge(s, maxFanIn+1) })
}
