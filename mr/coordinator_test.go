package mr

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/freeport"
	"6.824/mr/internal/fingerprint"
	"6.824/mr/tasks"
)

// observed returns a function that takes the changes since its last call.
func (h *byHand) observed() func() []string {
	changes := make(chan string, 100)
	h.config.Observe = func(ch Change) {
		time.Sleep(time.Microsecond) // the coordinator must wait for its observer
		fields := []any{ch.What, ch.ID, ch.Attempt, ch.Worker, ch.Text}
		if ch.Attempt == 0 {
			fields = []any{ch.What, ch.Text}
		}
		changes <- strings.Join(strings.Fields(fmt.Sprintln(fields...)), " ")
	}
	return func() (all []string) {
		for len(changes) > 0 {
			all = append(all, <-changes)
		}
		return all
	}
}

func TestObserverSeesEachChangeBeforeTheWorkerDoes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newByHand(t, nil, true)
		changes := h.observed()
		var log strings.Builder
		h.config.Log = slog.New(slog.NewTextHandler(&log, nil))
		expect := func(want ...string) {
			t.Helper()
			require.Equal(t, want, changes())
		}
		first := h.mustStart().next("a")
		h.ask("b")
		expect("handed out map task 0 1.1 a")
		for want, change := range map[string]func(*ReportArgs){
			"a it belongs to another job": func(r *ReportArgs) { r.Job = "k" },
			"b it was given to a":         func(r *ReportArgs) { r.Worker = "b" },
		} {
			r := first
			change(&r)
			require.False(t, h.report(r))
			expect("refused map task 0 1.1 " + want)
		}
		failed := first
		failed.OK, failed.Failure = false, tasks.Failure{Kind: tasks.Storage, Reason: "full"}
		require.False(t, h.report(failed))
		require.False(t, h.report(first))
		expect("failed map task 0 1.1 a full", "refused map task 0 1.1 a")

		h.complete(1)
		expect("handed out map task 0 1.2 w", "finished map task 0 1.2 w")
		h.failing("Sync mr-out-0")
		r := h.complete(1)
		expect("handed out reduce task 0 1.3 w", "finished reduce task 0 1.3 w",
			"not committed reduce task 0 1.3 w input/output error")
		require.Contains(t, log.String(), `task="reduce task 0"`)
		for _, then := range [][]string{{"committed reduce task 0 1.3"}, nil} {
			require.True(t, h.report(r))
			expect("finished reduce task 0 1.3 w") // a duplicate commits nothing
			h.failing()
			time.Sleep(tick + time.Millisecond)
			expect(then...)
		}
		h.complete(1)
		expect("handed out reduce task 1 1.4 w", "finished reduce task 1 1.4 w",
			"committed reduce task 1 1.4 w", "over")
		h.finish()
		expect()
		h.mustStart()
		expect("committed reduce task 0 1.3", "committed reduce task 1 1.4",
			"resumed incarnation 2, [1 2]", "over")
		require.True(t, h.Done())
	})
}

func TestCoordinatorWithoutItsJournalStopsAnswering(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newByHand(t, nil, true)
		changes := h.observed()
		r := h.mustStart().next("a")
		h.failing("Append journal")
		require.False(t, h.report(r))
		require.True(t, h.Done())
		require.ErrorIs(t, h.Err(), errHiccup)
		require.Contains(t, changes(), "over can't write the journal: input/output error")
		require.Zero(t, h.ask("a"))
		require.Zero(t, h.heartbeat(r, false))
	})
}

func TestLeaseEndsAtTheFirstTickAfterTheLastHeartbeat(t *testing.T) {
	for _, blocked := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			h := newByHand(t, nil, false)
			h.config.Tasks.Lease = 0
			const lease = 10 * time.Second
			order := h.mustStart().ask("a")
			require.Equal(t, Job{ID: "j", Reduces: 2, Heartbeat: lease / 5, Spec: order.Job.Spec},
				order.Job)
			r := h.execute("a", order.Order)
			time.Sleep(lease / 16)
			require.Equal(t, HeartbeatReply{Known: true}, h.heartbeat(r, blocked))
			time.Sleep(lease / 2)
			r.Job = "k"
			require.Equal(t, HeartbeatReply{Known: true, Void: true}, h.heartbeat(r, blocked))
			time.Sleep(lease/2 + lease/16 - 1)
			h.ask("b")
			require.Zero(t, h.Stats().Expired)
			time.Sleep(time.Nanosecond)
			synctest.Wait()
			require.Equal(t, 1, h.Stats().Expired)
			r.Job = "j"
			require.True(t, h.heartbeat(r, blocked).Void)
		})
	}
}

func TestDeadWorkersTaskIsAvailableAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newByHand(t, nil, false).mustStart()
		r := h.next("a")
		h.WorkerDied("a")
		require.False(t, h.report(r))
	})
}

// pausingHost is a machine with an accurate clock, which takes the pauses that it receives.
type pausingHost chan time.Duration

func (pausingHost) Pace() float64 { return 1 }

func (pauses pausingHost) Gate() {
	if len(pauses) > 0 {
		time.Sleep(<-pauses)
	}
}

// While the machine is paused for longer than a lease, calls arrive in the least helpful order.
func TestBatchIsHandledAsAWhole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newByHand(t, nil, true)
		pauses := make(pausingHost, 1)
		h.config.Host = pauses
		h.mustStart().complete(2)
		r := h.next("a")
		synctest.Wait()
		pauses <- time.Minute
		var calls sync.WaitGroup
		var reply AskReply
		calls.Go(func() { reply = h.ask("b") })
		wrong := r
		wrong.Output.Sum++
		for _, r := range []ReportArgs{r, wrong} { // the first report counts
			synctest.Wait()
			calls.Go(func() { h.Report(&r, new(ReportReply)) })
		}
		begun := time.Now()
		calls.Wait()
		require.Equal(t, time.Minute, time.Since(begun))
		require.Equal(t, tasks.Exit, reply.Order.Action)
		require.True(t, h.mustStart().Done(), "the journal has another checksum")
	})
}

func TestCoordinatorIsIdleWhenNoWorkerMayStillAsk(t *testing.T) {
	for lease, silence := range map[time.Duration]time.Duration{2: 1, 10: 4} {
		synctest.Test(t, func(t *testing.T) {
			h := newByHand(t, nil, false)
			h.config.Tasks.Lease = lease * time.Second
			require.True(t, h.mustStart().Idle())
			time.Sleep(time.Minute)
			h.ask("a")
			time.Sleep(silence*time.Second - 1)
			require.False(t, h.Idle())
			time.Sleep(time.Nanosecond)
			require.True(t, h.Idle())
		})
	}
}

func TestOnlyWorkersOfTheJobGetWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newByHand(t, nil, false)
		h.config.App = "app"
		spec := h.mustStart().ask("a").Job.Spec
		for args, fits := range map[AskArgs]bool{
			{Version: Version, App: "app", Spec: spec}:    true,
			{Version: Version, App: "app", Spec: "other"}: false,
			{Version: Version, App: "other"}:              false,
			{Version: Version - 1, App: "app"}:            false,
			{Version: Version + 1, App: "app"}:            false,
		} {
			var reply AskReply
			h.Ask(&args, &reply)
			require.Equal(t, fits, reply.Err == "", args)
			require.Equal(t, fits, reply.Order.Action == tasks.Wait, args)
		}
		for i, change := range []func(){
			func() {
				h.config.Files, h.config.Splits = nil, []Split{{{"in", 0, 1}}, {{"in", 1, 2}}}
			},
			func() { h.config.Splits = []Split{{{File: "other"}}} },
			func() {
				h.config.Splits, h.config.Reduces = []Split{{{"in", 0, 1}}, {{"in", 1, 2}}}, 3
			},
		} {
			change()
			require.Equal(t, i == 0, h.mustStart().ask("a").Job.Spec == spec, i)
			require.Equal(t, len(h.config.Splits), h.Stats().Total[tasks.Map])
		}
	})
}

func TestOnlyAnAcceptedReportDecidesOnTheVersion(t *testing.T) {
	for i, change := range []func(*ReportArgs){
		func(r *ReportArgs) { r.Job = "k" },
		func(r *ReportArgs) { r.Worker = "b" },
		func(r *ReportArgs) { r.Worker, r.Attempt = "", 99 },
		func(r *ReportArgs) { r.OK, r.Failure.Kind = false, tasks.Storage },
	} {
		synctest.Test(t, func(t *testing.T) {
			h := newByHand(t, nil, true)
			h.config.Files, h.config.Splits = nil, []Split{{{"in", 0, 1}}, {{"in", 1, 2}}}
			r := h.mustStart().next("a")
			r.Fingerprints = []fingerprint.Fingerprint{{Size: 2, Sum: 1}}
			change(&r)
			require.False(t, h.report(r))
			h.WorkerDied("a")
			for range 2 {
				r = h.next("c")
				r.Fingerprints = []fingerprint.Fingerprint{{Size: 2, Sum: 2}}
				require.True(t, h.report(r), i)
			}
		})
	}
}

