// Package grader runs the tests of submissions. A grade is right, or there is none: whatever a
// submission does wrong is in its report, and whatever else goes wrong is an error.
package grader

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/sweep"
)

// A Host does for a grader what it also does for lab run.
type Host interface {
	// Build builds the tests of a target.
	Build(context.Context, Target) (*Built, error)
	// Watch may add to the options what it needs to show the progress of some parts.
	Watch(parts []string, plan []runner.Job, opt *runner.Options)
	// Explain investigates a failed seed, and sets the report that the grade keeps of it.
	Explain(context.Context, runner.FailedSeed, *grade.Failure)
}

// Terms decide what a submission is worth.
type Terms struct {
	Scheme grade.Scheme
	Lab    string        // "" means all that a submission has
	Year   int           // of the labs; for 0, see [Grader.Latest]
	Seeds  int           // per test; 0 means what the part says
	Secret string        // the seeds follow from it; for "", they begin with 1
	Limit  time.Duration // processor time per test
	Memory int64         // per process, in MB
	Race   bool
}

// String identifies the terms in a result file.
func (t Terms) String() string {
	text := fmt.Sprintf("lab=%s parts=%08x seeds=%d limit=%v memory=%d race=%v", t.Lab,
		t.Scheme.Checksum(), t.Seeds, t.Limit, t.Memory, t.Race)
	if t.Year != 0 {
		text += fmt.Sprint(" year=", t.Year)
	}
	if t.Lab == "pow" { // its earlier tests had no liars, which the checksum does not show
		text += " liars=true"
	}
	if t.Secret != "" {
		text += fmt.Sprintf(" seed=#%08x", uint32(t.hash("terms")))
	}
	return text
}

// Labs lists the labs that are to be graded.
func (t Terms) Labs() []string {
	return slices.DeleteFunc(grade.Labs(), func(lab string) bool {
		return (t.Lab != "" && lab != t.Lab) || !t.Scheme.Wants(lab)
	})
}

// A Grader grades submissions, one at a time.
type Grader struct {
	Terms
	// Latest makes the latest year the default, so that no file of a student chooses the tests.
	// Otherwise the default is the year that the files suggest.
	Latest    bool
	Uniform   bool   // the lab of 2024 does not stand in for that of a later Year
	Hints     int    // how many steps of hints the Host gives
	Lang      string // of the failures' texts and of the feedback; "" for English
	Jobs      int
	Contained bool
	Deadline  time.Time // tests that have not ended by then earn nothing; zero means never

	Feedback string        // directory for the students' files; "" means none
	Portable bool          // return reports as they are in those files
	Outputs  []string      // what lab writes, which is no part of a submission
	Roster   handin.Roster // nil if the class has none
	// Outdated is set by [Grader.OpenClass]: the folders in Feedback whose submissions are gone.
	Outdated []string

	// Has reports whether the kit has the suite of a lab: a handout has only one.
	Has func(lab string) bool

	Host    Host
	Tool    gotool.Tool
	Kit     string // directory of this library's source
	Scratch string
	Traces  string // directory for traces if there is no Feedback

	goDirs []string // GOROOT and GOMODCACHE, once they are needed
}

// A fatalError means that results can't be saved, or that the terms are wrong. So there is no
// point in going on.
type fatalError struct{ error }

// OpenClass returns a share of the submissions in a folder or zip file, and the reports in the
// file result, which it creates if necessary. With result "", there is no file.
func (g *Grader) OpenClass(ctx context.Context, class string, share sweep.Share, result string) (
	[]handin.Entry, *grade.Class, error) {
	entries, err := handin.List(ctx, class, filepath.Join(g.Scratch, "class"), g.Outputs, g.Roster)
	if err != nil {
		return nil, nil, fmt.Errorf("-class: %w", err)
	}
	g.Outdated = g.outdatedFeedback(entries)
	h := grade.Header{Share: share, Terms: g.Terms.String(), Senders: map[string]handin.Sender{}}
	for _, e := range entries {
		if e.Sender.System != "" {
			h.Senders[e.Name] = e.Sender
		}
		if e.Ignored == "" {
			h.Submissions = append(h.Submissions, e.Name)
		} else {
			h.Ignored = append(h.Ignored, grade.Ungraded{Name: e.Name, Why: e.Ignored})
		}
	}
	done := &grade.Class{Header: h}
	if result != "" {
		if done, err = grade.Open(result, h); err == nil {
			err = done.CheckLedger(g.Scheme)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("-result: %w", err)
		}
	}
	return slices.DeleteFunc(entries, func(e handin.Entry) bool {
		return e.Ignored != "" || !slices.Contains(h.Own(), e.Name)
	}), done, nil
}

