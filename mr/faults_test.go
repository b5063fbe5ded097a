package mr

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"os"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/mr/store"
)

// direct calls a coordinator's handlers without a network.
type direct struct{ *Coordinator }

func (d direct) Do(method string, args, reply any) error {
	_, method, _ = strings.Cut(method, ".")
	reflect.ValueOf(d.Coordinator).MethodByName(method).Call(
		[]reflect.Value{reflect.ValueOf(args), reflect.ValueOf(reply)})
	return nil
}

// runDirect runs a job in a synctest bubble, with a worker after each of the delays. The workers
// have the coordinator's store, and otherwise the settings of worker.
func (s *site) runDirect(worker WorkerConfig, delays ...time.Duration) (*Coordinator, error) {
	s.cfg.Log = slog.New(slog.DiscardHandler)
	c, err := NewCoordinator(s.cfg)
	if err != nil {
		return nil, err
	}
	errs := make([]error, len(delays))
	var workers sync.WaitGroup
	for i, delay := range delays {
		cfg := worker
		cfg.Name, cfg.Coordinator, cfg.Store = fmt.Sprint("w", i), direct{c}, s.cfg.Store
		workers.Go(func() {
			time.Sleep(delay)
			errs[i] = RunWorker(s.t.Context(), cfg)
		})
	}
	workers.Wait()
	return c, errors.Join(append(errs, c.Err(), c.Close())...)
}

// hiccups is a folder in which one operation fails. It does not wait for the disk.
type hiccups struct {
	*store.Dir
	left   atomic.Int32 // operations up to the one that fails
	failed atomic.Value // that one
}

var errHiccup = errors.New("input/output error")

func (h *hiccups) try(what, name string) error {
	if h.left.Add(-1) == 0 {
		h.failed.Store(what + " " + name)
		return errHiccup
	}
	return nil
}

func (h *hiccups) Sync(name string) error { return h.try("Sync", name) }

func (h *hiccups) Rename(from, to string) error {
	if err := h.try("Rename", from); err != nil {
		return err
	}
	return h.Dir.Rename(from, to)
}

func (h *hiccups) Open(name string) (store.Source, error) { return h.input(h.Path(name)) }

func (h *hiccups) input(path string) (store.Source, error) {
	if err := h.try("Open", path); err != nil {
		return nil, err
	}
	f, err := store.OpenFile(path)
	return hiccupingSource{f, h, path}, err
}

func (h *hiccups) Create(name string) (store.Sink, error) {
	if err := h.try("Create", name); err != nil {
		return nil, err
	}
	f, err := h.Dir.Create(name)
	return hiccupingSink{f, h, name}, err
}

type hiccupingSource struct {
	store.Source
	*hiccups
	name string
}

func (s hiccupingSource) ReadAt(b []byte, at int64) (int, error) {
	if err := s.try("ReadAt", s.name); err != nil {
		return 0, err
	}
	return s.Source.ReadAt(b, at)
}

type hiccupingSink struct {
	store.Sink
	*hiccups
	name string
}

func (s hiccupingSink) Write(b []byte) (int, error) {
	if err := s.try("Write", s.name); err != nil {
		return 0, err
	}
	return s.Sink.Write(b)
}

func (s hiccupingSink) Close() error { return errors.Join(s.Sink.Close(), s.try("Close", s.name)) }

// The job has pieces of files, spills, and an earlier output to replace.
func TestJobSurvivesAnyOneFailedFileOperation(t *testing.T) {
	t.Parallel()
	for n, reached := int32(1), true; reached; n++ {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(t, "a b c\nb c d\nc d e\n")
			require.NoError(t, os.WriteFile(s.dir.Path(OutputFile(0)), []byte("old 1\n"), 0o644))
			disk := &hiccups{Dir: s.dir}
			disk.left.Store(n)
			s.cfg.Store, s.cfg.Reduces, s.cfg.Files = disk, 2, nil
			s.cfg.Splits = []Split{{{s.files[0], 0, 3}}, {{s.files[0], 3, 18}}}
			c, err := s.runDirect(WorkerConfig{App: counting, Input: disk.input, Memory: 400}, 0)
			failed := disk.failed.Load()
			reached = failed != nil
			require.NoError(t, err, failed)
			require.Equal(t, s.want(counting), s.output(), failed)
			require.EqualValues(t, 9, c.Counters()["words"], failed)
			require.Positive(t, c.Counters()["spills"])
			left, err := s.dir.List("mr-")
			require.NoError(t, err)
			require.Equal(t, []string{OutputFile(0), OutputFile(1)}, left, failed)
		})
	}
}