func TestResumedJobKeepsItsLocality(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newByHand(t, nil, true)
		h.config.Files = []string{"a", "b"}
		h.config.Hosts = func(m int) []string { return h.config.Files[m : m+1] }
		for range 2 {
			require.Equal(t, Split{{File: "b"}}, h.mustStart().ask("b").Input)
		}
	})
}

func TestConfigurationsAtTheLimits(t *testing.T) {
	cfg := Config{Files: []string{"f"}, Reduces: maxReduces, ID: "j",
		Tasks: tasks.Config{Lease: time.Microsecond}}
	require.NoError(t, cfg.check())
	cfg = Config{Reduces: maxReduces + 1, Tasks: tasks.Config{Lease: time.Microsecond - 1}}
	require.Len(t, slices.Collect(strings.Lines(cfg.check().Error())), 4, "one for each mistake")
}

func TestNumberOfMapTasksIsBounded(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // so that the large slices are never touched
	files, inputs := make([]string, maxInputs+1), make([]tasks.Attempt, maxInputs+1)
	for _, n := range []int{maxInputs, maxInputs + 1} {
		cfg, reply := Config{Files: files[:n], Reduces: 1, ID: "j"}, reduceOrder()
		reply.Order.Inputs = inputs[:n]
		require.Equal(t, n == maxInputs, cfg.check() == nil, n)
		require.Equal(t, n == maxInputs, reply.check() == nil, n)
	}
}

func TestErrorsNameTheInputOfMapTasks(t *testing.T) {
	c := &Coordinator{cfg: Config{Splits: []Split{{{File: "in"}}}}}
	for id, want := range map[tasks.ID]string{{}: "map task 0 (in)", {N: 1}: "map task 1",
		{N: -1}: "map task -1", {Phase: tasks.Reduce}: "reduce task 0"} {
		require.Equal(t, want, c.nameOf(id))
	}
}

func TestStatusPageListsWorkers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newByHand(t, nil, false).mustStart()
		time.Sleep(time.Minute)
		h.ask("<a>")
		time.Sleep(2 * time.Second)
		w := httptest.NewRecorder()
		h.StatusPage().ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
		require.Contains(t, w.Body.String(), "<td>&lt;a&gt;<td>map task 0<td>1.1<td>2s ago")
	})
}

func TestStatusPageHoldsItsPortUntilItIsStopped(t *testing.T) {
	number, err := freeport.Reserve(1)
	require.NoError(t, err)
	port, c := strconv.Itoa(number), newByHand(t, nil, false).mustStart().Coordinator
	stop, err := ServeStatus(port, c)
	require.NoError(t, err)
	_, err = ServeStatus(port, c)
	require.ErrorContains(t, err, "status page: ")
	client := http.Client{Transport: new(http.Transport), Timeout: time.Minute}
	r, err := client.Get("http://127.0.0.1:" + port)
	require.NoError(t, err)
	page, err := io.ReadAll(r.Body)
	require.NoError(t, errors.Join(err, r.Body.Close()))
	require.Contains(t, string(page), "running for")
	for host, status := range map[string]int{
		"LocalHost:" + port: http.StatusOK, "[::1]:80": http.StatusOK,
		"other.example": http.StatusForbidden, "localhost.other.example": http.StatusForbidden,
	} {
		request, err := http.NewRequest(http.MethodGet, "http://127.0.0.1:"+port, nil)
		require.NoError(t, err)
		request.Host = host
		r, err := client.Do(request)
		require.NoError(t, err)
		require.NoError(t, r.Body.Close())
		require.Equal(t, status, r.StatusCode, host)
	}
	stop()
	l, err := net.Listen("tcp", "127.0.0.1:"+port)
	require.NoError(t, err)
	require.NoError(t, l.Close())
}

func TestManyWorkersAreListedAfterEachTick(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := NewCoordinator(Config{Files: []string{"in"}, Reduces: 1, Store: newDisk(nil),
			ID: "j"})
		require.NoError(t, err)
		defer c.Close()
		const workers = 40
		for i := range workers {
			c.Ask(&AskArgs{Version: Version, Worker: fmt.Sprint(i), N: 1}, &AskReply{})
		}
		time.Sleep(c.cfg.Tasks.Lease / 4)
		require.Len(t, c.status.get().Workers, workers)
	})
}
