package mr

import (
	"errors"
	"io"
	"iter"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/mr/tasks"
)

// summing panics at a value that is not a number, like the course's reducers.
var summing = App{
	Map: func(t *Task, _, contents string) {
		for i, w := range strings.Fields(contents) {
			t.Emit(w, strconv.Itoa(1000000+i))
		}
	},
	Reduce: func(_ *Task, _ string, values iter.Seq[string]) string {
		sum := 0
		for v := range values {
			n, err := strconv.Atoi(v)
			if err != nil {
				panic(err)
			}
			sum += n
		}
		return strconv.Itoa(sum)
	},
}

// A flipped bit in an intermediate file is not Reduce's fault, and no reason to skip a key.
func TestBitRotIsNotBlamedOnReduce(t *testing.T) {
	for _, skip := range []bool{false, true} {
		s := newSite(t, "a b c d e f g h i j", "a b c d e f")
		s.cfg.Reduces = 1
		s.cfg.Tasks.Skip = skip
		rotten := false
		s.cfg.Observe = func(ch Change) {
			if ch.What != "finished" || ch.ID != (tasks.ID{Phase: tasks.Map}) || rotten {
				return
			}
			rotten = true
			path := s.dir.Path(MapFile(s.cfg.ID, 0, ch.Attempt))
			b, err := os.ReadFile(path)
			require.NoError(t, err)
			b[strings.Index(string(b), "1000000")] ^= 0x40 // "1" becomes "q"
			require.NoError(t, os.WriteFile(path, b, 0o644))
		}
		c, errs := s.run(summing)
		require.Equal(t, [2]error{}, errs)
		require.NoError(t, c.Err())
		s.checkOutput(summing)
		require.Equal(t, 1, c.Stats().Redone)
		require.Zero(t, c.Stats().Skipped)
	}
}

// A panic is attributed to the function that panicked: a Combine that runs in the middle of Map,
// to free memory, must not cost a record.
func TestCombineIsBlamed(t *testing.T) {
	t.Parallel()
	app := App{
		Lines: true,
		Map: func(t *Task, _, line string) {
			for i := range 20_000 { // more than a site's worker buffers
				t.Emit(strconv.Itoa(i%10_000), strings.Repeat(line, 40))
			}
		},
		Reduce:  summing.Reduce,
		Combine: func(string, iter.Seq[string]) string { panic("oh no") },
	}
	s := newSite(t, "a\nb\n")
	s.cfg.Tasks.Skip = true
	c, _ := s.run(app)
	require.ErrorContains(t, c.Err(), `Combine of the key "`)
	require.NotContains(t, c.Err().Error(), "Map of")
	require.Zero(t, c.Stats().Skipped)
	require.NoError(t, c.Close())
	left, err := s.dir.List("mr-")
	require.NoError(t, err)
	require.Empty(t, left)
}

// A worker whose Combine panics removes its files and closes them.
func TestCombinePanicsLeakNothing(t *testing.T) {
	app := counting
	app.Combine = func(string, iter.Seq[string]) string { panic("oh no") }
	s := newSite(t, "a b a")
	s.cfg.Tasks.MaxFailures = 1000
	c, _ := s.serve()
	before := openFiles(t)
	done := make(chan error, 1)
	go func() { done <- s.work(t.Context(), app) }()
	require.Eventually(t, func() bool { return c.Stats().Failed >= 50 }, time.Minute,
		time.Millisecond)
	c.Kill()
	require.ErrorIs(t, <-done, ErrNoCoordinator)
	left, err := s.dir.List("mr-")
	require.NoError(t, err)
	require.Empty(t, left)
	require.Less(t, openFiles(t), before+25)
}

// openFiles returns how many files this process has open, or 0 if that is unknown.
func openFiles(t *testing.T) int {
	t.Helper()
	all, err := os.ReadDir("/proc/self/fd")
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		t.Fatal(err)
	}
	return len(all)
}

// If the input of a reducer ends in an error, Reduce has not seen all values of its key.
func TestBrokenStreamIsNotBlamedOnReduce(t *testing.T) {
	app := Course("", nil, func(_ string, values []string) string { return values[1] })
	broken := io.MultiReader(strings.NewReader("a\t1\n"),
		readerFunc(func([]byte) (int, error) { return 0, io.ErrClosedPipe }))
	require.ErrorIs(t, StreamReduce(app, broken, io.Discard, io.Discard), io.ErrClosedPipe)
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(b []byte) (int, error) { return f(b) }
