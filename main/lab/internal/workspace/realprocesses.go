package workspace

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/here"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// A student's MapReduce normally runs in the simulator, where packages such as os are replaced by
// simulated stand-ins. This file handles the alternative of running it as real processes, either
// because the user passed -processes or because the code can't be simulated.

func isMapReduce(lab string) bool { return syllabus.Of(lab).Kind == syllabus.MapReduce }

// A NeedsProcessesError reports that a MapReduce compiles, but can't run in the simulator.
type NeedsProcessesError struct {
	CodePath string // the path of the code
	Reason   string // what prevents the simulation
}

func (e *NeedsProcessesError) Error() string {
	return fmt.Sprintf("mr: %s; so it has no seeds, and runs only with lab run mr -processes "+
		"-code %s", e.Reason, shell.Path(e.CodePath))
}

// ChooseProcesses prepares the subject for "lab run -processes". It checks that the subject is a
// student's MapReduce, and prints which code will be tested.
func (s *Subject) ChooseProcesses(out screen.Screen) error {
	switch {
	case s.CodePath == "" && s.Project.Kind == here.UserModule:
		return errors.New("run: -processes is for a repository of the course; here, go test " +
			"runs your MapReduce as real processes")
	case s.CodePath == "":
		return errors.New("run: -processes needs your code: -code DIR says where it is")
	case strings.HasPrefix(s.Arg, "mr/"):
		return errors.New("run: -processes runs all tests of mr, and takes no scenario")
	case s.Arg != "" && !isMapReduce(s.Arg):
		return fmt.Errorf("run: -processes is only for mr, not for %s", s.Arg)
	}
	s.Arg = "mr"
	s.announce(out)
	return nil
}

// SelectsWholeLab reports whether the command line selects one whole lab, rather than a scenario
// or all labs of a repository. Only then can real processes replace the entire simulated run. Call
// it before [Subject.Open], which changes s.Arg.
func (s *Subject) SelectsWholeLab() bool {
	if isMapReduce(s.Arg) {
		return true
	}
	return s.Repo == nil && (s.Arg == "" || home.IsDir(s.Arg))
}

// CheckUnmodelled checks whether runErr, the error from running the tests, means that a MapReduce
// used a feature that the simulator does not model. tallies holds the results of each scenario. If
// the feature is not modeled, it returns the reason and the tallies of the other labs. Otherwise
// it returns nil and all tallies.
func (s *Subject) CheckUnmodelled(runErr error, tallies []*runner.Tally) (
	*NeedsProcessesError, []*runner.Tally) {
	unmodelled, ok := errors.AsType[*runner.UnmodelledError](runErr)
	if !ok || !isMapReduce(unmodelled.Suite) {
		return nil, tallies
	}
	isMapReduceTally := unmodelled.Invalidates

	// The binary records where its code is. For a submission, use the path that the user gave.
	codePath := s.CodePath
	if i := slices.IndexFunc(tallies, isMapReduceTally); i >= 0 && !s.IsSubmission {
		codePath = tallies[i].Job.Binary.CodeDir
	}
	otherTallies := slices.DeleteFunc(slices.Clone(tallies), isMapReduceTally)
	return &NeedsProcessesError{CodePath: codePath, Reason: unmodelled.Description}, otherTallies
}

// diagnoseSimulatedBuild returns the error to report after building a MapReduce for the simulator
// has failed with buildErr.
//
// If the stand-ins may be at fault, it builds the code again as real processes. If that succeeds,
// it returns a [NeedsProcessesError]. If not, it returns the error of that second build, which
// refers to the code as the student wrote it.
func (ws *Workspace) diagnoseSimulatedBuild(ctx context.Context, repo *course.Repo, race bool,
	buildErr error) error {
	reason := describeStandInProblem(buildErr)
	if reason == "" {
		return buildErr
	}
	moduleDir := filepath.Join(ws.Scratch, "processes")
	if _, err := ws.buildProcesses(ctx, repo, moduleDir, race); err != nil {
		return err
	}
	return &NeedsProcessesError{CodePath: repo.String(), Reason: reason}
}

