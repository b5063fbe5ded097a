package workspace

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/workspace/grader"
)

// A submission is code in one of the forms that "lab grade" accepts besides a course repository:
// an archive, loose files, or a standalone module. This file lets other commands test a
// submission, by having the grader unpack and build it.

// resolveSubmission completes [Subject.Find] after s.CodePath could not be opened as a course
// repository. repoErr is the error from that attempt.
func (s *Subject) resolveSubmission(repoErr error) error {
	mayBeSubmission := isArchive(s.CodePath) || errors.Is(repoErr, course.ErrNoRepo)
	if s.UseRepoTests || !mayBeSubmission {
		return codeFlagError(s.CodePath, repoErr)
	}

	// The grader builds one lab at a time, so the argument must identify exactly one.
	if err := s.parsePartArg(); err != nil {
		return err
	}
	if s.part != nil {
		spansLabs := len(s.suiteArgs()) > 1
		dependsOnYear := s.Year == 0 && len(s.part.candidates) > 1
		if spansLabs || dependsOnYear {
			return fmt.Errorf("-code %s: several labs have a part %s; name one: %s/%[2]s, say",
				s.CodePath, s.part.name, s.Arg)
		}
	}
	s.Arg = syllabus.Normalize(s.Arg)
	if lab, _, _ := strings.Cut(s.Arg, "/"); !syllabus.Of(lab).TakesCourseCode() {
		return fmt.Errorf("-code %s: %w; for an archive or loose files, name the lab: raft, say",
			s.CodePath, repoErr)
	}

	s.IsSubmission = true
	return syllabus.CheckYear(s.Year)
}

func isArchive(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir() && handin.IsArchive(path)
}

// buildSubmission builds the submission for the simulator, and keeps the scenarios that the
// subject's argument selects.
func (s *Subject) buildSubmission(ctx context.Context, ws *Workspace, race bool) (
	[]*BuiltSuite, error) {
	s.announce(ws.Out)
	submission, err := s.buildWithGrader(ctx, s.newGraderHost(ws, race))
	if err != nil {
		return nil, err
	}
	if submission.ProcessReason != "" {
		return nil, &NeedsProcessesError{CodePath: s.CodePath, Reason: submission.ProcessReason}
	}

	lab, scenario, _ := strings.Cut(s.Arg, "/")
	built := &BuiltSuite{
		Suite:     suites.Suite{Name: lab},
		Binary:    submission.Binary,
		Scenarios: submission.Scenarios,
	}
	rerunCommand := codeRerunCommand(lab, built.Binary.CodeDir, race)
	built.Binary.ReproTemplate = rerunCommand + yearFlag(s.Year)
	return filterBuilds([]*BuiltSuite{built}, scenario, s.suiteArgs())
}

// newGraderHost sets up a grader for the subject in ws, and returns its host.
func (s *Subject) newGraderHost(ws *Workspace, race bool) *Host {
	return ws.NewHost(&grader.Grader{Settings: grader.Settings{Year: s.Year, Race: race}})
}

// buildWithGrader asks the host's grader to build a temporary copy of the submission. From then
// on, the workspace's output shows the original paths in place of the copy's.
func (s *Subject) buildWithGrader(ctx context.Context, host *Host) (*grader.BuildResult, error) {
	lab, _, _ := strings.Cut(s.Arg, "/")
	submission, restorePaths, err := host.buildSubmission(ctx, s.CodePath, lab)
	if err != nil {
		return nil, codeFlagError(s.CodePath, err)
	}
	out := &host.workspace.Out
	out.Writer = screen.Rewriter(out.Writer, restorePaths)
	return submission, nil
}
