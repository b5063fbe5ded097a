package triage

import (
	"cmp"
	"context"
	"io"
	"path/filepath"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/workspace"
)

// The Raft under a store is tried with its own suite. To run the store on our Raft would prove
// less, since each seed then has another history, and many stores use more than the course's API.

// Bounds on the tests of that Raft, in processor time. The build doesn't count.
const (
	raftPerTest = 1500 * time.Millisecond
	raftInAll   = 5 * time.Second
)

// onRaft are the suites of services that run on a Raft.
var onRaft = []string{"kvraft", "shardctrler", "shardkv", "rsm", "kvraft1", "shardkv1"}

// TryRaft adds to the failure of a service how the learner's Raft under it does in the course's
// tests. It runs them briefly, unless the tallies of the run have some.
func TryRaft(ctx context.Context, f runner.FailedSeed, run []*runner.Tally, out screen.Screen) {
	defer survive(f)
	job := f.Tally.Job
	if !slices.Contains(onRaft, job.Scenario.Suite) || f.Class == runner.Race {
		return
	}
	code := cmp.Or(job.Binary.Code, filepath.Join(job.Binary.Dir, course.Earlier))
	repo, err := course.Open(code)
	if err != nil || repo.Dir("raft") == "" {
		return
	}
	act, _ := runner.ActOf(&f.Report().Failure)
	if file, _ := findLine(repo.Dir("raft"), act); file != "" { // the report leads there already
		return
	}
	tallies := slices.DeleteFunc(slices.Clone(run), func(t *runner.Tally) bool {
		return t.Job.Scenario.Suite != "raft" || !t.Job.Scenario.Course || t.Done == 0
	})
	if len(tallies) == 0 {
		defer progress.Doing(out, out.Say("testing your Raft alone")).Stop()
		tallies = testRaft(ctx, code)
	}
	switch failed := runner.MostTelling(tallies); {
	case len(failed) > 0:
		first := failed[0]
		f.RaftCommand = first.Command
		f.Raft = contract.Say("your Raft alone fails too (maybe a second bug): %s",
			cmp.Or(runner.PlaceOf(&first.Report().Failure), first.Tally.Job.Scenario.Name))
	case len(tallies) > 0:
		f.Raft = contract.Say("your Raft alone passed the tests that ended in time (%s); "+
			"it may still have a bug", number.Count(len(tallies)))
	default:
		f.Raft = contract.Say("your Raft lies underneath, but lab could not test it alone here")
	}
}

// testRaft runs a seed of each of the course's tests, until one fails or the time is over. It
// begins with the last ones, which test the most. It returns the tallies of those that have ended.
func testRaft(ctx context.Context, code string) (ended []*runner.Tally) {
	ws, all, err := workspace.OpenCode(ctx, code, []string{"raft"}, gotool.BuildOptions{},
		screen.Plain(io.Discard))
	if err != nil { // the library that a store's module carries has no suite for Raft
		return nil
	}
	defer ws.Close()
	all[0].Renumber()
	b, left := all[0].Binary, raftInAll
	b.Env = append(b.Env, contract.FirstRule+"=1")
	for _, sc := range slices.Backward(all[0].Scenarios) {
		if !sc.Course || sc.Skip != "" || left <= 0 || runner.AnyFailed(ended) {
			continue
		}
		tallies, _ := runner.Run(ctx, []runner.Job{{Binary: b, Scenario: sc, First: 1, Seeds: 1}},
			runner.Options{Limit: min(left, raftPerTest)})
		t := tallies[0]
		left -= t.CPU
		if t.Done > t.Untried && !t.Late {
			ended = append(ended, t)
		}
	}
	return ended
}
