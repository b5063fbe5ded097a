package grader

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/handin"
	"6.824/main/lab/internal/lang/zh"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/runner"
)

// A submission is an entry that is being graded. It is built and run in a copy, so it can't use
// its neighbors, and its log files stay out of the original.
type submission struct {
	*Grader
	entry   handin.Entry
	scratch string
	copy    *handin.Copy
	digest  string
	refusal error // why there is no copy
}

// top returns the directory of the copy.
func (s *submission) top() string { return filepath.Join(s.scratch, "handin") }

// labs lists the labs that get a report. There is always one, so that no submission goes unnamed.
func (s *submission) labs() []string {
	labs := slices.DeleteFunc(s.Labs(), func(lab string) bool {
		if s.refusal != nil {
			return true
		}
		code, err := s.copy.Find(lab)
		return code == nil && err == nil
	})
	switch {
	case s.Lab == "" && slices.ContainsFunc(labs, s.Has):
		return slices.DeleteFunc(labs, func(lab string) bool { return !s.Has(lab) })
	case len(labs) > 0:
		return labs
	case len(s.Labs()) == 1:
		return s.Labs()
	}
	return []string{""}
}

// An attempt is one lab of a submission.
type attempt struct {
	*submission
	lab      string
	graded   bool // and not only opened for lab run
	code     handin.Code
	repo     *course.Repo // nil for a lab that the course does not have
	year     int          // whose tests count; 0 without repo
	notes    []string
	remarks  []string
	tallies  []*runner.Tally
	tests    []grade.Test
	failures map[string]*grade.Failure // by part
	cases    []string                  // files of shrunk failures
	// unmodelled is what the code has done in the simulator that only real processes can.
	unmodelled string
	// wasDisturbed means that the real processes run for the second time, because of a signal.
	wasDisturbed bool
}

// grade returns the report of a lab and writes its feedback. If ctx ends, the error may come with
// the results so far.
func (s *submission) grade(ctx context.Context, lab string) (*grade.Report, error) {
	start := time.Now()
	a := &attempt{submission: s, lab: lab, graded: true,
		failures: map[string]*grade.Failure{}, remarks: slices.Clone(s.entry.Remarks)}
	err := a.run(ctx)
	if _, fatal := errors.AsType[fatalError](err); fatal {
		return nil, err
	}
	r := a.report()
	r.Seconds = time.Since(start).Round(time.Second / 100).Seconds()
	_, theirs := errors.AsType[problem](err)
	_, r.Refused = errors.AsType[*handin.Refusal](err)
	var why contract.Message
	switch {
	case ctx.Err() != nil && a.tests == nil:
		return nil, ctx.Err()
	case ctx.Err() != nil:
		return r.Rewritten(a.local), errors.Join(ctx.Err(), a.copyEvidence())
	case theirs && s.copy.LeftOut != nil:
		r.Refused = true
		why = contract.Say("it may need what was left out: %.500s\n%v",
			strings.Join(s.copy.LeftOut, ", "), err)
	case theirs || r.Refused:
		why = contract.Say("%v", err)
	case err != nil:
		return nil, errors.New(a.local(err.Error()))
	}
	r.Problem = why.String()
	if a.Lang != "" {
		r.ProblemInLang = why.In(zh.For(words.Language(a.Lang)))
	}
	portable := r.Rewritten(a.portable().Replace)
	portable.Submission = filepath.Base(r.Submission)
	if err := a.writeFeedback(portable); err != nil {
		return nil, fatalError{fmt.Errorf("-o: %w", err)}
	}
	if s.Portable {
		return portable, nil
	}
	return r.Rewritten(a.local), nil
}

func (a *attempt) run(ctx context.Context) error {
	if !a.Deadline.IsZero() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, a.Deadline)
		defer cancel()
	}
	fresh := *a
	built, err := a.build(ctx)
	if err != nil {
		return err
	}
	if built.Processes != "" {
		return a.processes(ctx, built)
	}
	err = a.play(ctx, built)
	if beyond, ok := errors.AsType[*runner.UnmodelledError](err); ok && a.lab != "mr" {
		return handin.Refuse("%v", beyond.What)
	} else if ok {
		*a = fresh // no simulated result counts
		a.unmodelled = beyond.What
		return a.run(ctx)
	}
	return err
}

// namingYear returns the year whose names of parts the reader knows, 0 if neither -year nor the
// files tell it.
func (a *attempt) namingYear() int {
	if a.imposedYear() == 0 && a.repo != nil && a.repo.Dated() {
		return a.year
	}
	if a.imposedYear() == 0 && a.code.Module {
		return skeleton.YearOf(filepath.Join(a.top(), a.code.Dir))
	}
	return a.Year
}

// title returns the name by which the reader knows a part.
func (a *attempt) title(part string) string { return a.Scheme.Title(a.lab, part, a.namingYear()) }

func (a *attempt) report() *grade.Report {
	r := a.Scheme.Score(a.entry.Name, a.lab, a.tests, a.failures)
	a.Scheme.Label(r, a.namingYear())
	r.NoCourse = a.code.Module && a.Year == 0
	notes := a.notes
	if a.repo != nil {
		r.Year = a.year
		if a.repo.Year() != a.repo.ApparentYear() && a.repo.Dated() {
			r.LooksLike = a.repo.ApparentYear()
		}
		if r.Fails() && a.lab != "mr" { // which uses neither labrpc nor labgob
			notes = append(notes, a.repo.Edited())
		}
		if why := a.repo.Uncalled(); why != "" && r.Fails() && a.lab == "raft" {
			a.remarks = append(a.remarks, why)
		}
	}
	r.Hints = a.Hints
	r.Lang = a.Lang
	r.Remarks = a.remarks
	r.Caveats = runner.Caveats(a.tallies, zh.For(words.Language(a.Lang)))
	r.Digest = a.digest
	r.Note = strings.TrimSpace(strings.Join(notes, "\n"))
	return r
}
