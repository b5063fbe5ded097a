package runner_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/run/testbin/fakebin"
)

func TestMain(m *testing.M) { fakebin.Main(m) }

var (
	calm  = testbin.Scenario{Suite: "fake", Name: "TestCalm", Test: "TestCalm", Seeds: 20}
	storm = testbin.Scenario{Suite: "fake", Name: "TestStorm", Test: "TestStorm", Seeds: 20}
	both  = []testbin.Scenario{calm, storm}
)

func jobs(b testbin.Binary, seeds int) []runner.Job {
	return []runner.Job{{Binary: b, Scenario: calm, FirstSeed: 1, Seeds: seeds},
		{Binary: b, Scenario: storm, FirstSeed: 1, Seeds: seeds}}
}

func TestEverySeedRunsOnce(t *testing.T) {
	starts := filepath.Join(t.TempDir(), "starts")
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both, StartLog: starts})
	seen := 0
	tallies, err := runner.Run(t.Context(), jobs(b, 200),
		runner.Options{Workers: 3, Notify: func(int, runner.Snapshot, runner.Snapshot) { seen++ }})
	require.NoError(t, err)
	require.Equal(t, 400, seen)
	for i, tally := range tallies {
		require.Equal(t, both[i], tally.Job.Scenario)
		require.Equal(t, 200, tally.Done)
		require.Zero(t, tally.Failed)
		require.Equal(t, 200*10*time.Second, tally.Virtual)
		require.Equal(t, int64(200*8), tally.Messages)
		require.Equal(t, int64(200*3), tally.Lost)
		require.Equal(t, int64(200*2), tally.Faults)
		require.Equal(t, map[string]int64{"cut": 400}, tally.FaultsByKind)
		require.True(t, tally.OK())
		require.Positive(t, tally.Rate())
	}
	text, err := os.ReadFile(starts)
	require.NoError(t, err)
	require.Less(t, strings.Count(string(text), "\n"), 40, "seeds are run many to a process")
}

func TestFirstFailureIsTheLowestSeed(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both,
		Fail: map[string][]int64{"TestStorm": {17, 5, 90}}})
	tallies, err := runner.Run(t.Context(), jobs(b, 100), runner.Options{Workers: 2})
	require.NoError(t, err)
	require.True(t, tallies[0].OK())
	storm := tallies[1]
	require.False(t, storm.OK())
	require.Equal(t, 3, storm.Failed)
	require.Equal(t, 100, storm.Done)
	require.Equal(t, int64(5), storm.FirstFailure.Seed)
	require.Contains(t, storm.FirstFailure.Text, "election safety")
	require.Equal(t, "go test example.com/fake -run '^TestStorm$' -lab.seed=5",
		storm.FirstFailure.Command)
}

func TestCrashCostsOneSeed(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both,
		Crash: map[string][]int64{"TestStorm": {1, 7, 30}}})
	tallies, err := runner.Run(t.Context(), jobs(b, 30), runner.Options{Workers: 2})
	require.NoError(t, err)
	storm := tallies[1]
	require.Equal(t, 30, storm.Done)
	require.Equal(t, 3, storm.Failed)
	require.Equal(t, int64(1), storm.FirstFailure.Seed)
	require.Contains(t, storm.FirstFailure.Text, "the process died (exit status 2)")
	require.Contains(t, storm.FirstFailure.Text, "told to crash")
	require.True(t, storm.FirstFailure.ProcessDied())
	require.Equal(t, contract.Panic, storm.FirstFailure.Class)
	require.Equal(t, int64(27*8), storm.Messages)
}

func TestMissingResultIsAFailure(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both, NoResults: true})
	tallies, err := runner.Run(t.Context(), jobs(b, 3), runner.Options{Workers: 1})
	require.NoError(t, err)
	require.Equal(t, 3, tallies[0].Failed)
	require.Contains(t, tallies[0].FirstFailure.Text, "without a result")
}

func TestExitStatusCounts(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both, ExitStatus: 1})
	tallies, err := runner.Run(t.Context(), jobs(b, 1), runner.Options{Workers: 1})
	require.NoError(t, err)
	require.Equal(t, 1, tallies[0].Failed)
	require.Equal(t, 1, tallies[0].Done)
	require.Contains(t, tallies[0].FirstFailure.Text, "but the test failed")
}

func TestMaxFailures(t *testing.T) {
	var every []int64
	for seed := range int64(1000) {
		every = append(every, seed)
	}
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both,
		Fail: map[string][]int64{"TestStorm": every}, SeedDuration: 5 * time.Millisecond})
	left := 600
	tallies, err := runner.Run(t.Context(), jobs(b, 300),
		runner.Options{Workers: 2, MaxFailures: 4,
			Notify: func(_ int, before, after runner.Snapshot) {
				left += after.Remaining - before.Remaining
			}})
	require.NoError(t, err)
	require.Zero(t, left, "the seeds that will not run are no longer to come")
	require.True(t, tallies[0].OK(), "the other job is not disturbed")
	require.True(t, tallies[1].Stopped)
	require.GreaterOrEqual(t, tallies[1].Failed, 4)
	require.Less(t, tallies[1].Done, 100)
	require.False(t, tallies[1].OK())
}

