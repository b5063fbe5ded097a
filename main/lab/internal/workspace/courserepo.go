package workspace

import (
	"context"
	"errors"
	"fmt"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// This file builds the library's suites against a student's repository for MIT's course.

// OpenCode builds the suites that args name (see [Workspace.SelectSuites]) against the course
// repository in codeDir. If codeDir is "", it builds the suites against the packages that args
// name, such as the library's reference implementations.
func OpenCode(ctx context.Context, codeDir string, args []string, opt gotool.BuildOptions,
	out screen.Screen) (*Workspace, []*BuiltSuite, error) {
	if codeDir == "" {
		return openSuites(ctx, args, opt, out)
	}
	return openCourseRepo(ctx, codeDir, 0, args, opt, out)
}

// openCourseRepo builds the suites that args name against the repository in codeDir, with the
// tests of the given year. If year is 0, it is detected from the repository.
func openCourseRepo(ctx context.Context, codeDir string, year int, args []string,
	opt gotool.BuildOptions, out screen.Screen) (*Workspace, []*BuiltSuite, error) {
	repo, err := course.Open(codeDir)
	if err != nil {
		return nil, nil, codeFlagError(codeDir, err)
	}
	if err := repo.SetYear(year); err != nil {
		return nil, nil, codeFlagError(codeDir, err)
	}

	return buildInNewWorkspace(ctx, sourceTree(), out, func(ws *Workspace) ([]*BuiltSuite, error) {
		builds, err := ws.buildCourseLabs(ctx, repo, args, opt)
		if err != nil {
			return nil, codeFlagError(codeDir, err)
		}
		for _, built := range builds {
			built.Binary.Year = year
			built.Binary.ReproTemplate += yearFlag(year)
		}
		return builds, nil
	})
}

// codeFlagError prefixes err with the flag -code and its value.
func codeFlagError(code string, err error) error {
	return fmt.Errorf("-code %s: %w", code, err)
}

// buildCourseLabs builds the labs that args name, or all labs that the repository has. If there
// are several, it skips those that fail to build, and returns an error only if none is left.
func (ws *Workspace) buildCourseLabs(ctx context.Context, repo *course.Repo, args []string,
	opt gotool.BuildOptions) ([]*BuiltSuite, error) {
	if len(args) == 1 {
		args = []string{syllabus.Normalize(args[0])}
	}
	labs, scenario, err := ws.SelectSuites(ctx, args)
	if err != nil {
		return nil, err
	}
	ws.Tool = ws.Tool.InGeneratedModule(ws.generatedModuleDir())

	var builds []*BuiltSuite
	var failures labFailures
	for i, lab := range labs {
		if len(labs) > 1 && repo.LibraryLabName(lab.Name) != lab.Name {
			continue // for example, skip kvsrv if the repository implements kvsrv2024
		}
		built, unattempted, err := ws.buildCourseLab(ctx, i, lab, repo, opt)
		if err != nil {
			if len(labs) == 1 || isAborted(ctx, err) {
				return nil, err
			}
			failures.record(ws, repo, lab.Name, err)
			continue
		}

		meter := progress.StartTask(ws.Out, ws.Out.Say("finding out which parts are written"))
		err = built.skipUnwrittenParts(ctx, unattempted, nil)
		meter.Stop()
		if err != nil {
			return nil, err
		}
		builds = append(builds, built)
	}

	if len(builds) == 0 {
		return nil, failures.mostRelevant()
	}
	return filterBuilds(builds, canonicalScenarioName(builds, scenario), args)
}

// labFailures collects the errors from building several labs of a repository.
type labFailures struct {
	presentLabErr error // the first error for a lab that the repository contains
	absentLabErr  error // the last error for a lab that the repository does not contain
}

// record notes that a lab failed to build. If the repository contains the lab, it also marks the
// lab as skipped in ws.
func (f *labFailures) record(ws *Workspace, repo *course.Repo, lab string, err error) {
	if repo.Dir(lab) == "" {
		f.absentLabErr = err
		return
	}
	if f.presentLabErr == nil {
		f.presentLabErr = err
	}

	isStarted := true
	if errors.Is(err, course.ErrMissing) {
		isStarted = syllabus.Of(lab).TakesCourseCode() && repo.CheckStarted(lab) == nil
	}
	ws.Skip(lab, err, isStarted)
}

// mostRelevant returns the error to report if no lab could be built.
func (f *labFailures) mostRelevant() error {
	if f.presentLabErr != nil {
		return f.presentLabErr
	}
	return f.absentLabErr
}

// buildCourseLab builds one lab of the repository. id makes the name of the binary unique. It also
// returns the parts of the lab for which the source contains no code.
func (ws *Workspace) buildCourseLab(ctx context.Context, id int, lab suites.Suite,
	repo *course.Repo, opt gotool.BuildOptions) (*BuiltSuite, []contract.Part, error) {
	generator := moduleGenerator{
		repo:    repo,
		testers: repo.Testers(lab.Name),
		generate: func(kit course.Kit) (*course.GeneratedTest, error) {
			return repo.Write(ws.generatedModuleDir(), kit, lab.Name)
		},
	}
	built, generated, err := ws.buildGeneratedSuite(ctx, id, lab, generator, opt)
	if err != nil {
		if syllabus.Of(lab.Name).Kind == syllabus.MapReduce {
			err = ws.diagnoseSimulatedBuild(ctx, repo, opt.Race, err)
		}
		return nil, nil, err
	}

	built.Repo = repo
	built.Root = repo.String()
	built.Binary.ReproTemplate = codeRerunCommand(lab.Name, repo.String(), opt.Race)
	built.Binary.LabNumber = syllabus.Of(built.Scenarios[0].Suite).NumberIn(repo.Year())

	// Skip the performance tests that the course did not have in the repository's year, and don't
	// label any test from another year as one of the course's tests.
	for i := range built.Scenarios {
		scenario := &built.Scenarios[i]
		if scenario.Skip == "" {
			scenario.Skip = repo.SkipReason(lab.Name, scenario.Name)
		}
		if !repo.YearHasTest(lab.Name, scenario.Name) {
			scenario.Course = false
		}
	}
	return built, generated.UnattemptedParts, nil
}

// canonicalScenarioName converts a test name from any year to the name that the suites use, such
// as TestBackup3B to TestBackup2B. It returns name unchanged unless exactly one scenario matches.
func canonicalScenarioName(builds []*BuiltSuite, name string) string {
	var matches []string
	for _, built := range builds {
		for _, scenario := range built.Scenarios {
			if syllabus.Stem(scenario.Name) == syllabus.Stem(name) {
				matches = append(matches, scenario.Name)
			}
		}
	}
	if len(matches) != 1 {
		return name
	}
	return matches[0]
}
