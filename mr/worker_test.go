package mr

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/mr/tasks"
)

// How a worker talks to its coordinator. attempt_test.go has what it does with a task.

func TestWorkerNeedsBothFunctions(t *testing.T) {
	for _, app := range []App{{Map: counting.Map}, {Reduce: counting.Reduce}} {
		s := newScript(t)
		s.cfg.App = app
		_, err := s.run()
		require.ErrorContains(t, err, "lacks Map or Reduce")
	}
}

func TestWorkerDefaults(t *testing.T) {
	cfg := newWorker(t.Context(), WorkerConfig{}).WorkerConfig
	require.EqualValues(t, min(64<<20, MemoryLimit()/4), cfg.Memory)
	require.Equal(t, 10*time.Second, cfg.Patience)
}

func TestIdleWorkerAsksLessAndLessOften(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		wait := AskReply{Known: true, Job: scriptedJob}
		end := AskReply{Known: true, Order: tasks.Order{Action: tasks.Exit}, Err: "it has failed",
			Result: &Result{Outputs: []string{"out"}}}
		s := newScript(t, wait, wait, wait, wait, wait, wait, mapOrder(), wait, wait, end)
		var results []Result
		s.cfg.Done = func(r Result) {
			time.Sleep(time.Second)
			results = append(results, r)
		}
		_, err := s.run()
		require.EqualError(t, err, end.Err)
		require.Equal(t, []Result{*end.Result}, results)
		require.Equal(t, []int64{50, 100, 200, 400, 500, 500, 0, 50, 100}, s.pauses("Ask"))
		for i, args := range s.asks {
			require.Equal(t, AskArgs{Version: Version, Worker: "w", Host: "h", App: "app",
				Encoding: "raw", N: uint64(i + 1), Spec: "spec"[:4*min(i, 1)]}, args)
		}
	})
}

func TestCallsAreRepeatedUntilThePatienceIsOver(t *testing.T) {
	for _, method := range []string{"Ask", "Report"} {
		synctest.Test(t, func(t *testing.T) {
			s := newScript(t, mapOrder())
			s.cfg.Patience = 1120 * time.Millisecond
			s.at(method, hiccup)
			written, err := s.run()
			require.ErrorIs(t, err, ErrNoCoordinator)
			require.ErrorContains(t, err, errHiccup.Error())
			require.Equal(t, []int64{20, 40, 80, 160, 320, 500, 500}, s.pauses(method))
			require.Len(t, slices.Compact(s.asks), 1, "a retransmission keeps its number")
			require.Equal(t, method == "Report", len(written) == 1, "it may have been accepted")
		})
	}
}

func TestCallsAreNotRepeatedInVain(t *testing.T) {
	permanent := &PermanentError{"another token"}
	for _, test := range []struct {
		stopAfter, callTakes time.Duration
		err, want            error
	}{
		{time.Hour, 0, permanent, permanent},
		{time.Millisecond, 0, errHiccup, context.Canceled},
		{time.Millisecond, time.Minute, errHiccup, context.Canceled},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newScript(t)
			time.AfterFunc(test.stopAfter, s.stop)
			s.at("Ask", func() error {
				time.Sleep(test.callTakes)
				return test.err
			})
			_, err := s.run()
			require.Equal(t, test.want, err)
			require.Len(t, s.asks, 1)
		})
	}
}

func TestIdleWorkerStopsAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScript(t, AskReply{Known: true})
		time.AfterFunc(time.Millisecond, s.stop)
		_, err := s.run()
		require.ErrorIs(t, err, context.Canceled)
		require.Equal(t, time.Millisecond, time.Since(s.begun))
	})
}

func TestWorkerThatCannotWriteBacksOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScript(t, slices.Repeat([]AskReply{mapOrder()}, 11)...)
		s.refuse = true
		s.before = func(step string) error {
			n := len(s.asks)
			if n != 9 && strings.HasPrefix(step, "Create") || n == 2 && step == "Open in-0" {
				return errHiccup
			}
			return nil
		}
		s.mustRun()
		require.Equal(t, []int64{100, 0, 200, 400, 800, 1600, 3200, 3200, 0, 100, 200},
			s.pauses("Ask"))
	})
}

// The worker's second task begins at 5.25 s, and its disk hangs from then until 9.75 s.
func TestHeartbeatsAreSentDuringAttemptsOnly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScript(t, mapOrder(), reduceOrder())
		delays := map[string]time.Duration{"1 Map": 625, "1 Ask": 2750, "2 Open mr-j-m0-0.1": 4500}
		s.before = func(step string) error {
			time.Sleep(delays[string(rune('0'+len(s.asks)))+" "+step] * time.Millisecond)
			return nil
		}
		s.cfg.Gate = func(who string) {
			if who == "beat" {
				time.Sleep(time.Millisecond)
			}
		}
		require.Equal(t, []string{mapOutput, reduceOutput}, s.mustRun())
		require.Equal(t, []int64{1001, 4249, 1001, 1001, 1001}, s.pauses("Heartbeat"))
		for i, beat := range s.beats {
			o := s.orders[min(i/2, 1)].Order
			require.Equal(t, HeartbeatArgs{Worker: "w", Job: "j", ID: o.ID, Attempt: 9,
				Blocked: i > 2, Quiet: time.Duration(max(0, i-2)) * 1001 * time.Millisecond}, beat)
		}
		require.Equal(t, 1, strings.Count(s.log.String(), "slow or hangs"))
	})
}

func TestHeartbeatsFollowANewLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		second := reduceOrder()
		second.Job.Heartbeat = 100 * time.Millisecond
		s := newScript(t, mapOrder(), second)
		delays := map[string]time.Duration{"Map": 10, "Open mr-j-m0-0.1": 350}
		s.before = func(step string) error {
			time.Sleep(delays[step] * time.Millisecond)
			return nil
		}
		s.mustRun()
		require.Len(t, s.beats, 3)
		require.Equal(t, []int64{100, 100}, s.pauses("Heartbeat"))
	})
}

func TestOnlyAWholeAnswerVoidsAnAttempt(t *testing.T) {
	for _, test := range []struct {
		reply   HeartbeatReply
		err     error
		reports int
	}{
		{HeartbeatReply{Known: true, Void: true}, nil, 0},
		{HeartbeatReply{Known: true, Void: true}, errHiccup, 1},
		{HeartbeatReply{Known: true}, nil, 1},
		{HeartbeatReply{Void: true}, nil, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newScript(t, mapOrder())
			s.orders[0].Order.Careful, s.beat = true, test.reply
			s.at("Heartbeat", func() error {
				if len(s.beats) == 0 {
					return test.err
				}
				s.beat = HeartbeatReply{Known: true}
				return nil
			})
			require.Len(t, s.mustRun(), test.reports)
			require.Len(t, s.reports, test.reports)
		})
	}
}

func TestOrdersAtTheLimitsAreValid(t *testing.T) {
	r := reduceOrder()
	r.Job.Reduces, r.Order.ID.N, r.Job.Heartbeat = maxReduces, maxReduces-1, 1
	require.NoError(t, r.check())
	r.Job.Reduces++
	require.Error(t, r.check())
	require.Error(t, (&AskReply{Order: tasks.Order{Action: tasks.Wait - 1}}).check())
}