// Class grades the entries whose content has no reports in done yet, and calls begin before each
// entry. If ctx ends, cut has what is known about the entry that was being graded.
func (g *Grader) Class(ctx context.Context, entries []handin.Entry, done *grade.Class,
	begin func(i int)) (book grade.Gradebook, cut []*grade.Report, err error) {
	book.Ignored, book.Senders = done.Header.Ignored, done.Header.Senders
	for i, e := range entries {
		begin(i)
		reports, err := g.entry(ctx, e, done)
		switch _, fatal := errors.AsType[fatalError](err); {
		case ctx.Err() != nil:
			return book, reports, nil
		case fatal:
			return book, nil, err
		case err != nil:
			book.Missing = append(book.Missing, grade.Ungraded{Name: e.Name, Why: err.Error()})
		default:
			book.Reports = append(book.Reports, reports...)
		}
	}
	return book, nil, nil
}

// entry returns the reports of a submission, the earlier ones if its content is the same.
func (g *Grader) entry(ctx context.Context, e handin.Entry, done *grade.Class) (
	all []*grade.Report, err error) {
	s, err := g.unpack(ctx, e, g.Labs())
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(s.scratch)
	switch old := done.Of(e.Name); {
	case old == nil || old[0].Digest == "": // it is not known what was graded
	case old[0].Digest != s.digest:
		if err := done.Set(e.Name); err != nil {
			return nil, fatalError{fmt.Errorf("-result: %w", err)}
		}
	case old[0].Hints == g.Hints && old[0].Lang == g.Lang && s.hasFeedback(old):
		return old, nil
	}
	for _, lab := range s.labs() {
		if err := s.checkFeedback(lab); err != nil {
			return nil, fatalError{fmt.Errorf("-o: %w", err)}
		}
	}
	for _, lab := range s.labs() {
		r, err := s.grade(ctx, lab)
		if r != nil {
			all = append(all, r)
		}
		if err != nil && ctx.Err() == nil {
			err = errors.Join(err, s.clearOtherFeedback(all, true))
		}
		if err != nil {
			return all, err
		}
	}
	if err := s.clearOtherFeedback(all, false); err != nil {
		return nil, fatalError{fmt.Errorf("-o: %w", err)}
	}
	if err := done.Set(e.Name, all...); err != nil {
		return nil, fatalError{fmt.Errorf("-result: %w", err)}
	}
	return all, nil
}

// unpack makes the copy of an entry. The caller removes its scratch directory.
func (g *Grader) unpack(ctx context.Context, e handin.Entry, labs []string) (*submission, error) {
	if err := g.findGo(ctx); err != nil {
		return nil, err
	}
	scratch, err := os.MkdirTemp(g.Scratch, "submission-")
	if err == nil {
		scratch, err = filepath.Abs(scratch)
	}
	if err == nil { // on macOS a process would see another path than we do
		scratch, err = filepath.EvalSymlinks(scratch)
	}
	if err != nil {
		return nil, err
	}
	s := &submission{Grader: g, entry: e, scratch: scratch}
	s.copy, err = handin.Unpack(ctx, e, s.top(), labs,
		append([]string{g.Scratch, g.Traces}, g.Outputs...))
	if _, refused := errors.AsType[*handin.Refusal](err); refused {
		s.refusal = err
	} else if err != nil {
		os.RemoveAll(scratch)
		return nil, err
	} else {
		s.digest = s.copy.Digest()
	}
	return s, nil
}

// imposedYear returns the year whose tests all code gets, 0 if there is none.
func (g *Grader) imposedYear() int {
	if g.Year == 0 && g.Latest {
		return course.LatestYear()
	}
	return g.Year
}

// Open builds the tests of a lab for the code in a folder or an archive, as for a grade. The
// function that it returns replaces the paths of the copy in a text by those of the original.
func (g *Grader) Open(ctx context.Context, code, lab string) (*Built, func(string) string, error) {
	s, err := g.unpack(ctx, handin.Single(handin.Enclosing(code)), []string{lab})
	if err != nil {
		return nil, nil, err
	}
	if s.refusal == nil && !s.copy.HasCode() {
		return nil, nil, course.ErrNoRepo
	}
	a := &attempt{submission: s, lab: lab}
	built, err := a.build(ctx)
	if err != nil {
		return nil, nil, errors.New(a.local(err.Error()))
	}
	return built, a.local, nil
}
