package mr

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/tasks"
)

// Workers pull their tasks, so only they can overload a coordinator. Here its journal's disk can
// keep up with about ten workers. A hundred make a single write last longer than the lease.
func TestOverload(t *testing.T) {
	const enough = 10
	usual := offer(t, enough, 0)
	steady, bursts := offer(t, 10*enough, 50*time.Millisecond), offer(t, 10*enough, 0)
	best := min(usual.took, steady.took, bursts.took)
	require.Less(t, usual.took, 2*best, "the usual load is far below the capacity")
	for _, got := range []loadResult{steady, bursts} {
		t.Logf("%+v; usually %+v", got, usual)
		require.Positive(t, got.repeated, "no worker lost its patience")
		require.Equal(t, 1, got.expired, "one worker has died")
		require.LessOrEqual(t, got.largestWrite, 10*enough*usual.journal/loadTasks*11/10,
			"more than one report per worker waited for the disk")
		require.Less(t, got.journal, usual.journal*11/10)
		require.Less(t, got.files, usual.files*5/4)
		require.GreaterOrEqual(t, best.Seconds()/got.took.Seconds(), 0.8)
	}
}

func TestDeadWorkerExpiresThoughEveryWriteIsSlow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		shared := newDisk(map[string]string{"in": "word"})
		c, err := NewCoordinator(Config{Files: slices.Repeat([]string{"in"}, 9), Reduces: 1,
			Store: shared, ID: "j", Journal: slowJournal{diskJournal{shared}}})
		require.NoError(t, err)
		defer c.Close()
		c.Ask(&AskArgs{Version: Version, Worker: "dead", N: 1}, &AskReply{})
		for n := range uint64(4) {
			var r AskReply
			c.Ask(&AskArgs{Version: Version, Worker: "busy", N: n + 1}, &r)
			c.Report(&ReportArgs{Worker: "busy", Job: "j", ID: r.Order.ID, Attempt: r.Order.Attempt,
				OK: true}, &ReportReply{})
		}
		require.Equal(t, 1, c.Stats().Expired)
		require.Equal(t, 4, c.Stats().Done[tasks.Map])
	})
}

type slowJournal struct{ Journal }

func (j slowJournal) Append(b []byte) error {
	time.Sleep(15 * time.Second)
	return j.Journal.Append(b)
}

const loadTasks = 300

type loadResult struct {
	took                  time.Duration
	expired               int
	journal, largestWrite int // bytes
	files, repeated       int64
}

// offer runs a job on workers that start at the given interval. The first one is slow, the second
// one dies in its first task, and every fourth one is impatient.
func offer(t *testing.T, workers int, interval time.Duration) (r loadResult) {
	var files, repeated atomic.Int64
	world := sim.Config{Seed: 1, Limit: time.Hour, Patience: time.Minute}
	out := sim.Run(t, world, func(w *sim.World) {
		shared := newDisk(map[string]string{"in": "word"})
		shared.before = func(op string) error {
			if strings.HasPrefix(op, "Create mr-") {
				files.Add(1)
			}
			return nil
		}
		var c *Coordinator
		main := w.AddMachine("coordinator", func(p *sim.Process) func() {
			var err error
			c, err = NewCoordinator(Config{Files: slices.Repeat([]string{"in"}, loadTasks),
				Reduces: 1, Store: shared, ID: "j", Host: p,
				Journal: meteredJournal{diskJournal{shared}, p.Open(), &r},
				Tasks:   tasks.Config{Lease: time.Second}})
			require.NoError(w, err)
			p.Serve(c)
			return c.Kill
		})
		main.Disk().SetRate(3000)
		main.Start()
		for i := range workers {
			w.AddMachine(fmt.Sprint("worker", i), func(p *sim.Process) func() {
				end, work := p.Dial("coordinator"), 400*time.Millisecond
				cfg := WorkerConfig{Name: p.Name(), App: counting, Coordinator: end, Store: shared,
					Input: shared.Open, Gate: p.GateOf}
				if i == 0 {
					work *= 10
				} else if i%4 == 0 {
					cfg.Coordinator = impatient{end, p, &repeated}
				}
				cfg.App.Map = func(t *Task, file, text string) {
					if i == 1 {
						runtime.Goexit()
					}
					time.Sleep(work)
					counting.Map(t, file, text)
				}
				ctx, stop := context.WithCancel(context.Background())
				go RunWorker(ctx, cfg)
				return stop
			}).Start()
			w.Sleep(interval)
		}
		require.True(w, w.Eventually(5*time.Minute, c.Done), "the job does not end")
		r.took, r.expired = w.Now(), c.Stats().Expired
		require.Equal(w, map[string]string{"mr-out-0": fmt.Sprintln("word", loadTasks)},
			shared.contents("mr-out"))
		w.Sleep(10 * time.Second) // for the slow worker
	})
	require.Empty(t, out.Frozen)
	require.Nil(t, out.Violation)
	r.files, r.repeated = files.Load(), repeated.Load()
	return r
}

// meteredJournal appends at the rate of a simulated disk.
type meteredJournal struct {
	Journal
	volume *disk.Volume
	result *loadResult
}

func (j meteredJournal) Append(b []byte) error {
	j.result.journal += len(b)
	j.result.largestWrite = max(j.result.largestWrite, len(b))
	if err := j.volume.Append("journal", b); err != nil {
		return err
	}
	return j.volume.Sync()
}

// impatient sends a call again, twice a second, until it has an answer.
type impatient struct {
	end      *labrpc.ClientEnd
	process  *sim.Process
	repeated *atomic.Int64
}

func (c impatient) Do(method string, args, reply any) error {
	done := make(chan error, 1)
	c.end.Go(method, args, reply, func(err error) { done <- err })
	for {
		select {
		case err := <-done:
			return err
		case <-time.After(500 * time.Millisecond):
			c.process.GateOf(method)
			c.repeated.Add(1)
			c.end.Send(method, args)
		}
	}
}
