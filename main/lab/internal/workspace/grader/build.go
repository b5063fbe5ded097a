package grader

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/run/sandbox"
	"6.824/main/lab/internal/run/testbin"
)

// A Target describes the code for which a [Host] builds a test binary.
type Target struct {
	Lab string
	// Repo is the student's repository if the lab belongs to the MIT course. For any other lab it
	// is nil, and Dir holds the student's module.
	Repo     *course.Repo
	Dir      string // directory in which the go command runs; the Host creates it for a Repo
	Scratch  string // directory for temporary files
	TraceDir string // directory for the traces of failures
	// Sandbox, if not nil, must run every process of the code.
	Sandbox *sandbox.Box
	// Sealed is the value for [testbin.Binary.Sealed].
	Sealed bool
	// Inspect, if not nil, must be called between the build and the first run of the code. The
	// build ends with its error.
	Inspect func() error
	// ProcessReason, if not "", forces a MapReduce submission to run as real processes and gives
	// the reason.
	ProcessReason string
}

// BuildResult is the result of building a [Target].
type BuildResult struct {
	Binary testbin.Binary
	// Scenarios lists the tests in the binary. If MapReduce runs as real processes, it holds only
	// the top-level test that contains all others.
	Scenarios []testbin.Scenario
	// Note is a remark about the build for the report, or "".
	Note string
	// ProcessReason explains why a MapReduce submission runs as real processes. It is "" for the
	// simulator.
	ProcessReason string
}

// Names returns the names of the scenarios.
func (b *BuildResult) Names() []string {
	var names []string
	for _, scenario := range b.Scenarios {
		names = append(names, scenario.Name)
	}
	return names
}

// buildTimeout limits the time for building one lab of a submission.
const buildTimeout = 10 * time.Minute

// build finds the lab's code, builds its tests, and checks that it imports none of our solutions.
func (a *attempt) build(ctx context.Context) (*BuildResult, error) {
	ctx, cancel := context.WithTimeout(ctx, buildTimeout)
	defer cancel()

	target, err := a.prepareTarget()
	if err != nil {
		return nil, a.classifyBuildError(err, "")
	}
	isInspected := false
	if a.isGrading {
		target.Inspect = func() error {
			isInspected = true
			return a.checkImports(ctx, target, nil)
		}
	}
	built, buildErr := a.buildWithStarterFiles(ctx, target)
	if refusal, ok := errors.AsType[*handin.Refusal](buildErr); ok {
		return nil, refusal
	}
	if buildErr != nil {
		buildErr = a.diagnoseBuildError(ctx, buildErr, target.Dir)
	}
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("its build did not end in time: %w", err)
	}
	// Real processes are a second build.
	if !isInspected || buildErr != nil || built.ProcessReason != "" {
		if err := a.checkImports(ctx, target, buildErr); err != nil {
			return nil, err
		}
	}

	if built.Note != "" {
		a.notes = append(a.notes, built.Note)
	}
	if built.ProcessReason != "" {
		a.notes = append(a.notes, "it ran as real processes, without seeds: "+built.ProcessReason)
	}
	a.buildDir = target.Dir
	a.configureBinary(built)
	return built, nil
}

// prepareTarget locates the lab's code in the copy, and makes it ready for building.
func (a *attempt) prepareTarget() (Target, error) {
	if a.refusal != nil {
		return Target{}, a.refusal
	}
	if a.lab != noLab && a.HasSuite != nil && !a.HasSuite(a.lab) {
		return Target{}, fmt.Errorf("this installation of lab has no suite for %s", a.lab)
	}
	if err := a.locateCode(); err != nil {
		return Target{}, err
	}

	target := Target{
		Lab:           a.lab,
		Dir:           a.codeDir(),
		Scratch:       a.scratch,
		TraceDir:      a.artifactDir(),
		Sandbox:       a.box,
		Sealed:        a.isGrading,
		ProcessReason: a.processReason,
	}
	if !syllabus.Of(a.lab).TakesCourseCode() {
		return target, a.prepareModule(target.Dir)
	}

	if err := a.openRepo(); err != nil {
		return Target{}, err
	}
	target.Repo = a.repo
	target.Dir = filepath.Join(a.scratch, "code")
	return target, os.RemoveAll(target.Dir) // It may hold the build of the previous lab.
}

