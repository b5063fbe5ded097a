package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/run/compare"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// defaultCompareSeeds is the default of -seeds with -compare.
const defaultCompareSeeds = 10

var compareNeedsOneLab = contract.Say(
	"-compare takes one lab: name it, as in lab run raft -compare")

// supportsCompare reports whether -compare has a benchmark for lab.
func supportsCompare(lab string) bool {
	_, ok := compare.Lookup(syllabus.Base(lab))
	return ok
}

// compareWithSolutions implements "lab run -compare". It runs the same benchmark on the user's
// code, on our minimal solution and on our full reference solution, and prints the measurements in
// a table.
func (r *runCommand) compareWithSolutions(ctx context.Context) error {
	if err := r.checkComparable(); err != nil {
		return err
	}
	if err := r.build(ctx, gotool.BuildOptions{}); err != nil {
		return err
	}
	defer r.ws.Close()
	if len(r.suites) > 1 {
		return r.localizedError(compareNeedsOneLab)
	}

	userSuite := r.suites[0]
	labName := userSuite.Scenarios[0].Suite
	lab, ok := compare.Lookup(labName)
	if !ok {
		return r.noBenchmarkError(labName)
	}
	// Unwritten lists the features that the user has not implemented yet.
	if slices.Contains(userSuite.UnwrittenParts, contract.Log) {
		return r.localizedError(contract.Say("nothing to compare yet: Start accepts no command"))
	}

	r.setHangTimeouts()
	if !r.subject.InjectedFaults.IsZero() {
		return r.compareUnderFaults(ctx, lab, userSuite)
	}
	userSuite.Renumber() // Number the tests as in the user's course year.
	if err := r.requireCourseTestsPass(ctx, userSuite); err != nil {
		return err
	}
	return r.runBenchmark(ctx, lab, userSuite)
}

// checkComparable returns an error if -compare cannot be used on the selected code. It covers the
// conditions that can be checked before the build.
func (r *runCommand) checkComparable() error {
	lab := r.moduleLab()
	operand := r.subject.Arg
	switch {
	case lab != "" && operand == "" && !supportsCompare(lab):
		return r.noBenchmarkError(lab)
	case !hasReferences():
		return r.localizedError(contract.Say("-compare runs our solutions, which this copy of " +
			"lab does not carry: use a lab that make install has installed"))
	case !r.subject.MayBeUserCode() && !suites.IsPathArg(operand):
		return r.localizedError(contract.Say(
			"-compare needs your code: run it in the folder of your lab, or pass -code DIR"))
	case r.subject.Repo != nil && operand == "":
		return r.localizedError(compareNeedsOneLab)
	}
	return nil
}

func (r *runCommand) noBenchmarkError(lab string) error {
	return r.localizedError(
		contract.Say("%s has no comparison; these labs have one: %s", lab, compare.Names()))
}

func (r *runCommand) localizedError(message contract.Message) error {
	return errors.New(message.In(r.out.Words))
}

// requireCourseTestsPass runs one seed of each of the course's tests, and returns errFailed if one
// fails. Incorrect code can easily be fast, so its measurements would be misleading. Failing one
// of our additional checks, which the course does not have, causes only a note.
func (r *runCommand) requireCourseTestsPass(ctx context.Context,
	suite *workspace.BuiltSuite) error {
	jobs, _ := planJobs([]*workspace.BuiltSuite{suite}, seedRange{first: 1, count: 1})
	jobs = slices.DeleteFunc(jobs, func(job runner.Job) bool { return !job.Scenario.Course })
	tallies, err := r.runWithoutTraces(ctx, jobs)
	if err != nil {
		return err
	}

	failures := runner.RankFailures(tallies)
	if len(failures) == 0 {
		printParagraph(r.out, contract.Say(
			"One seed of each of the course's tests that ran (%d) found nothing.", len(tallies)))
		return nil
	}

	worst := failures[0]
	test := worst.Tally.Job.Scenario.Name
	reproCommand := r.out.Command(contract.AgainField, worst.Command)
	allFinished := !slices.ContainsFunc(tallies, func(t *runner.Tally) bool { return t.Aborted })
	if worst.IsBeyondCourse() && allFinished {
		printParagraph(r.out, contract.Say(
			"%s fails, but the course has no such check, so the comparison goes on.", test))
		fmt.Fprint(r.out, reproCommand)
		return nil
	}

	printParagraph(r.out, contract.Say(
		"No comparison, since %s fails. Make the tests green first.", test))
	fmt.Fprint(r.out, reproCommand)
	return errFailed
}

