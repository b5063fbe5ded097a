package grader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/testbin"
)

// A Target is code whose tests are to be built.
type Target struct {
	Lab     string
	Repo    *course.Repo // nil if Dir is a module of a lab that the course does not have
	Dir     string       // where the go command runs; for a Repo, "code" in Scratch
	Scratch string
	Traces  string
	// Processes says why a MapReduce must run as real processes; "" leaves that to the build.
	Processes string
}

// Built are the tests of a target.
type Built struct {
	Binary    testbin.Binary
	Scenarios []testbin.Scenario // for real processes, only the test that has all others
	Note      string             // what a report must say about the build
	// Processes says why a MapReduce runs as real processes; "" if it is simulated.
	Processes string
}

// Names returns the names of the scenarios.
func (b *Built) Names() (names []string) {
	for _, sc := range b.Scenarios {
		names = append(names, sc.Name)
	}
	return names
}

// buildLimit is the time that a submission may take to build.
const buildLimit = 10 * time.Minute

// build finds the lab's code, builds its tests, and checks that it is the student's own.
func (a *attempt) build(ctx context.Context) (*Built, error) {
	ctx, cancel := context.WithTimeout(ctx, buildLimit)
	defer cancel()
	target, err := a.target()
	if err != nil {
		return nil, a.blame(err, "")
	}
	built, err := a.Host.Build(ctx, target)
	for {
		added, failed := a.complete(err, target.Dir)
		if failed != nil {
			return nil, failed
		} else if !added {
			break
		}
		built, err = a.Host.Build(ctx, target)
	}
	verdict := cmp.Or(a.incomplete(err, target.Dir), a.blame(err, target.Dir))
	if err = a.doubt(ctx, err, verdict); ctx.Err() != nil {
		return nil, fmt.Errorf("its build did not end in time: %w", ctx.Err())
	}
	if err := a.checkImports(ctx, target, err); err != nil {
		return nil, err
	}
	if built.Note != "" {
		a.notes = append(a.notes, built.Note)
	}
	if built.Processes != "" {
		a.notes = append(a.notes, "it ran as real processes, without seeds: "+built.Processes)
	}
	b := &built.Binary
	b.Again, b.Code, b.Graded, b.Year = a.again(built), ".", true, a.imposedYear()
	b.Number = grade.NumberIn(a.namingYear(), a.lab)
	if a.Feedback == "" && !a.Portable {
		b.Again, b.Code = a.local(b.Again), a.original()
	}
	return built, nil
}

func (a *attempt) target() (t Target, err error) {
	if a.refusal != nil {
		return t, a.refusal
	}
	if a.lab != "" && a.Has != nil && !a.Has(a.lab) {
		return t, fmt.Errorf("this installation of lab has no suite for %s", a.lab)
	}
	code, err := a.copy.Find(a.lab)
	switch {
	case err != nil:
		return t, err
	case code == nil && a.lab == "":
		return t, cmp.Or[error](a.copy.Misplaced(a.Labs()), problemf("%v", course.ErrNoRepo))
	case code == nil:
		return t, cmp.Or[error](a.copy.Misplaced([]string{a.lab}),
			problemf("it has no package %s", a.lab))
	case code.Others != nil:
		a.remarks = append(a.remarks, fmt.Sprintf("graded the code in %q, not that in %q",
			code.Dir, code.Others))
	}
	for _, name := range a.copy.Unopened {
		a.remarks = append(a.remarks, "graded the code beside "+name+", not what is in it")
	}
	a.code = *code
	a.notes = append(a.notes, a.copy.Unread...)
	t = Target{Lab: a.lab, Dir: filepath.Join(a.top(), code.Dir), Scratch: a.scratch,
		Traces: a.evidence(), Processes: a.unmodelled}
	switch {
	case !course.Has(a.lab):
		return t, a.adopt(t.Dir)
	case code.Module:
		a.repo, err = course.OpenModule(t.Dir, a.top(), a.lab)
	default:
		a.repo, err = course.OpenAt(t.Dir, a.top())
	}
	if err != nil {
		return t, err
	}
	if err := a.repo.SetYear(a.imposedYear()); err != nil {
		return t, err
	}
	a.year, a.repo.NewestGo = a.repo.GradedYear(), a.graded // loose files have no go.mod
	if a.Uniform && a.Year > 2024 && a.repo.Lab(a.lab) != a.lab {
		return t, problemf("it has the %s of 2024, not of %d", a.lab, a.Year)
	}
	t.Repo = a.repo
	t.Dir = filepath.Join(a.scratch, "code")
	return t, os.RemoveAll(t.Dir) // of the previous lab
}

// adopt gives the copy of a module our tests instead of its own, and this library instead of the
// one on its author's machine.
func (a *attempt) adopt(dir string) error {
	test, err := skeleton.Test(a.lab)
	if err != nil {
		return err
	}
	kit := course.Kit{Path: suites.Module, Dir: a.Kit}
	replacements, err := kit.Replacements(dir, a.top(), a.scratch)
	if err != nil {
		return err
	}
	_, noNewer := os.Stat(filepath.Join(a.Kit, suites.NewerDir, "go.mod"))
	mod := fmt.Append(kit.Standalone(dir), skeleton.Requirements(a.Kit, noNewer == nil),
		replacements)
	theirs, _ := os.ReadFile(filepath.Join(dir, "go.sum")) // there may be none
	ours, err := os.ReadFile(filepath.Join(a.Kit, "go.sum"))
	if err != nil {
		return err
	}
	files, err := os.ReadDir(dir)
	for _, f := range files {
		if strings.HasSuffix(f.Name(), "_test.go") {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, f.Name())))
		}
	}
	for name, text := range map[string][]byte{"lab_grade_test.go": test, "go.mod": mod,
		"go.sum": slices.Concat(ours, theirs)} {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), text, 0o644))
	}
	return err
}

// again returns the command that runs a {seed} of a {scenario} again on the code in DIR.
func (a *attempt) again(built *Built) (command string) {
	switch {
	case built.Processes != "":
		command = "lab run mr -code DIR"
	case a.repo == nil:
		command = "go -C DIR tool lab run ./{scenario} -seed {seed}"
	default:
		command = "lab run " + a.lab + "/{scenario} -seed {seed} -code DIR"
		if a.imposedYear() != 0 {
			command += fmt.Sprint(" -year ", a.imposedYear())
		}
	}
	if a.Race {
		command += " -race"
	}
	return command
}
