package mr

import (
	"context"
	"iter"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"

	"6.824/mr/tasks"
)

func TestInputs(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("word", 1<<20) // one word of 4 MB
	for name, contents := range map[string][]string{
		"an empty file":      {""},
		"empty among others": {"a b", "", "b"},
		"invalid UTF-8":      {"a \xff\xfe b\xc3( \x00"},
		"one long line":      {strings.Repeat("a b ", 1<<17) + long},
		"no newline":         {"end"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, contents...)
			c, errs := s.run(counting)
			require.Equal(t, [2]error{}, errs)
			require.NoError(t, c.Err())
			s.checkOutput(counting)
			require.NoError(t, c.Close())
			left, err := s.dir.List("mr-")
			require.NoError(t, err)
			require.Equal(t, []string{"mr-out-0", "mr-out-1", "mr-out-2"}, left,
				"leftover files")
		})
	}
}

// A job may emit much more than its workers can hold in memory.
func TestMoreThanFitsInMemory(t *testing.T) {
	t.Parallel()
	const keys = 60_000 // more than 10 MB; the workers buffer 1 MB
	app := counting
	app.Map = func(t *Task, _, contents string) {
		for i := range keys {
			t.Emit(contents+strconv.Itoa(i*7919%keys), strconv.Itoa(i%3))
		}
	}
	s := newSite(t, "a", "a")
	c, errs := s.run(app)
	require.Equal(t, [2]error{}, errs)
	require.Greater(t, c.Counters()["spills"], int64(10))
	require.Equal(t, int64(2*keys), c.Counters()["map output pairs"])
	s.checkOutput(app)
}

func TestCountersAndTypes(t *testing.T) {
	s := newSite(t, "a b a", "c")
	c, _ := s.run(counting)
	require.Equal(t, int64(4), c.Counters()["words"])
	require.Equal(t, int64(6), c.Counters()["map input bytes"])

	typed := Typed("sizes", strconv.Itoa, func(s string) int { n, _ := strconv.Atoi(s); return n },
		func(_ *Task, file, contents string,
			emit func(string, int)) {
			emit("bytes", len(contents))
		},
		func(_ *Task, _ string, values iter.Seq[int]) string {
			sum := 0
			for v := range values {
				sum += v
			}
			return strconv.Itoa(sum)
		})
	s = newSite(t, "a b a", "c")
	s.run(typed)
	require.Equal(t, "bytes 6\n", s.output())
}

func TestFunctionsThatPanic(t *testing.T) {
	for what, app := range map[string]App{
		"Map": {Map: func(*Task, string, string) { panic("oh no") },
			Reduce: counting.Reduce},
		"Reduce": {Map: counting.Map,
			Reduce: func(*Task, string, iter.Seq[string]) string { panic("oh no") }},
		"Partition": {Map: counting.Map, Reduce: counting.Reduce,
			Partition: func(string, int) int { panic("oh no") }},
		"Combine": {Map: counting.Map, Reduce: counting.Reduce,
			Combine: func(string, iter.Seq[string]) string { panic("oh no") }},
	} {
		t.Run(what, func(t *testing.T) {
			s := newSite(t, "a b a")
			c, errs := s.run(app)
			for _, err := range append(errs[:], c.Err()) {
				require.ErrorContains(t, err, "oh no")
				require.ErrorContains(t, err, what)
			}
			if what != "Reduce" {
				require.ErrorContains(t, c.Err(), s.files[0], "which file is it?")
			}
			require.NoError(t, c.Close())
			left, err := s.dir.List("mr-")
			require.NoError(t, err)
			require.Empty(t, left)
		})
	}
}

func TestInvalidPartition(t *testing.T) {
	app := counting
	app.Partition = func(string, int) int { return -1 }
	s := newSite(t, "a")
	s.cfg.Tasks.Patience = 300 * time.Millisecond
	c, _ := s.run(app)
	require.ErrorContains(t, c.Err(), `the partition of the key "a" is -1`)
}

func TestInputThatDisappears(t *testing.T) {
	s := newSite(t, "a", "b")
	require.NoError(t, os.Remove(s.files[1]))
	c, _ := s.run(counting)
	require.ErrorContains(t, c.Err(), s.files[1])
}

func TestConfigurations(t *testing.T) {
	for _, cfg := range []Config{
		{Reduces: 1, ID: "j"},
		{Files: []string{"f"}, ID: "j"},
		{Files: []string{"f"}, Reduces: -1, ID: "j"},
		{Files: []string{"f"}, Reduces: math.MaxInt, ID: "j"},
		{Files: []string{"f"}, Reduces: 1, ID: "../x"},
		{Files: []string{"f"}, Splits: []Split{{{File: "f"}}}, Reduces: 1, ID: "j"},
	} {
		_, err := NewCoordinator(cfg)
		require.Error(t, err, "%+v", cfg)
	}
}

// Every worker gets the job's result, even one that had no part in it.
func TestEveryWorkerGetsTheResult(t *testing.T) {
	s := newSite(t, "a b c")
	c, _ := s.run(counting)
	client := NewClient(s.addr, "")
	defer client.Close()
	var got Result
	require.NoError(t, RunWorker(t.Context(), WorkerConfig{
		Name: "late", App: counting, Coordinator: client, Store: s.dir,
		Done: func(r Result) { got = r },
	}))
	require.Empty(t, cmp.Diff(c.Result(), got))
	require.Len(t, got.Outputs, 3)
}

