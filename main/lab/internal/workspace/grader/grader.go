// Package grader builds and tests the submissions of students.
//
// Only problems caused by the submission affect its report. Any other problem, such as a full
// disk, is returned as an error and leaves the submission ungraded.
package grader

import (
	"context"
	"errors"
	"time"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/charset"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/sandbox"
)

// A Host provides the services that grading shares with "lab run".
type Host interface {
	// Build builds the test binary of a target.
	Build(context.Context, Target) (*BuildResult, error)
	// Watch may add callbacks to opt in order to display the progress of the named parts.
	Watch(parts []string, plan []runner.Job, opt *runner.Options)
	// Explain investigates a failed seed, and stores the resulting report in the given failure.
	Explain(context.Context, runner.FailedSeed, *grade.Failure)
}

// A Grader grades submissions, one at a time.
type Grader struct {
	Settings

	// UseLatestYear selects the tests of the latest year if Year is 0, so that students cannot
	// influence the choice. Otherwise the year is inferred from the submitted files.
	UseLatestYear bool
	// StrictYear rejects a solution to the kvsrv lab of 2024 if Year is later. In later years,
	// that name refers to a different lab.
	StrictYear bool
	// Deadline, if not zero, is the time after which unfinished tests earn no points.
	Deadline time.Time

	Hints   int    // number of hints that the Host adds to a failure
	Lang    string // language of failures and feedback, or "" for English
	Workers int    // number of concurrent test processes

	// Containment says how submissions are kept from the machine and from each other.
	Containment sandbox.Policy
	// IsOwnCode is true if the user grades their own code, which has no reason to forge a result.
	IsOwnCode bool

	// FeedbackRoot is the directory in which each student's feedback folder is created. If it is
	// "", no feedback is written.
	FeedbackRoot string
	// Portable removes this machine's paths from the returned reports, as in the feedback.
	Portable bool
	// Outputs lists the paths that the lab command writes to. They are never treated as part of a
	// submission.
	Outputs []string
	// Roster helps to interpret the names of submissions. It may be nil.
	Roster handin.Roster
	// ArchiveEncoding is the encoding of file names that are not UTF-8.
	ArchiveEncoding charset.Encoding
	// OrphanedFeedback is set by [Grader.OpenClass] to the feedback folders whose submissions are
	// gone.
	OrphanedFeedback []string

	// HasSuite reports whether the test suite of lab is installed. The copy of the library that is
	// handed out to students has only one suite.
	HasSuite func(lab string) bool

	Host       Host
	Tool       gotool.Tool // runs the go command
	LibraryDir string      // directory with the source of this library
	Scratch    string      // directory for temporary files
	TraceDir   string      // directory for the traces of failures, if no feedback is written

	goRoot, goModCache, goVersion string // set by [Grader.loadGoEnv]
}

// imposedYear returns the year whose tests every submission gets, or 0 if the year is inferred.
func (g *Grader) imposedYear() int {
	if g.Year == 0 && g.UseLatestYear {
		return syllabus.LatestYear()
	}
	return g.Year
}

// Open builds the tests of lab for the code in a folder or archive, exactly as grading would, but
// does not run them. The build uses a temporary copy of the code. The returned function localize
// replaces the paths of that copy in a text with the original paths.
func (g *Grader) Open(
	ctx context.Context, code, lab string,
) (built *BuildResult, localize func(string) string, err error) {
	s, err := g.unpack(ctx, handin.NewEntry(handin.EnclosingRoot(code)), []string{lab})
	if err != nil {
		return nil, nil, err
	}
	if s.refusal == nil && !s.files.HasCode() {
		return nil, nil, course.ErrNoRepo
	}

	a := &attempt{submission: s, lab: lab}
	built, err = a.build(ctx)
	if err != nil {
		return nil, nil, errors.New(a.localizePaths(err.Error()))
	}
	return built, a.localizePaths, nil
}