// runBenchmark measures the user's code and our two solutions, and prints the results.
func (r *runCommand) runBenchmark(ctx context.Context, lab compare.Lab,
	userSuite *workspace.BuiltSuite) error {
	ws, err := workspace.InSourceTree(ctx, r.out)
	if err != nil {
		return err
	}
	defer ws.Close()
	solutions, err := ws.BuildSolutions(ctx, lab.Name, lab.SmallPackage, lab.SmallTest)
	if err != nil {
		return err
	}
	small, full := solutions[0], solutions[1]

	seeds := r.seeds.withDefaults(defaultCompareSeeds)
	tallies, err := r.runWithoutTraces(ctx, []runner.Job{
		newBenchmarkJob(lab.Name, userSuite, seeds),
		newBenchmarkJob(lab.Name, small, seeds),
		newBenchmarkJob(lab.Name, full, seeds),
	})
	if err != nil {
		return err
	}
	for _, tally := range tallies {
		if tally.FirstFailure != nil {
			printBenchmarkFailure(r.out, tally.Job.Binary, *tally.FirstFailure)
			return errFailed
		}
	}

	if slices.Contains(userSuite.UnwrittenParts, contract.Persistence) {
		printParagraph(r.out, contract.Say(
			"Persistence is not written yet, so your figures lack its cost."))
	}
	printParagraph(r.out, contract.Say(
		"%s on a healthy network, in virtual time; %s, the same for all three:",
		lab.Name, number.Seeds(seeds.count)))
	fmt.Fprintln(r.out)

	result := compare.Result{
		Lab:     lab,
		Student: tallies[0].Counters,
		Small:   tallies[1].Counters,
		Full:    tallies[2].Counters,

		SmallDir: small.Binary.Dir,
		FullDir:  full.Binary.Dir,
	}
	result.Print(r.out, report.Width)
	return nil
}

// newBenchmarkJob returns the job that measures one implementation of a lab.
func newBenchmarkJob(lab string, suite *workspace.BuiltSuite, seeds seedRange) runner.Job {
	// With -lab.measure, any test of the suite runs the benchmark instead of its own scenario.
	binary := suite.Binary
	binary.Flags = append(slices.Clone(binary.Flags), "-lab.measure")
	scenario := testbin.Scenario{Suite: lab, Name: "-compare", Test: suite.Scenarios[0].Test}
	return runner.Job{
		Binary:    binary,
		Scenario:  scenario,
		FirstSeed: seeds.first,
		Seeds:     seeds.count,
	}
}

// printBenchmarkFailure reports that an implementation failed a check during the benchmark.
func printBenchmarkFailure(out screen.Screen, binary testbin.Binary, failure runner.Failure) {
	printParagraph(out, contract.Say(
		"No comparison, since %s fails in the run that measures, with seed %d:",
		cmp.Or(binary.CodeDir, binary.Package), failure.Seed))
	failure.Command = ""  // The command would run the test's own scenario, not the benchmark.
	const headingRows = 4 // the paragraph above, and the lines that precede it
	brief, _ := report.Brief(out, &failure, report.ScreenRows-headingRows)
	fmt.Fprint(out, brief)
}

// runWithoutTraces runs jobs while it shows a progress line. Each job stops at its first failure.
func (r *runCommand) runWithoutTraces(ctx context.Context,
	jobs []runner.Job) ([]*runner.Tally, error) {
	for i := range jobs {
		jobs[i].Binary.TraceDir = os.DevNull
	}
	status := newSeedProgress(jobs, r.out)
	meter := progress.Start(r.out, status.line)
	defer meter.Stop()

	const race = false // -compare never uses the race detector.
	opts := runner.Options{
		Workers:     r.jobs,
		MaxFailures: 1,
		HangBudget:  newCPULimits(r.hangTimeout, race).hangBudget,
	}
	status.subscribe(&opts)
	return runner.Run(ctx, jobs, opts)
}
