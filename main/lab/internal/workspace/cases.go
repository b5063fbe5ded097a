package workspace

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path"
	"strings"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace/grader"
)

// A case is a file that records a failed run, so that "lab replay" can repeat it. This file
// builds the code for that.

// OpenCase builds the code that [ChooseCaseCode] has chosen. It updates record.Test if the
// scenario has a different test name in the new binary.
//
// The build may use a temporary copy of the code. The returned function restorePaths replaces the
// copy's paths in a text with the original paths.
func OpenCase(ctx context.Context, record *testbin.Case, opt gotool.BuildOptions,
	out screen.Screen) (
	ws *Workspace, builds []*BuiltSuite, restorePaths func(string) string, err error) {
	opt.StallReferences = record.Stalls

	// The grader builds a copy of the code, in which an editor's breakpoints would not be hit. So
	// for a debugger, build the original if possible.
	debugOriginal := record.Graded && opt.Debug && isCourseRepo(record.CodeDir)
	if record.Graded && !debugOriginal {
		return openGradedCase(ctx, record, opt, out)
	}

	ws, builds, err = openCaseInPlace(ctx, record, opt, out)
	if err != nil {
		return nil, nil, nil, err
	}
	if record.CodeDir != "" && !record.OwnTests {
		updateTestName(record, builds[0].Scenarios)
	}
	return ws, builds, func(text string) string { return text }, nil
}

// openCaseInPlace builds the code of a case from its original location.
func openCaseInPlace(ctx context.Context, record *testbin.Case, opt gotool.BuildOptions,
	out screen.Screen) (*Workspace, []*BuiltSuite, error) {
	if record.OwnTests && !record.Graded {
		return OpenRepoTests(ctx, record.CodeDir, []string{path.Dir(record.Name)}, opt, out)
	}
	lab, _, _ := strings.Cut(record.Name, "/")
	if record.CodeDir != "" || record.Graded {
		return openCourseRepo(ctx, record.CodeDir, record.Year, []string{lab}, opt, out)
	}
	// If the library has moved the package, the name of the lab finds it.
	suite := cmp.Or(packageDir(record.ModuleDir, *record), lab)
	return openSuites(ctx, []string{suite}, opt, out)
}

// openGradedCase implements [OpenCase] for a case that "lab grade" recorded. It builds the
// submission as the grader did.
func openGradedCase(ctx context.Context, record *testbin.Case, opt gotool.BuildOptions,
	out screen.Screen) (*Workspace, []*BuiltSuite, func(string) string, error) {
	if _, err := os.Stat(record.CodeDir); err != nil {
		return nil, nil, nil, fmt.Errorf("replay: %w; -code DIR says where your code is", err)
	}
	ws, err := InSourceTree(ctx, out)
	if err != nil {
		return nil, nil, nil, err
	}

	host := ws.NewHost(
		&grader.Grader{Settings: grader.Settings{Year: record.Year, Race: opt.Race}})
	host.debug = opt.Debug
	lab := path.Dir(record.Name)
	submission, restorePaths, err := host.buildSubmission(ctx, record.CodeDir, lab)
	if err != nil {
		ws.Close()
		return nil, nil, nil,
			fmt.Errorf("replay: the code in %q (see -code): %w", record.CodeDir, err)
	}
	if submission.ProcessReason != "" {
		ws.Close()
		return nil, nil, nil,
			&NeedsProcessesError{CodePath: record.CodeDir, Reason: submission.ProcessReason}
	}

	updateTestName(record, submission.Scenarios)
	return ws, []*BuiltSuite{{Binary: submission.Binary}}, restorePaths, nil
}

// updateTestName gives record.Test the same parent test as the scenarios of a new binary. For
// example, "TestSuite/TestBackup2B" may become "TestCourse/TestBackup2B".
func updateTestName(record *testbin.Case, scenarios []testbin.Scenario) {
	record.Test = path.Join(path.Dir(scenarios[0].Test), path.Base(record.Test))
}

func isCourseRepo(dir string) bool {
	_, err := course.Open(dir)
	return err == nil
}