// Observers may call the coordinator's accessors.
func TestObserversMayCallAccessors(t *testing.T) {
	s := newSite(t, "a b c")
	var c *Coordinator
	ready := make(chan struct{})
	over := make(chan Result, 1)
	s.cfg.Observe = func(ch Change) {
		<-ready
		done := c.Done()
		c.Stats()
		c.Counters()
		if ch.What == "over" {
			require.True(t, done)
			over <- c.Result()
		}
	}
	c, _ = s.serve()
	close(ready)
	go s.work(t.Context(), counting)
	select {
	case end := <-over:
		outputs := []string{"mr-out-0", "mr-out-1", "mr-out-2"}
		require.Equal(t, Result{Outputs: outputs, Counters: c.Counters()}, end)
		require.Equal(t, int64(3), end.Counters["words"])
	case <-time.After(30 * time.Second):
		t.Fatal("the coordinator is deadlocked")
	}
}

// A job that fails or is abandoned leaves no partial output.
func TestAbandonedJob(t *testing.T) {
	s := newSite(t, "a b c d e f g")
	ctx, cancel := context.WithCancel(t.Context())
	s.cfg.Observe = func(ch Change) {
		if ch.What == "committed" {
			cancel()
		}
	}
	c, server := s.serve()
	app := counting
	app.Reduce = func(t *Task, key string, values iter.Seq[string]) string {
		if ctx.Err() != nil {
			time.Sleep(100 * time.Millisecond)
		}
		return counting.Reduce(t, key, values)
	}
	require.ErrorIs(t, s.work(ctx, app), context.Canceled)
	require.FileExists(t, s.dir.Path("mr-out-0"))
	c.Kill()
	server.Close()
	require.NoError(t, c.Close())
	left, err := s.dir.List("mr-")
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestStatusPage(t *testing.T) {
	s := newSite(t, "a b")
	c, _ := s.run(counting)
	w := httptest.NewRecorder()
	c.StatusPage().ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
	require.Contains(t, w.Body.String(), "<td>map<td>1<td>0<td>1")
	stop, err := ServeStatus("0", c)
	require.NoError(t, err)
	stop()
	_, err = http.Get("http://127.0.0.1:0")
	require.Error(t, err)
}

// A worker can't report or fail another worker's attempt.
func TestReportOfAnotherWorkersAttempt(t *testing.T) {
	s := newSite(t, "a b")
	c, _ := s.serve()
	ask := func(worker string, n uint64) AskReply {
		var reply AskReply
		c.Ask(&AskArgs{Version: Version, Worker: worker, N: n}, &reply)
		return reply
	}
	honest := ask("honest", 1)
	require.Equal(t, tasks.Run, honest.Order.Action)
	report := ReportArgs{Worker: "liar", Job: honest.Job.ID, ID: honest.Order.ID,
		Attempt: honest.Order.Attempt, OK: true}
	var reply ReportReply
	c.Report(&report, &reply)
	require.Equal(t, ReportReply{Known: true}, reply)
	report.OK, report.Failure = false, tasks.Failure{Record: -1, Reason: "spite"}
	for range 10 {
		c.Report(&report, &reply)
	}
	require.NoError(t, c.Err())
	require.Zero(t, c.Stats().Failed)
	report.Worker, report.OK = "honest", true
	c.Report(&report, &reply)
	require.True(t, reply.Accepted)
}

// fake is a coordinator that answers every request for work alike.
type fake struct{ reply AskReply }

func (f fake) Do(_ string, _, reply any) error {
	if r, ok := reply.(*AskReply); ok {
		*r = f.reply
	}
	return nil
}

// Workers validate orders, since they derive file names and allocations from them.
func TestInvalidOrders(t *testing.T) {
	s := newSite(t, "a b")
	good := AskReply{
		Known: true, Job: Job{ID: "j", Reduces: 1, Heartbeat: time.Second},
		Order: tasks.Order{Action: tasks.Run, Attempt: 1}, Input: Split{{File: s.files[0]}},
	}
	for name, change := range map[string]func(*AskReply){
		"a path for an id":      func(r *AskReply) { r.Job.ID = "../../tmp/x" },
		"no id":                 func(r *AskReply) { r.Job.ID = "" },
		"no reduce tasks":       func(r *AskReply) { r.Job.Reduces = 0 },
		"too many reduce tasks": func(r *AskReply) { r.Job.Reduces = math.MaxInt },
		"no heartbeat":          func(r *AskReply) { r.Job.Heartbeat = 0 },
		"a negative task":       func(r *AskReply) { r.Order.ID.N = -1 },
		"an unknown phase":      func(r *AskReply) { r.Order.ID.Phase = 5 },
		"too high a reduce task": func(r *AskReply) {
			r.Order.ID = tasks.ID{Phase: tasks.Reduce,
				N: 1}
		},
		"no attempt":        func(r *AskReply) { r.Order.Attempt = 0 },
		"an unknown action": func(r *AskReply) { r.Order.Action = 9 },
	} {
		reply := good
		change(&reply)
		err := RunWorker(t.Context(),
			WorkerConfig{Name: "w", App: counting, Coordinator: fake{reply}, Store: s.dir,
				Patience: time.Second})
		require.ErrorContains(t, err, "the coordinator sent", name)
		left, err := s.dir.List("mr-")
		require.NoError(t, err)
		require.Empty(t, left, name)
	}
	require.NoError(t, good.check())
}
