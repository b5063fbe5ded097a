package triage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// Our scenarios are reimplementations of the course's tests. Before lab claims that code fails a
// test of the course, it gets a second opinion: it runs the original test of the same name from
// the user's repository.

// Limits for the repository's tests. The times are CPU times, and do not include builds.
const (
	repoTestSeeds    = 10
	repoLimitPerTest = 20 * time.Second
	repoLimitTotal   = time.Minute
)

// SecondOpinions runs the repository's original test for each failed scenario, beginning with the
// most important failure, until one original test fails too. It uses at most jobs concurrent
// processes.
//
// It returns nil if subject is not a course repository, or if the run used -own (which runs the
// original tests anyway) or -inject (which adds faults that they lack).
func SecondOpinions(ctx context.Context, subject *workspace.Subject, tallies []*runner.Tally,
	jobs int, out screen.Screen) map[*runner.Tally]grade.Opinion {
	if subject.Repo == nil || subject.UseRepoTests || !subject.InjectedFaults.IsZero() {
		return nil
	}
	tester := repoTester{
		repoDir:  subject.CodePath,
		jobs:     jobs,
		out:      out,
		timeLeft: repoLimitTotal,
		builds:   map[string]packageBuild{},
	}
	defer tester.close()

	opinions := map[*runner.Tally]grade.Opinion{}
	for _, f := range runner.RankFailures(tallies) {
		tally := f.Tally
		// Consider each scenario only once, at its first failure.
		if f.Failure != tally.FirstFailure || !needsSecondOpinion(tally) {
			continue
		}
		const wantPackageName = true
		pkg := subject.Repo.ResolveArg(tally.Job.Binary.Dir, "", wantPackageName)
		if pkg == "" {
			continue
		}
		test := findOriginalTest(tally.Job.Scenario.Name, subject.Repo.TestNames(pkg))
		if test != "" {
			opinions[tally] = tester.opinionOn(ctx, tally, pkg, test)
		}
	}
	return opinions
}

// needsSecondOpinion reports whether a scenario's failure implies that the course's original test
// fails too, and that test can run in the simulator.
func needsSecondOpinion(tally *runner.Tally) bool {
	if syllabus.Of(tally.Job.Scenario.Suite).Kind == syllabus.MapReduce {
		return false // The original MapReduce tests start processes, which cannot be simulated.
	}
	failsOnlyExtraChecks := tally.IsBeyondCourse()
	mayBeSimulatorsFault := tally.MayBeSpurious() || tally.FirstFailure.OverBudget()
	return !failsOnlyExtraChecks && !mayBeSimulatorsFault
}

// findOriginalTest returns the test that corresponds to the named scenario, or "" if there is no
// unique match. The years of the course number their labs differently, so TestSpeed3A matches
// TestSpeed4A, but not TestSpeed4B. It matches a plain TestSpeed only if there is no better match.
func findOriginalTest(scenario string, tests []string) string {
	if slices.Contains(tests, scenario) {
		return scenario
	}

	wantLetter := partLetter(scenario)
	var sameLetter, missingLetter []string
	for _, test := range tests {
		if syllabus.Stem(test) != syllabus.Stem(scenario) {
			continue
		}
		letter := partLetter(test)
		if letter == wantLetter {
			sameLetter = append(sameLetter, test)
		} else if letter == "" || wantLetter == "" {
			missingLetter = append(missingLetter, test)
		}
	}

	matches := sameLetter
	if len(matches) == 0 {
		matches = missingLetter
	}
	if len(matches) != 1 {
		return ""
	}
	return matches[0]
}

// A repoTester builds and runs the original tests of a course repository.
type repoTester struct {
	repoDir string
	jobs    int // maximum number of concurrent processes
	out     screen.Screen

	timeLeft  time.Duration           // remaining CPU time for all tests
	confirmed bool                    // whether an original test failed too
	builds    map[string]packageBuild // cache, keyed by package
}

// A packageBuild is the result of building the tests of one package.
type packageBuild struct {
	ws     *workspace.Workspace
	suites []*workspace.BuiltSuite
	err    error
}

// close deletes the test binaries.
func (r *repoTester) close() {
	for _, build := range r.builds {
		if build.err == nil {
			build.ws.Close()
		}
	}
}

// build returns the tests of pkg, and builds them on first use.
func (r *repoTester) build(
	ctx context.Context, pkg string, race bool,
) (*workspace.BuiltSuite, error) {
	build, ok := r.builds[pkg]
	if !ok {
		build.ws, build.suites, build.err = workspace.OpenRepoTests(ctx, r.repoDir, []string{pkg},
			gotool.BuildOptions{Race: race}, screen.Plain(io.Discard))
		r.builds[pkg] = build
	}
	if build.err != nil {
		return nil, build.err
	}
	return build.suites[0], nil
}