// describeStandInProblem describes how the stand-ins may have caused err. It returns "" if err is
// unrelated to the stand-ins.
func describeStandInProblem(err error) string {
	if ioErr, ok := errors.AsType[*course.RealIOError](err); ok {
		return ioErr.Error()
	}
	if buildErr, ok := errors.AsType[*gotool.BuildError](err); ok {
		return rewordCompilerError(buildErr.FirstMessage())
	}
	if _, ok := errors.AsType[testbin.StartError](err); ok {
		return "its packages fail to initialize with the stand-ins"
	}
	return ""
}

// undefinedNameError matches the compiler's two messages for a name that a stand-in lacks. It
// captures the position, and then the name in either the second or the third group.
//
//	mr/worker.go:12:5: undefined: os.Chown
//	mr/worker.go:13:7: f.Fd undefined (type *os.File has no field or method Fd)
var undefinedNameError = regexp.MustCompile(
	`([^/\\]+\.go:\d+)(?::\d+)?: (?:undefined: (\S+)|(\S+) undefined \()`)

// rewordCompilerError explains a compiler message for code that builds only without the stand-ins.
func rewordCompilerError(message string) string {
	match := undefinedNameError.FindStringSubmatch(message)
	if match == nil {
		return "it does not build with the stand-ins: " + message
	}
	position, name := match[1], match[2]
	if name == "" {
		name = match[3]
	}
	return fmt.Sprintf("%s uses %s, which has no stand-in", position, name)
}

// BuildProcesses builds the course's tests for the MapReduce at codePath, to run as real
// processes. The result has a single scenario, which runs all of the tests.
func (s *Subject) BuildProcesses(ctx context.Context, ws *Workspace, codePath string, race bool) (
	*BuiltSuite, error) {
	if s.IsSubmission {
		host := s.newGraderHost(ws, race)
		host.forceProcesses = true
		submission, err := s.buildWithGrader(ctx, host)
		if err != nil {
			return nil, err
		}
		return &BuiltSuite{Binary: submission.Binary, Scenarios: submission.Scenarios}, nil
	}

	repo, err := course.Open(codePath)
	if err != nil {
		return nil, codeFlagError(codePath, err)
	}
	built, err := ws.buildProcesses(ctx, repo, ws.generatedModuleDir(), race)
	if err != nil {
		return nil, codeFlagError(codePath, err)
	}
	return built, nil
}

// buildProcesses builds the test that runs the MapReduce in repo as real processes. It generates
// the test's module in moduleDir, and deletes any previous contents.
func (ws *Workspace) buildProcesses(ctx context.Context, repo *course.Repo, moduleDir string,
	race bool) (*BuiltSuite, error) {
	suite, _, err := ws.Catalog.Resolve(ctx, "mr")
	if err != nil {
		return nil, err
	}
	if err := os.RemoveAll(moduleDir); err != nil {
		return nil, err
	}
	kit := course.Kit{ModulePath: suites.Module, Dir: suite.Root, UseRealProcesses: true}
	test, err := repo.Write(moduleDir, kit, "mr")
	if err != nil {
		return nil, err
	}

	meter := ws.ShowBuild("mr")
	defer meter.Stop()
	binaryPath := filepath.Join(ws.Scratch, "mr.test")
	tool := ws.Tool.InGeneratedModule(moduleDir)
	opt := gotool.BuildOptions{Race: race, UseCache: !ws.bypassCache}
	if err := tool.BuildTest(ctx, test.ImportPath, binaryPath, opt); err != nil {
		if compileErr, ok := errors.AsType[*gotool.BuildError](err); ok {
			appendAdvice(compileErr, repo)
		}
		return nil, err
	}
	return &BuiltSuite{
		Binary: testbin.Binary{Path: binaryPath, Dir: ws.Scratch, Scratch: ws.Scratch,
			Race: race},
		Scenarios: []testbin.Scenario{{Test: test.Test}},
	}, nil
}
