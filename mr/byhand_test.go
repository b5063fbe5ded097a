package mr

import (
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/mr/tasks"
)

// byHand plays the workers of a coordinator, in a synctest bubble.
type byHand struct {
	*Coordinator
	t        *testing.T
	disk     *memoryDisk
	config   Config
	requests uint64
	accepted int // reports

	failingOps atomic.Pointer[[]string]
}

// newOutput is the output of a job that is run by hand.
var newOutput = map[string]string{"mr-out-0": "new 0\n", "mr-out-1": "new 1\n"}

// tick is how often the coordinator of such a job looks at the time.
const tick = time.Second

// newByHand prepares a job with one map task and two reduce tasks, in a folder with some files.
func newByHand(t *testing.T, files map[string]string, journal bool) *byHand {
	h := &byHand{t: t, disk: newDisk(files)}
	h.config = Config{Files: []string{"in"}, Reduces: 2, ID: "j", Store: h.disk,
		Tasks: tasks.Config{Lease: 8 * tick, Patience: 3 * tick}}
	if journal {
		h.config.Journal = diskJournal{h.disk}
	}
	h.failing()
	h.disk.before = func(op string) error {
		if slices.Contains(*h.failingOps.Load(), op) {
			return errHiccup
		}
		return nil
	}
	t.Cleanup(h.kill)
	return h
}

func (h *byHand) kill() {
	if h.Coordinator != nil {
		h.Kill()
		<-h.stopped
	}
}

// start starts a coordinator in the place of the last one.
func (h *byHand) start() (err error) {
	h.kill()
	h.Coordinator, err = NewCoordinator(h.config)
	return err
}

func (h *byHand) mustStart() *byHand {
	require.NoError(h.t, h.start())
	return h
}

func (h *byHand) ask(worker string) (reply AskReply) {
	h.requests++
	h.Ask(&AskArgs{Version: Version, Worker: worker, Host: worker, App: "app", N: h.requests},
		&reply)
	return reply
}

// execute writes the output of an order, and returns its report.
func (h *byHand) execute(worker string, o tasks.Order) ReportArgs {
	require.Equal(h.t, tasks.Run, o.Action)
	r := ReportArgs{Worker: worker, Job: "j", ID: o.ID, Attempt: o.Attempt, OK: true,
		Counters: map[string]int64{"tasks": 1}}
	name, text := MapFile("j", o.ID.N, o.Attempt), "pairs"
	if o.ID.Phase == tasks.Reduce {
		name, text = ReduceFile("j", o.ID.N, o.Attempt), fmt.Sprintln("new", o.ID.N)
		io.WriteString(&r.Output, text)
	}
	h.disk.edit(func() { h.disk.files[name] = text })
	return r
}

// next has a worker execute a task, and returns its report.
func (h *byHand) next(worker string) ReportArgs { return h.execute(worker, h.ask(worker).Order) }

func (h *byHand) report(r ReportArgs) (accepted bool) {
	var reply ReportReply
	if h.Report(&r, &reply); reply.Accepted {
		h.accepted++
	}
	return reply.Accepted
}

// complete completes n tasks, and returns the last report.
func (h *byHand) complete(n int) (r ReportArgs) {
	for range n {
		r = h.next("w")
		require.True(h.t, h.report(r))
	}
	return r
}

func (h *byHand) heartbeat(r ReportArgs, blocked bool) (reply HeartbeatReply) {
	h.Heartbeat(&HeartbeatArgs{Worker: r.Worker, Job: r.Job, ID: r.ID, Attempt: r.Attempt,
		Blocked: blocked}, &reply)
	return reply
}

// finish works until the coordinator says that the job is over, or stops. It returns that reply.
func (h *byHand) finish() AskReply {
	for range 100 {
		switch reply := h.ask("w"); {
		case !reply.Known || reply.Order.Action == tasks.Exit:
			return reply
		case reply.Order.Action == tasks.Run:
			require.Nil(h.t, reply.Result)
			h.report(h.execute("w", reply.Order))
		default:
			time.Sleep(tick + 1)
		}
	}
	require.FailNow(h.t, "the job does not end")
	return AskReply{}
}

// requireSuccess finishes the job, whose output must then be durable, and returns Close's error.
func (h *byHand) requireSuccess() error {
	reply := h.finish()
	require.NoError(h.t, h.Err())
	want := Result{[]string{"mr-out-0", "mr-out-1"}, map[string]int64{"tasks": 3}}
	require.Equal(h.t, &want, reply.Result)
	require.Equal(h.t, want, h.Result())
	require.Equal(h.t, newOutput, h.disk.contents("mr-out-"))
	require.True(h.t, h.disk.synced["mr-out-0"] && h.disk.synced["mr-out-1"], "durable")
	return h.Close()
}

// requireCleanSuccess also requires the output to be all that the job leaves.
func (h *byHand) requireCleanSuccess() {
	require.NoError(h.t, h.requireSuccess())
	require.Equal(h.t, newOutput, h.disk.contents(""))
	require.Zero(h.t, h.disk.open)
}

// failing makes some operations fail from now on, and no others.
func (h *byHand) failing(ops ...string) { h.failingOps.Store(&ops) }