func TestSequentialReportsAnyFailedRead(t *testing.T) {
	s := newSite(t, "a b", "c")
	for n := range int32(4) {
		disk := new(hiccups)
		disk.left.Store(n + 1)
		var out bytes.Buffer
		_, err := Sequential(counting, s.files, disk.input, &out)
		require.ErrorIs(t, err, errHiccup, disk.failed.Load())
		require.Empty(t, out)
	}
}

func TestLateWorkers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a b", "b c", "c d")
		var calls atomic.Int32
		app := counting
		app.Map = func(task *Task, file, contents string) {
			calls.Add(1)
			time.Sleep(time.Second)
			counting.Map(task, file, contents)
		}
		// The second comes during the job, and the third after it.
		_, err := s.runDirect(WorkerConfig{App: app}, time.Minute, 61*time.Second, 2*time.Minute)
		require.NoError(t, err)
		require.EqualValues(t, 3, calls.Load())
		s.checkOutput(counting)
	})
}

// The values that a function leaves unread must not reach the next key, in any engine.
func TestFunctionsMayReadOnlySomeValues(t *testing.T) {
	app := Typed("first", strconv.Itoa, func(s string) int { n, _ := strconv.Atoi(s); return n },
		func(_ *Task, _, contents string, emit func(string, int)) {
			for i, word := range strings.Fields(contents) {
				emit(word, i/2)
			}
		},
		func(_ *Task, _ string, values iter.Seq[int]) string {
			for v := range values {
				return strconv.Itoa(v)
			}
			return "none"
		})
	const want = "a 0\nb 1\nc 2\n"
	for _, combine := range []bool{false, true} {
		if combine {
			app.Combine = func(key string, values iter.Seq[string]) string {
				return app.Reduce(nil, key, values)
			}
		}
		synctest.Test(t, func(t *testing.T) {
			s := newSite(t, "a a b a c b b b", "a a a a a a b c")
			_, err := s.runDirect(WorkerConfig{App: app, Memory: 400}, 0)
			require.NoError(t, err)
			require.Equal(t, want, s.output())
			require.Equal(t, want, s.want(app))
		})
	}
	var out, counters strings.Builder
	in := strings.NewReader("a\t0\na\t5\nb\t1\nb\t6\nb\t7\nc\t2\n")
	require.NoError(t, StreamReduce(app, in, &out, &counters))
	require.Equal(t, strings.ReplaceAll(want, " ", "\t"), out.String())
}

// §4.6 holds for Reduce, too, whose records are its keys.
func TestOnlyTheKeyAtWhichReducePanicsIsSkipped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a bad c", "bad c d")
		s.cfg.Reduces, s.cfg.Tasks.Skip = 1, true
		app := counting
		app.Reduce = func(task *Task, key string, values iter.Seq[string]) string {
			if key == "bad" {
				panic("oh no")
			}
			return counting.Reduce(task, key, values)
		}
		c, err := s.runDirect(WorkerConfig{App: app}, 0)
		require.NoError(t, err)
		require.Equal(t, "a 1\nc 2\nd 1\n", s.output())
		require.EqualValues(t, 1, c.Counters()["records skipped"])
		_, err = Sequential(app, s.files, store.OpenFile, new(bytes.Buffer))
		require.ErrorContains(t, err, "oh no", "a sequential run skips nothing")
	})
}
