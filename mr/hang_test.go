package mr

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
)

// runOnlyTask runs a job with one map task on eight workers. The n-th call of Map, from 1, begins
// with work. runOnlyTask returns when each call began, and when the job was done.
func runOnlyTask(t *testing.T, work func(ctx context.Context, t *Task, n int)) (
	calls []time.Duration, done time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		d, begun := newDisk(map[string]string{"in": "a\n"}), time.Now()
		c, err := NewCoordinator(Config{Files: []string{"in"}, Reduces: 1, Store: d, ID: "j"})
		require.NoError(t, err)
		net, server := labrpc.MakeNetwork(), labrpc.MakeServer()
		defer net.Cleanup()
		server.AddService(labrpc.MakeService(c))
		net.AddServer("c", server)
		ctx, stop := context.WithCancel(t.Context())
		var began [8]time.Duration
		var n atomic.Int64
		app := App{Reduce: counting.Reduce, Map: func(t *Task, _, _ string) {
			call := n.Add(1)
			began[call-1] = time.Since(begun)
			work(ctx, t, int(call))
		}}
		var workers sync.WaitGroup
		for i := range began {
			name := fmt.Sprint("w", i)
			workers.Go(func() {
				RunWorker(ctx, WorkerConfig{Name: name, App: app, Coordinator: net.Dial(name, "c"),
					Store: d, Input: d.Open})
			})
		}
		for !c.Done() && time.Since(begun) < time.Hour {
			time.Sleep(time.Second)
		}
		done = time.Since(begun)
		stop()
		workers.Wait()
		calls = began[:n.Load()]
		require.NoError(t, c.Err())
		require.NoError(t, c.Close())
	})
	return calls, done
}

func TestOnlyTaskOutlivesAttemptsThatHang(t *testing.T) {
	for hangs, most := range map[int]time.Duration{1: 15 * time.Second, 2: 2 * time.Minute} {
		calls, done := runOnlyTask(t, func(ctx context.Context, _ *Task, n int) {
			if n <= hangs {
				<-ctx.Done()
			}
		})
		require.Len(t, calls, hangs+1)
		require.LessOrEqual(t, done, most)
	}
}

// The paper backs up every task that is left at the end of a phase, once.
func TestPriceOfBackupsForAnHonestTask(t *testing.T) {
	for _, test := range []struct {
		takes, emitsEvery time.Duration
		backups           int
	}{
		{10 * time.Minute, 5 * time.Second, 0},
		{10 * time.Second, 10 * time.Second, 0},
		{110 * time.Second, 110 * time.Second, 1},
		{10 * time.Minute, 10 * time.Minute, 2},
	} {
		calls, done := runOnlyTask(t, func(ctx context.Context, t *Task, _ int) {
			for range test.takes / test.emitsEvery {
				if sleep(ctx, test.emitsEvery) == nil {
					t.Emit("a", "1")
				}
			}
		})
		t.Logf("%+v: the attempts began at %v", test, calls)
		require.Len(t, calls, 1+test.backups, "%+v", test)
		require.LessOrEqual(t, done, test.takes+2*time.Second)
	}
}