// locateCode sets a.code, and notes which other files of the submission are not graded.
func (a *attempt) locateCode() error {
	code, err := a.files.Find(a.lab)
	if err != nil {
		return err
	}
	if code == nil {
		return a.missingCodeError()
	}
	a.code = *code

	if len(code.OtherDirs) > 0 {
		remark := fmt.Sprintf("graded the code in %q, not that in %q", code.Dir, code.OtherDirs)
		a.remarks = append(a.remarks, remark)
	}
	for _, archive := range a.files.SkippedArchives {
		a.remarks = append(a.remarks, "graded the code beside "+archive+", not what is in it")
	}
	a.notes = append(a.notes, a.files.ArchiveErrors...)
	return nil
}

// missingCodeError returns the error for a submission that lacks the lab. If the code may just be
// packaged wrongly, that is a [handin.Refusal], which leaves the grade to the teacher. Otherwise
// it is a [studentError], which means zero points.
func (a *attempt) missingCodeError() error {
	if a.lab == noLab {
		if refusal := a.files.CheckPackaging(a.Labs()); refusal != nil {
			return refusal
		}
		return studentErrorf("%v", course.ErrNoRepo)
	}
	if refusal := a.files.CheckPackaging([]string{a.lab}); refusal != nil {
		return refusal
	}
	return studentErrorf("it has no package %s", a.lab)
}

// openRepo opens the code as a repository of the course, and determines the year of its tests.
func (a *attempt) openRepo() error {
	var err error
	if a.code.IsModule {
		a.repo, err = course.OpenModule(a.codeDir(), a.copyDir(), a.lab)
	} else {
		a.repo, err = course.OpenAt(a.codeDir(), a.copyDir())
	}
	if err != nil {
		return err
	}
	if err := a.repo.SetYear(a.imposedYear()); err != nil {
		return err
	}
	a.year = a.repo.GradedYear()

	// A grade must not depend on the Go version in go.mod, because some submissions have no
	// go.mod.
	a.repo.UseNewestGo = a.isGrading

	// A later lab may have taken over the name of the one that the repository has.
	found := syllabus.Of(a.repo.LibraryLabName(a.lab))
	if found.Name != a.lab && a.StrictYear && a.Year > found.Until {
		return studentErrorf("it has the %s of %d, not of %d", a.lab, found.Until, a.Year)
	}
	return nil
}

// configureBinary sets the fields of built.Binary that are needed to reproduce its failures.
func (a *attempt) configureBinary(built *BuildResult) {
	binary := &built.Binary
	binary.Graded = true
	binary.Year = a.imposedYear()
	binary.LabNumber = syllabus.Of(a.lab).NumberIn(a.namingYear())
	binary.ReproTemplate = a.reproTemplate(built)
	binary.CodeDir = "."
	if a.FeedbackRoot == "" && !a.Portable { // The results stay on this machine.
		binary.ReproTemplate = a.localizePaths(binary.ReproTemplate)
		binary.CodeDir = a.originalPath()
	}
}

// reproTemplate returns the command that reproduces a failure, with the placeholders {scenario},
// {seed} and DIR, which stands for the student's code.
func (a *attempt) reproTemplate(built *BuildResult) string {
	var command string
	switch {
	case built.ProcessReason != "":
		command = "lab run mr -code DIR"
	case a.repo == nil:
		command = "go -C DIR tool lab run ./{scenario} -seed {seed}"
	default:
		command = "lab run " + a.lab + "/{scenario} -seed {seed} -code DIR"
		if year := a.imposedYear(); year != 0 {
			command += fmt.Sprintf(" -year %d", year)
		}
	}
	if a.Race {
		command += " -race"
	}
	return command
}
