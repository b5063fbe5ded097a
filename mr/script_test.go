package mr

import (
	"context"
	"iter"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/mr/internal/marker"
	"6.824/mr/shuffle"
	"6.824/mr/tasks"
)

// script plays the coordinator for one worker, in a synctest bubble.
type script struct {
	t      *testing.T
	ctx    context.Context
	stop   context.CancelFunc
	disk   *memoryDisk
	cfg    WorkerConfig
	orders []AskReply // by the number of the request; after them, the job is over
	refuse bool       // reports are not accepted
	beat   HeartbeatReply
	log    strings.Builder
	begun  time.Time
	// before is told of each step, and may fail it or take time. A step is a call, a file
	// operation, a gate or a function of the app; the heartbeat's goroutine takes none.
	before func(step string) error

	mu      sync.Mutex
	steps   []string
	times   map[string][]time.Duration // of the calls, by method
	asks    []AskArgs
	beats   []HeartbeatArgs
	reports []ReportArgs
}

var scriptedJob = Job{ID: "j", Reduces: 2, Heartbeat: time.Second, Durable: true, Spec: "spec"}

// mapOrder is for the files that newScript writes.
func mapOrder() AskReply {
	return AskReply{Known: true, Job: scriptedJob,
		Input: Split{{File: "in-0"}, {File: "in-1"}, {File: "in-2"}},
		Order: tasks.Order{Action: tasks.Run, ID: tasks.ID{N: 4}, Attempt: 9}}
}

// reduceOrder is for the outputs of three map tasks that newScript writes.
func reduceOrder() AskReply {
	return AskReply{Known: true, Job: scriptedJob, Order: tasks.Order{Action: tasks.Run,
		ID: tasks.ID{Phase: tasks.Reduce, N: 1}, Attempt: 9, Inputs: []tasks.Attempt{1, 2, 3}}}
}

// The outputs of the two orders.
const mapOutput, reduceOutput = "mr-j-m4-0.9", "mr-j-r1-0.9"

func newScript(t *testing.T, orders ...AskReply) *script {
	s := &script{t: t, orders: orders, begun: time.Now(), times: map[string][]time.Duration{},
		disk:   newDisk(map[string]string{"in-0": "a\nb b\n", "in-1": "c\n", "in-2": "a"}),
		beat:   HeartbeatReply{Known: true},
		before: func(string) error { return nil }}
	s.ctx, s.stop = context.WithCancel(t.Context())
	last := func(_ string, n int) int { return n - 1 }
	for m, key := range []string{"x", "y", "z"} {
		c := shuffle.NewCollector(s.disk, "temp", shuffle.Config{Reduces: 2, Partition: last})
		require.NoError(t, c.Add(key, "1"))
		require.NoError(t, c.Commit(MapFile("j", m, tasks.Attempt(m+1))))
	}
	s.disk.before = s.step
	s.cfg = WorkerConfig{Name: "w", Host: "h", Coordinator: s, Store: s.disk, Input: s.disk.Open,
		Log: slog.New(slog.NewTextHandler(&s.log, nil)),
		Gate: func(who string) {
			if who == "worker" {
				s.step("gate")
			}
		},
		App: App{Name: "app", Lines: true,
			Map: func(t *Task, file, line string) {
				s.step("Map")
				counting.Map(t, file, line)
			},
			Reduce: func(t *Task, key string, values iter.Seq[string]) string {
				s.step("Reduce")
				return counting.Reduce(t, key, values)
			}}}
	return s
}

func (s *script) step(name string) error {
	err := s.before(name)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.steps = append(s.steps, name)
	return err
}

// Do answers a call even if it fails, as when the connection breaks during the reply.
func (s *script) Do(method string, args, reply any) (err error) {
	method = strings.TrimPrefix(method, "Coordinator.")
	if beat, ok := args.(*HeartbeatArgs); !ok || beat.Record > 0 {
		err = s.step(method)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.times[method] = append(s.times[method], time.Since(s.begun))
	switch args := args.(type) {
	case *AskArgs:
		require.Zero(s.t, *reply.(*AskReply), "gob would leave fields of the last reply")
		s.asks = append(s.asks, *args)
		*reply.(*AskReply) = AskReply{Known: true, Order: tasks.Order{Action: tasks.Exit}}
		if int(args.N) <= len(s.orders) {
			*reply.(*AskReply) = s.orders[args.N-1]
		}
	case *HeartbeatArgs:
		s.beats, *reply.(*HeartbeatReply) = append(s.beats, *args), s.beat
	case *ReportArgs:
		require.Zero(s.t, *reply.(*ReportReply), "gob would leave fields of the last reply")
		s.reports = append(s.reports, *args)
		*reply.(*ReportReply) = ReportReply{Known: true, Accepted: args.OK && !s.refuse}
	}
	return err
}

// run runs the worker, which must close all its files. It returns the names of the new ones.
func (s *script) run() (written []string, err error) {
	before := s.disk.contents("")
	err = RunWorker(s.ctx, s.cfg)
	require.Zero(s.t, s.disk.open, "open files after %q", s.steps)
	after := s.disk.contents("")
	for name := range before {
		require.Contains(s.t, after, name)
		delete(after, name)
	}
	// A careful attempt leaves its idle marker for the coordinator's Close.
	maps.DeleteFunc(after,
		func(name, _ string) bool { return strings.HasSuffix(name, marker.IdleSuffix) })
	return slices.Sorted(maps.Keys(after)), err
}

func (s *script) mustRun() (written []string) {
	written, err := s.run()
	require.NoError(s.t, err)
	return written
}

// pauses returns the milliseconds between the calls of a method.
func (s *script) pauses(method string) (all []int64) {
	for i, at := range s.times[method][1:] {
		all = append(all, (at - s.times[method][i]).Milliseconds())
	}
	return all
}

// atStep has f called before the n-th step, from 0.
func (s *script) atStep(n int, f func() error) {
	s.before = func(string) error {
		if n--; n == -1 {
			return f()
		}
		return nil
	}
}

// at has f called before each step that begins with prefix.
func (s *script) at(prefix string, f func() error) {
	s.before = func(step string) error {
		if strings.HasPrefix(step, prefix) {
			return f()
		}
		return nil
	}
}

func taking(d time.Duration) func() error {
	return func() error {
		time.Sleep(d)
		return nil
	}
}

func hiccup() error { return errHiccup }
