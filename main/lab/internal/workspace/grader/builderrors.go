package grader

import (
	"context"
	"errors"
	"go/scanner"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/run/testbin"
)

// This file decides who is responsible for a failed build. A [studentError] means zero points, so
// it is returned only if the student is clearly at fault. A doubtful case is a [handin.Refusal],
// which leaves the grade to the teacher. Any other error means that the grader or the machine
// failed.

// maxCompilerLines limits how much of the go command's output a report quotes.
const maxCompilerLines = 10

// Patterns for the output of the go command.
var (
	// positionPattern matches a position such as "raft/raft.go:12:5:", and captures the file.
	positionPattern = regexp.MustCompile(`(?m)^(\S.*?\.(?:go|s|c|h|mod|sum)):\d+(?::\d+)?:`)

	// packageErrorPattern matches the mistakes in code that are reported without a position.
	packageErrorPattern = regexp.MustCompile(`import cycle not allowed|found packages \w+ \(|` +
		`case-insensitive (file name|import) collision|use of internal package|` +
		`errors parsing .*go.mod`)

	// downloadErrorPattern matches failures to obtain a module or a toolchain.
	downloadErrorPattern = regexp.MustCompile(`lookup disabled|GOPROXY|GOSUMDB|(https?|file)://|` +
		`@v\d|cannot find module|requires go|permission denied|read-only file system`)

	// hiddenEmbedPattern matches the failure to embed a hidden file, such as ".config".
	hiddenEmbedPattern = regexp.MustCompile(`: pattern (\S*[/:])?\.\w\S*: no matching files`)
)

// diagnoseBuildError converts the error of a build in dir into a [studentError], a refusal, or an
// ordinary error. In addition to calling [attempt.classifyBuildError], it checks for missing
// starter files, and for compile errors that our own edits caused.
func (a *attempt) diagnoseBuildError(ctx context.Context, buildErr error, dir string) error {
	if refusal := a.checkSharedDeclarations(buildErr, dir); refusal != nil {
		return refusal
	}
	classified := a.classifyBuildError(buildErr, dir)
	compileErr, isCompileError := errors.AsType[*gotool.BuildError](buildErr)
	if isCompileError && isError[studentError](classified) && a.repo != nil {
		return a.confirmStudentError(ctx, classified, compileErr.Output)
	}
	return classified
}

// classifyBuildError converts the error of a build in dir into a [studentError] or a refusal,
// based on the error's type and text. Errors that are not the student's fault remain ordinary
// errors.
func (a *attempt) classifyBuildError(err error, dir string) error {
	if compileErr, ok := errors.AsType[*gotool.BuildError](err); ok {
		return a.classifyCompilerOutput(compileErr.Output, dir)
	}
	if isError[*gotool.EscapeError](err) {
		return handin.Refuse("%v", err)
	}
	if apiErr, ok := errors.AsType[course.APIError](err); ok {
		return studentErrorf("it does not build\n%s", apiErr.Error())
	}
	if errors.Is(err, course.ErrMissing) {
		if a.repo != nil && a.repo.CheckStarted(a.lab) == nil {
			// The student did start this lab, so the missing code is in some other package.
			return handin.Refuse("%v", err)
		}
		return studentErrorf("%v", err)
	}
	if isError[scanner.Error](err) || isError[scanner.ErrorList](err) {
		return studentErrorf("%v", err)
	}
	if isError[testbin.StartError](err) && !mayBeMachineFault(err) {
		output := firstLines(err.Error(), MaxOutputLines)
		return studentErrorf("it fails before the first test\n%s", output)
	}
	return err
}

// classifyCompilerOutput converts the output of a go command that failed in dir into an error.
func (a *attempt) classifyCompilerOutput(output, dir string) error {
	isPackageError := packageErrorPattern.MatchString(output)
	output, files := resolvePositions(output, dir)
	pointsAtCode := isPackageError || len(files) > 0
	pointsOutsideSubmission := slices.ContainsFunc(files, func(file string) bool {
		return !gotool.IsWithin(a.scratch, file)
	})

	excerpt := firstLines(output, maxCompilerLines)
	switch {
	case strings.Contains(output, "replacement directory"):
		return handin.Refuse("its go.mod needs a directory that was not handed in\n%s", excerpt)
	case hiddenEmbedPattern.MatchString(output):
		return handin.Refuse("it embeds a hidden file, and those are left out\n%s", excerpt)
	case pointsAtCode && !pointsOutsideSubmission && !isEnvironmentFailure(output):
		return studentErrorf("it does not build\n%s", excerpt)
	default:
		return errors.New("the go command failed:\n" + excerpt)
	}
}

// resolvePositions makes the file names in compiler output absolute, and also returns these files.
func resolvePositions(output, dir string) (resolved string, files []string) {
	resolved = positionPattern.ReplaceAllStringFunc(output, func(position string) string {
		file := positionPattern.FindStringSubmatch(position)[1]
		if strings.HasPrefix(file, "go: ") { // This is a message that merely mentions a position.
			return position
		}
		lineAndColumn := position[len(file):]
		file = resolvePath(dir, file)
		files = append(files, file)
		return file + lineAndColumn
	})
	return resolved, files
}

// isEnvironmentFailure reports whether the go command's output points to the machine, the build
// cache or a download.
func isEnvironmentFailure(output string) bool {
	isCacheDamaged := strings.Contains(output, "could not import")
	if isCacheDamaged || machineFaultPattern.MatchString(output) {
		return true
	}
	// Once the compiler runs, all downloads have succeeded.
	compilerRan := strings.HasPrefix(output, "# ") && !strings.Contains(output, "[setup failed]")
	return !compilerRan && downloadErrorPattern.MatchString(output)
}

// confirmStudentError double-checks a compile error in a repository of the course. We build an
// edited copy of the code against our own test harness. If that may have caused the error, the
// result is a refusal. Otherwise it is studentErr.
func (a *attempt) confirmStudentError(ctx context.Context, studentErr error, output string) error {
	if a.repo.LacksTester(a.lab) && !a.code.IsModule {
		return handin.Refuse("it may need its tester1: hand in the course's whole src\n%v",
			studentErr)
	}
	// An error in the generated lab_test.go means that the code does not have the API that the
	// tests call.
	changedCourseAPI := a.repo.ModifiedLabrpcWarning() != "" ||
		strings.Contains(output, "lab_test.go:")
	if changedCourseAPI {
		return studentErr
	}

	// Build the code without our edits.
	dir := a.repo.Dir(a.lab)
	goTool := a.Tool.In(dir, "GOPROXY=off", "GOTOOLCHAIN=local")
	if a.code.IsModule {
		if err := a.prepareModule(dir); err != nil {
			return err
		}
		goTool = goTool.InGeneratedModule(dir)
	}
	if a.box.Contains() {
		if err := goTool.ConfinedTo(a.scratch, a.LibraryDir).CheckConfined(ctx, "."); err != nil {
			return studentErr
		}
	}
	if _, err := goTool.Output(ctx, "build", "."); err != nil {
		return studentErr
	}
	return handin.Refuse("go build accepts it, but with lab's changes %v", studentErr)
}
