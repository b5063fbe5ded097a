package cli

import (
	"context"
	"slices"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// inspectCourseRepo looks for problems in the user's course repository that would make the tests
// fail in a confusing way, and adds warnings to r.notes. It does nothing for other code.
func (r *runCommand) inspectCourseRepo(ctx context.Context) error {
	repo := r.subject.Repo
	if repo == nil {
		return nil
	}
	if err := r.checkEditedLibraries(ctx); err != nil {
		return err
	}

	// Warn about a Raft that relies on CondInstallSnapshot, if the tests never call that method.
	isRaft := func(suite *workspace.BuiltSuite) bool {
		return syllabus.Of(suite.Name).Kind == syllabus.Raft
	}
	if slices.ContainsFunc(r.suites, isRaft) {
		if warning := repo.CondInstallWarning(); warning != "" {
			r.notes = append(r.notes, warning)
		}
	}
	return nil
}

// checkEditedLibraries warns if the user has edited the course's packages labrpc or labgob. lab
// replaces both packages with its own, so code that depends on the edits fails every scenario in
// the same way. To avoid that repetition, it tries one test of each lab, and skips the lab's other
// scenarios if that test fails.
func (r *runCommand) checkEditedLibraries(ctx context.Context) error {
	affected := slices.DeleteFunc(slices.Clone(r.suites), func(suite *workspace.BuiltSuite) bool {
		return syllabus.Of(suite.Name).Kind == syllabus.MapReduce // It uses neither package.
	})
	if len(affected) == 0 {
		return nil
	}
	warning := r.subject.Repo.ModifiedLabrpcWarning()
	if warning == "" {
		return nil
	}

	r.notes = append(r.notes, warning)
	for _, suite := range affected {
		if err := skipRestIfFirstTestFails(ctx, suite); err != nil {
			return err
		}
	}
	return nil
}

// skipRestIfFirstTestFails runs a few seeds of the suite's first scenario that corresponds to a
// test of the MIT course. If all of these seeds fail, it marks the suite's other scenarios as
// skipped.
func skipRestIfFirstTestFails(ctx context.Context, suite *workspace.BuiltSuite) error {
	const probeSeeds = 3

	scenarios := suite.Scenarios
	first := slices.IndexFunc(scenarios, func(sc testbin.Scenario) bool {
		return sc.Course && sc.Skip == ""
	})
	if first < 0 || first == len(scenarios)-1 {
		return nil // There is no such test, or no scenario follows it.
	}

	job := runner.Job{
		Binary:    suite.Binary,
		Scenario:  scenarios[first],
		FirstSeed: 1,
		Seeds:     probeSeeds,
	}
	tallies, err := runner.Run(ctx, []runner.Job{job}, runner.Options{Workers: 1})
	if err != nil {
		return err
	}
	failedSeeds := tallies[0].CountedFailures()
	if failedSeeds < tallies[0].Done {
		return nil
	}

	for i := range scenarios {
		if i != first && scenarios[i].Skip == "" {
			scenarios[i].Skip = "even " + job.Scenario.Name + " fails; see the note below"
		}
	}
	return nil
}
