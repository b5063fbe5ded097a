package workspace

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/here"
)

// Open prints which code will be tested, and builds its suites in a new workspace. The builds
// contain only the scenarios that the subject's argument selects. Open also applies the flags
// -without and -inject to them. Call [Subject.Find] first.
func (s *Subject) Open(ctx context.Context, opt gotool.BuildOptions,
	out screen.Screen) (*Workspace, []*BuiltSuite, error) {
	if err := s.checkWorkingDir(); err != nil {
		return nil, nil, err
	}
	ws, builds, err := s.build(ctx, opt, out)
	if err != nil {
		return nil, nil, err
	}

	builds, err = s.filterByPart(builds)
	if err != nil {
		ws.Close()
		return nil, nil, err
	}
	for _, built := range builds {
		built.disableParts(s.DisabledParts)
		if err := built.injectFaults(ctx, s.InjectedFaults); err != nil {
			ws.Close()
			return nil, nil, err
		}
		built.explainObstacles()
	}
	return ws, builds, nil
}

// OpenToList is like [Subject.Open], for a caller that only lists the scenarios.
func (s *Subject) OpenToList(ctx context.Context, out screen.Screen) (
	*Workspace, []*BuiltSuite, error) {
	if !s.MayBeUserCode() && s.part == nil {
		return openSuites(ctx, s.suiteArgs(), gotool.BuildOptions{}, out)
	}
	ws, builds, err := s.Open(ctx, gotool.BuildOptions{}, out)
	if err != nil && s.MayBeUserCode() && s.Project.Root != "" {
		err = fmt.Errorf("%w\n-reference lists the scenarios without your code", err)
	}
	return ws, builds, err
}

// checkWorkingDir prevents "lab run" without arguments from testing the wrong code. It returns an
// error if the working directory contains a package for which there is no suite, or if the user's
// code seems to be in a subdirectory.
func (s *Subject) checkWorkingDir() error {
	isExplicit := s.Arg != "" || s.part != nil || s.UseRepoTests || s.Reference
	if isExplicit {
		return nil
	}
	if s.Project.Kind == here.CourseRepo {
		if err := course.CheckSupportedLab(s.cwd); err != nil {
			return fmt.Errorf("%w; name the lab that you mean", err)
		}
		return nil
	}
	if s.CodePath != "" || s.Project.Kind != here.NoProject {
		return nil
	}

	// No code was found, so the command would fall back to the reference implementations.
	if name := course.PackageName(s.cwd); name != "" {
		return fmt.Errorf("lab has no tests for the package %s here; -code DIR says where your "+
			"code is, -reference tests ours", name)
	}
	if projects := here.ChildProjects(s.cwd); len(projects) > 0 {
		return fmt.Errorf("there is no code for a lab here, but in %s: run lab there; "+
			"-reference tests ours", strings.Join(projects, ", "))
	}
	return nil
}

// build creates a workspace, prints which code is tested, and builds its suites.
func (s *Subject) build(ctx context.Context, opt gotool.BuildOptions,
	out screen.Screen) (*Workspace, []*BuiltSuite, error) {
	switch {
	case s.Repo != nil && s.UseRepoTests:
		s.announce(out)
		return OpenRepoTests(ctx, s.CodePath, s.suiteArgs(), opt, out)
	case s.Repo != nil:
		s.announce(out)
		ws, builds, err := openCourseRepo(ctx, s.CodePath, s.Year, s.suiteArgs(), opt, out)
		return ws, builds, s.addRepoTestHint(err)
	case s.IsSubmission:
		return buildInNewWorkspace(ctx, sourceTree(), out,
			func(ws *Workspace) ([]*BuiltSuite, error) {
				return s.buildSubmission(ctx, ws, opt.Race)
			})
	default:
		return buildInNewWorkspace(ctx, "", out, func(ws *Workspace) ([]*BuiltSuite, error) {
			return s.buildPackages(ctx, ws, opt)
		})
	}
}

// addRepoTestHint extends an error about an unknown scenario: if the repository has its own test
// of that name, it adds the command that runs the test. It returns any other error, and nil,
// unchanged.
func (s *Subject) addRepoTestHint(err error) error {
	unknown, ok := errors.AsType[*suggest.UnknownError](err)
	if !ok || unknown.What != "scenario" {
		return err
	}
	testName := "Test" + strings.TrimPrefix(unknown.Name, "Test")
	for _, arg := range findRepoTest(s.Repo, testName) {
		err = fmt.Errorf("%w\nyour repository has that test: lab run -own %s -code %s",
			err, shell.Quote(arg), shell.Path(s.CodePath))
	}
	return err
}

// buildPackages builds a subject that consists of packages of the library or of a user's module.
func (s *Subject) buildPackages(ctx context.Context, ws *Workspace, opt gotool.BuildOptions) (
	[]*BuiltSuite, error) {
	originalArgs := s.suiteArgs() // selectPackages may change s.Arg
	selected, scenario, err := s.selectPackages(ctx, ws)
	if err != nil {
		return nil, err
	}
	s.origin = s.originOf(selected)
	s.announce(ws.Out)

	var builds []*BuiltSuite
	for i, suite := range selected {
		isUserMapReduce := suite.RunsProcesses()
		build := ws.buildSuite
		if isUserMapReduce {
			build = ws.buildUserMapReduce
		}

		built, err := build(ctx, i, suite, opt)
		if err != nil {
			// A MapReduce that can't be simulated must not keep other labs from being tested.
			canSkip := isUserMapReduce && len(selected) > 1 && !isAborted(ctx, err)
			if !canSkip {
				return nil, err
			}
			isStarted := !errors.Is(err, course.ErrMissing)
			ws.Skip(suite.ImportPath, err, isStarted)
			continue
		}
		builds = append(builds, built)
	}
	return filterBuilds(builds, scenario, originalArgs)
}
