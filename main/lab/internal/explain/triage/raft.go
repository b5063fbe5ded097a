package triage

import (
	"cmp"
	"context"
	"io"
	"path/filepath"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/workspace"
)

// When a service such as a key/value store fails, the bug may be in the learner's underlying Raft.
// This file checks for that by running the Raft suite on that Raft.
//
// Running the service on our own Raft instead would prove less: each seed would produce different
// events, and many services call Raft methods that are not part of the course's API.

// CPU time limits for testing the Raft. Building the tests does not count.
const (
	raftLimitPerTest = 1500 * time.Millisecond
	raftLimitTotal   = 5 * time.Second
)

// CheckUnderlyingRaft notes in the failure report of a service whether the learner's Raft passes
// the course's Raft tests. It uses the Raft results in tallies if there are any, and otherwise
// runs the tests for a few seconds.
func CheckUnderlyingRaft(ctx context.Context, f runner.FailedSeed, tallies []*runner.Tally,
	out screen.Screen) {
	defer recoverIntoReport(f)

	job := f.Tally.Job
	if syllabus.Of(job.Scenario.Suite).Kind != syllabus.ServiceOnRaft || f.Class == runner.Race {
		return
	}

	// The Raft is either in the learner's course repository, or in the module's copy of the
	// learner's earlier labs.
	repoDir := cmp.Or(job.Binary.CodeDir, filepath.Join(job.Binary.Dir, course.EarlierLabsDir))
	repo, err := course.Open(repoDir)
	if err != nil || repo.Dir("raft") == "" {
		return
	}
	blamedLine, _ := runner.BlamedLine(&f.Report().Failure)
	if _, inRaft := findSourceFile(repo.Dir("raft"), blamedLine); inRaft {
		return // The report already points to the Raft.
	}

	raftTallies := slices.DeleteFunc(slices.Clone(tallies), func(t *runner.Tally) bool {
		isRaft := syllabus.Of(t.Job.Scenario.Suite).Kind == syllabus.Raft
		return !isRaft || !t.Job.Scenario.Course || t.Done == 0
	})
	if len(raftTallies) == 0 {
		meter := progress.StartTask(out, out.Say("testing your Raft alone"))
		defer meter.Stop()
		raftTallies = runRaftTests(ctx, repoDir)
	}
	addRaftNote(f.Failure, raftTallies)
}

// addRaftNote summarizes the results of the Raft tests in the failure of a service.
func addRaftNote(f *runner.Failure, raftTallies []*runner.Tally) {
	raftFailures := runner.RankFailures(raftTallies)
	switch {
	case len(raftFailures) > 0:
		first := raftFailures[0]
		location := cmp.Or(runner.BlamedLocation(&first.Report().Failure),
			first.Tally.Job.Scenario.Name)
		f.RaftResult = contract.Say("your Raft alone fails too (maybe a second bug): %s", location)
		f.RaftCommand = first.Command
	case len(raftTallies) > 0:
		f.RaftResult = contract.Say("your Raft alone passed %s of its tests, "+
			"but may still have a bug", number.Count(len(raftTallies)))
	default:
		f.RaftResult = contract.Say(
			"your Raft lies underneath, but lab could not test it alone here")
	}
}

// runRaftTests runs one seed of each of the course's Raft tests, until a test fails or
// raftLimitTotal is used up. It runs them in reverse order, because the last tests exercise the
// most code. It returns the results of the tests that reached a verdict.
func runRaftTests(ctx context.Context, repoDir string) []*runner.Tally {
	ws, built, err := workspace.OpenCode(ctx, repoDir, []string{"raft"}, gotool.BuildOptions{},
		screen.Plain(io.Discard))
	if err != nil {
		return nil // The module of a service may lack the Raft suite.
	}
	defer ws.Close()

	suite := built[0]
	suite.Renumber() // Number the tests as in the learner's course year.
	binary := suite.Binary
	binary.Env = append(binary.Env, contract.FirstRuleVariable+"=1")

	var finished []*runner.Tally
	timeLeft := raftLimitTotal
	for _, scenario := range slices.Backward(suite.Scenarios) {
		if timeLeft <= 0 || runner.AnyFailed(finished) {
			break
		}
		if !scenario.Course || scenario.Skip != "" {
			continue
		}

		job := runner.Job{Binary: binary, Scenario: scenario, FirstSeed: 1, Seeds: 1}
		opts := runner.Options{CPULimit: min(timeLeft, raftLimitPerTest)}
		tallies, _ := runner.Run(ctx, []runner.Job{job}, opts) // There is a tally even on error.
		tally := tallies[0]
		timeLeft -= tally.CPU

		hasVerdict := tally.Done > tally.VacuousSeeds && !tally.TimedOut
		if hasVerdict {
			finished = append(finished, tally)
		}
	}
	return finished
}