// opinionOn runs the named original test of pkg, and returns whether it confirms or contradicts
// ours, the result of our failed scenario. If the test is not run, the opinion gives the reason.
func (r *repoTester) opinionOn(ctx context.Context, ours *runner.Tally,
	pkg, test string) grade.Opinion {
	if r.confirmed {
		return r.unconfirmed("lab stops at the first test that confirms a failure")
	}
	if ctx.Err() != nil || r.timeLeft <= 0 {
		return r.unconfirmed("no time was left for the repository's own test")
	}
	meter := progress.StartTask(r.out, r.out.Say("running the repository's own %s", test))
	defer meter.Stop()

	suite, err := r.build(ctx, pkg, ours.Job.Binary.Race)
	if buildErr, ok := errors.AsType[*gotool.BuildError](err); ok {
		return r.unconfirmed("lab can't build the repository's own tests: %s",
			buildErr.FirstMessage())
	}
	if err != nil {
		return r.unconfirmed("lab can't run the repository's own tests: %s", err)
	}

	i := slices.IndexFunc(suite.Scenarios, func(s testbin.Scenario) bool { return s.Name == test })
	if i < 0 {
		return r.unconfirmed("the repository's own test is not part of its package")
	}
	scenario := suite.Scenarios[i]
	if scenario.Skip != "" {
		return r.unconfirmed("the repository's own test can't run: %s", scenario.Skip)
	}

	original, runErr := r.run(ctx, suite.Binary, scenario, ours.FirstFailure)
	if ctx.Err() != nil {
		runErr = nil // After an interrupt, use the seeds that finished.
	}
	opinion := r.compareResults(ours, original, runErr)
	r.confirmed = opinion.Kind == grade.Confirmed
	return opinion
}

// run runs an original test, beginning with the seed of our failure, and deducts its CPU time from
// r.timeLeft. It returns a tally even with an error.
func (r *repoTester) run(ctx context.Context, binary testbin.Binary, test testbin.Scenario,
	ourFailure *runner.Failure) (*runner.Tally, error) {
	binary.TraceDir = os.DevNull
	if ourFailure.Frozen() {
		// The default hang timeout exceeds the test's time limit, so shorten it.
		hangTimeout := fmt.Sprint("-lab.patience=", repoLimitPerTest/2)
		binary.Flags = append(slices.Clip(binary.Flags), hangTimeout)
	}

	job := runner.Job{
		Binary:    binary,
		Scenario:  test,
		FirstSeed: ourFailure.Seed,
		Seeds:     repoTestSeeds,
	}
	limit := min(repoLimitPerTest, r.timeLeft)
	opts := runner.Options{Workers: r.jobs, FailFast: true, CPULimit: limit}
	tallies, err := runner.Run(ctx, []runner.Job{job}, opts)

	tally := tallies[0]
	if tally.TimedOut {
		r.timeLeft -= limit
	} else {
		r.timeLeft -= tally.CPU
	}
	return tally, err
}

// compareResults says whether the results of the original test confirm the failure of our
// scenario. runErr is the error from running the original test.
func (r *repoTester) compareResults(ours, original *runner.Tally, runErr error) grade.Opinion {
	for _, failure := range original.Failures() {
		if failure.Class == runner.Timeout {
			continue // The seed only exceeded our time limit.
		}
		if original.MayBeSpurious() || mayBeSimulatorArtifact(failure) {
			return r.unconfirmed("the repository's own test fails too, but a limit of lab's " +
				"simulator can cause that: run it with go test")
		}
		text := r.out.Say("the repository's own test fails too: %s", failure.Command)
		return grade.Opinion{Kind: grade.Confirmed, Text: text}
	}

	passed := original.Done - original.Failed
	switch {
	case runErr != nil:
		return r.unconfirmed("the repository's own test can't run: %s", runErr)
	case passed == 0:
		return r.unconfirmed("no seed of the repository's own test ended in time")
	case passed < repoTestSeeds && ours.FirstFailure.Frozen():
		// The seed that exceeded the time limit may have been hanging, as ours was.
		return r.unconfirmed("no time was left for the repository's own test")
	}
	text := r.out.Say("ours fails %s of %s; the repository's own passed %s",
		number.Count(ours.CountedFailures()), number.Seeds(ours.Done), number.Seeds(passed))
	return grade.Opinion{Kind: grade.Contradicted, Text: text}
}

// unconfirmed returns an inconclusive opinion, whose reason is given by format and args.
func (r *repoTester) unconfirmed(format string, args ...any) grade.Opinion {
	return grade.Opinion{Kind: grade.Unconfirmed, Text: r.out.Say(format, args...)}
}

// mayBeSimulatorArtifact reports whether a failure might not happen in real time, or with a
// separate process for each server.
func mayBeSimulatorArtifact(f *runner.Failure) bool {
	return f.Frozen() || f.Undecided() || f.Class == runner.Memory || f.Check == contract.Modelled
}

// partLetter returns the letter of the part in a test's name, such as "B" for TestBackup2B, or "".
func partLetter(test string) string {
	return strings.TrimLeft(syllabus.PartOf(test), "0123456789")
}