// Further seeds of a scenario that hangs, in real or in virtual time, would take as long and show
// nothing new.
func TestHangingScenarioStops(t *testing.T) {
	for _, plan := range []fakebin.Plan{{Class: contract.Freeze}, {Check: "time limit"}} {
		plan.Scenarios, plan.SeedDuration = both, 100*time.Millisecond
		plan.Fail = map[string][]int64{"TestCalm": {1, 2, 3, 4, 5}}
		tallies, err := runner.Run(t.Context(), jobs(fakebin.Binary(t, plan), 100)[:1],
			runner.Options{Workers: 1, MaxFailures: 10})
		require.NoError(t, err)
		require.Equal(t, 1, tallies[0].Failed)
		require.True(t, tallies[0].Stopped)
		require.True(t, tallies[0].FirstFailure.FrozeOrTimedOut())
	}
}

func TestClockNamesHangingSeed(t *testing.T) {
	b := fakebin.Binary(t,
		fakebin.Plan{Scenarios: both, Hang: map[string][]int64{"TestCalm": {3}}})
	ctx, cancel := context.WithCancel(t.Context())
	var clock runner.Clock
	ended := make(chan error)
	go func() {
		_, err := runner.Run(ctx, jobs(b, 5)[:1],
			runner.Options{Workers: 1, OneProcess: true, Clock: &clock})
		ended <- err
	}()
	require.Eventually(t, func() bool {
		job, seed, took := clock.Longest()
		return job.Scenario.Name == "TestCalm" && seed == 3 && took > 200*time.Millisecond
	}, 20*time.Second, 10*time.Millisecond)
	cancel()
	require.ErrorIs(t, <-ended, context.Canceled)
	_, seed, _ := clock.Longest()
	require.Zero(t, seed)
}

func TestStoppedJobEndsItsProcesses(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both, Fail: map[string][]int64{"TestCalm": {1}},
		Hang: map[string][]int64{"TestCalm": {2}}, SeedDuration: 100 * time.Millisecond})
	start := time.Now()
	tallies, err := runner.Run(t.Context(), jobs(b, 2)[:1],
		runner.Options{Workers: 2, MaxFailures: 1})
	require.NoError(t, err)
	require.Less(t, time.Since(start), 20*time.Second)
	require.Equal(t, 1, tallies[0].Failed)
}

func TestInterruptReturnsPartialResults(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both, SeedDuration: 20 * time.Millisecond})
	ctx, cancel := context.WithCancel(t.Context())
	var ended atomic.Int64
	start := time.Now()
	tallies, err := runner.Run(ctx, jobs(b, 100_000),
		runner.Options{Workers: 2, Notify: func(int, runner.Snapshot, runner.Snapshot) {
			if ended.Add(1) == 10 {
				cancel()
			}
		}})
	require.ErrorIs(t, err, context.Canceled)
	require.Less(t, time.Since(start), 10*time.Second)
	require.GreaterOrEqual(t, tallies[0].Done+tallies[1].Done, 10)
	require.Positive(t, tallies[0].Done, "all jobs come on together")
	require.Positive(t, tallies[1].Done)
	require.Zero(t, tallies[0].Failed+tallies[1].Failed, "a worker that was stopped is no failure")
	require.False(t, tallies[0].OK(), "what is not done is not proven")
}

// A test that has no time left on a busy machine may be right. The tally shows that.
func TestLateForWantOfACore(t *testing.T) {
	b := fakebin.Binary(t,
		fakebin.Plan{Scenarios: both, Hang: map[string][]int64{"TestCalm": {1}}})
	tallies, err := runner.Run(t.Context(), jobs(b, 1)[:1],
		runner.Options{Workers: 1, CPULimit: 100 * time.Millisecond})
	require.NoError(t, err)
	require.Equal(t, runner.Timeout, tallies[0].FirstFailure.Class)
	require.Contains(t, tallies[0].FirstFailure.Text, "have run for longer than 100ms")
	require.True(t, tallies[0].TimedOut)
	require.Less(t, tallies[0].CPU, tallies[0].Wall/2)
}

func TestMissingBinaryIsAnError(t *testing.T) {
	b := testbin.Binary{Path: "/nowhere/at/all", Scratch: t.TempDir(), Package: "p"}
	_, err := runner.Run(t.Context(), jobs(b, 5), runner.Options{Workers: 2})
	require.ErrorContains(t, err, "p: ")
}

func TestFailedScenarioIsNotAlsoVacuous(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both,
		Fail:         map[string][]int64{"TestCalm": {20}},
		MinElections: map[string]int64{"TestCalm": 21}})
	tallies, err := runner.Run(t.Context(), jobs(b, 20), runner.Options{Workers: 1})
	require.NoError(t, err)
	require.False(t, tallies[0].OK())
	require.Empty(t, tallies[0].VacuityText())
}

func TestVacuousOverAllSeeds(t *testing.T) {
	b := fakebin.Binary(t, fakebin.Plan{Scenarios: both,
		MinElections: map[string]int64{"TestCalm": 20, "TestStorm": 21}})
	tallies, err := runner.Run(t.Context(), jobs(b, 20), runner.Options{Workers: 2})
	require.NoError(t, err)
	require.True(t, tallies[0].OK())
	require.False(t, tallies[1].OK())
	require.Contains(t, tallies[1].VacuityText(),
		`20 seeds had 20 "election", and the scenario needs at least 21`)

	tallies, err = runner.Run(t.Context(), jobs(b, 5), runner.Options{Workers: 2})
	require.NoError(t, err)
	require.True(t, tallies[1].OK(), "five seeds of a scenario that needs twenty prove nothing")
}
