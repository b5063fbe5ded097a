package grader

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/lang/zh"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// An attempt holds the state of grading one lab of one submission.
type attempt struct {
	*submission
	lab       string
	isGrading bool // false if [Grader.Open] only builds the code

	// processReason, if not "", explains why a MapReduce submission must run as real processes
	// instead of in the simulator.
	processReason string

	// These fields are set by the build.
	code    handin.Code
	repo    *course.Repo // nil if the MIT course does not have the lab
	year    int          // year whose tests count, or 0 if repo is nil
	notes   []string     // lines for [grade.Report.Note]
	remarks []string     // lines for [grade.Report.Remarks]

	buildDir string        // directory in which the go command has built the tests
	runtime  grade.Runtime // runtime of the tests, once they are built

	// These fields are set by running the tests.
	tallies   []*runner.Tally
	tests     []grade.Test
	failures  map[string]*grade.Failure // failure to show, by part name
	caseFiles []string                  // minimized failures, which "lab replay" can run
}

// gradeLab grades one lab and writes its feedback. If ctx ends, it may return a partial report
// together with the error.
func (s *submission) gradeLab(ctx context.Context, lab string) (*grade.Report, error) {
	start := time.Now()
	a := &attempt{
		submission: s,
		lab:        lab,
		isGrading:  true,
		remarks:    slices.Clone(s.entry.Remarks),
		runtime:    grade.NoRuntime,
		failures:   map[string]*grade.Failure{},
	}
	runErr := a.buildAndTest(ctx)
	if isError[fatalError](runErr) {
		return nil, runErr
	}
	report := a.newReport()
	report.Seconds = time.Since(start).Round(10 * time.Millisecond).Seconds()
	report.Refused = isError[*handin.Refusal](runErr)

	if err := ctx.Err(); err != nil {
		if a.tests == nil {
			return nil, err
		}
		return report.ReplacePaths(a.localizePaths), errors.Join(err, a.saveArtifacts())
	}
	if report.Refused || isError[studentError](runErr) {
		a.setProblem(report, runErr)
	} else if runErr != nil {
		return nil, errors.New(a.localizePaths(runErr.Error()))
	}

	portable := report.ReplacePaths(a.portablePaths().Replace)
	portable.Submission = filepath.Base(report.Submission)
	if a.FeedbackRoot == "" {
		if err := a.saveArtifacts(); err != nil {
			return nil, err
		}
	} else if err := a.writeFeedback(portable); err != nil {
		return nil, fatalFlagError("-o", err)
	}
	if s.Portable {
		return portable, nil
	}
	return report.ReplacePaths(a.localizePaths), nil
}

// spec describes the lab that is graded.
func (a *attempt) spec() syllabus.Lab { return syllabus.Of(a.lab) }

// buildAndTest builds the lab and runs its tests, within the grader's deadline. If a MapReduce
// submission turns out not to work in the simulator, it starts over with real processes.
func (a *attempt) buildAndTest(ctx context.Context) error {
	if !a.Deadline.IsZero() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, a.Deadline)
		defer cancel()
	}

	initialState := *a
	built, err := a.build(ctx)
	if err != nil {
		return err
	}
	if err := a.recordRuntime(ctx, built); err != nil {
		return err
	}
	if built.ProcessReason != "" {
		err = a.runAsProcesses(ctx, built)
	} else {
		err = a.runInSimulator(ctx, built)
	}
	if errors.Is(err, testbin.ErrForged) {
		return handin.Refuse("it has written to the file of its results")
	}
	unmodelled, ok := errors.AsType[*runner.UnmodelledError](err)
	if !ok {
		return err
	}

	// The code did something that the simulator cannot model, so no simulated result counts. Only
	// MapReduce can start over as real processes.
	if a.spec().Kind != syllabus.MapReduce {
		return handin.Refuse("%v", unmodelled.Description)
	}
	*a = initialState
	a.processReason = unmodelled.Description
	return a.buildAndTest(ctx)
}

// newReport scores the results so far, and adds all notes.
func (a *attempt) newReport() *grade.Report {
	report := a.Scheme.Score(a.entry.Name, a.lab, a.tests, a.failures)
	a.Scheme.LabelParts(report, a.namingYear())
	if a.repo != nil {
		report.Year = a.year
		if a.repo.HasKnownYear() && a.repo.Year() != a.repo.ApparentYear() {
			report.ApparentYear = a.repo.ApparentYear()
		}
		if report.Fails() {
			a.notePossibleCauses()
		}
	}

	report.IsOwnAssignment = a.code.IsModule && a.Year == 0
	report.Hints = a.Hints
	report.Lang = a.Lang
	report.Digest = a.digest
	report.Runtime = a.runtime
	report.Remarks = a.remarks
	report.Caveats = runner.Caveats(a.tallies, a.translation())
	report.Note = strings.TrimSpace(strings.Join(a.notes, "\n"))
	return report
}

// notePossibleCauses records peculiarities of the repository that may explain failed tests: edits
// to the packages labrpc or labgob, which grading replaces with our versions, and reliance on
// Raft's CondInstallSnapshot, which the tests never call.
func (a *attempt) notePossibleCauses() {
	if a.spec().Kind != syllabus.MapReduce { // It uses neither labrpc nor labgob.
		a.notes = append(a.notes, a.repo.ModifiedLabrpcWarning())
	}
	if remark := a.repo.CondInstallWarning(); remark != "" && a.spec().Kind == syllabus.Raft {
		a.remarks = append(a.remarks, remark)
	}
}

// setProblem records in report that err prevented all testing. If files were omitted from the
// copy, they may be the real cause, so the submission is referred to the teacher (refused) instead
// of getting zero points.
func (a *attempt) setProblem(report *grade.Report, err error) {
	problem := contract.Say("%v", err)
	if isError[studentError](err) && len(a.files.Omitted) > 0 {
		report.Refused = true
		problem = contract.Say("it may need what was left out: %.500s\n%v",
			strings.Join(a.files.Omitted, ", "), err)
	}
	report.Problem = problem.String()
	if a.Lang != "" {
		report.ProblemInLang = problem.In(a.translation())
	}
}

// translation returns the message catalog for the student's language.
func (a *attempt) translation() contract.Translation { return zh.For(words.Language(a.Lang)) }

// namingYear returns the year whose part numbers the report uses, since part 2A of one year is 3A
// in another. It returns 0 if neither the flag -year nor the files determine the year.
func (a *attempt) namingYear() int {
	switch {
	case a.imposedYear() != 0:
		// This is 0 if the latest year was imposed by default, without -year.
		return a.Year
	case a.repo != nil && a.repo.HasKnownYear():
		return a.year
	case a.code.IsModule:
		return skeleton.YearOf(a.codeDir())
	default:
		return 0
	}
}

// partTitle returns the name under which the report shows part.
func (a *attempt) partTitle(part string) string {
	return a.Scheme.Title(a.lab, part, a.namingYear())
}
