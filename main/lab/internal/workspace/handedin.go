package workspace

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/workspace/grader"
)

// findHandedIn handles code that is no repository of the course. It accepts what lab grade takes:
// an archive, loose files or a module. why is the error of opening the code as a repository.
func (s *Subject) findHandedIn(why error) error {
	info, err := os.Stat(s.Code)
	archive := err == nil && !info.IsDir() && handin.IsArchive(s.Code)
	if s.Own || (!archive && !errors.Is(why, course.ErrNoRepo)) {
		return fmt.Errorf("-code %s: %w", s.Code, why)
	}
	if err := s.findPart(); err != nil {
		return err
	}
	if s.part != nil && (len(s.args()) > 1 || (s.Year == 0 && len(s.part.meanings) > 1)) {
		return fmt.Errorf("-code %s: several labs have a part %s; name one: %s/%[2]s, say", s.Code,
			s.part.name, s.Arg)
	}
	s.Arg = course.Today(s.Arg)
	if lab, _, _ := strings.Cut(s.Arg, "/"); !course.Has(lab) {
		return fmt.Errorf("-code %s: %w; for an archive or loose files, name the lab: raft, say",
			s.Code, why)
	}
	s.HandedIn = true
	return course.CheckYear(s.Year)
}

// buildHandedIn is [Subject.build] for code that is handed in.
func (s *Subject) buildHandedIn(ctx context.Context, ws *Workspace, race bool) ([]*Built, error) {
	s.announce(ws.Out)
	lab, scenario, _ := strings.Cut(s.Arg, "/")
	built, err := s.openHandedIn(ctx, ws, race, false)
	if err != nil {
		return nil, err
	}
	if built.Processes != "" {
		return nil, &NeedsProcessesError{s.Code, built.Processes}
	}
	o := &Built{Suite: suites.Suite{Name: lab}, Binary: built.Binary, Scenarios: built.Scenarios}
	o.Binary.Again = again(lab, o.Binary.Code, race)
	if s.Year != 0 {
		o.Binary.Again += fmt.Sprint(" -year ", s.Year)
	}
	return keep([]*Built{o}, scenario, s.args())
}

// openHandedIn builds a copy of the code as lab grade does, on request as real processes. It makes
// the workspace's output show the paths of the original in place of those of the copy.
func (s *Subject) openHandedIn(ctx context.Context, ws *Workspace, race, processes bool) (
	*grader.Built, error) {
	lab, _, _ := strings.Cut(s.Arg, "/")
	g := &grader.Grader{Terms: grader.Terms{Year: s.Year, Race: race}}
	ws.Host(g).processes = processes
	meter := ws.ShowBuild(lab)
	built, paths, err := g.Open(ctx, s.Code, grade.LabOf(lab))
	meter.Stop()
	if err != nil {
		return nil, fmt.Errorf("-code %s: %w", s.Code, err)
	}
	ws.Out.Writer = screen.Rewriter(ws.Out.Writer, paths)
	return built, nil
}
