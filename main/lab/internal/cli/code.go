package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/course"
	"6.824/main/lab/internal/gotool"
	"6.824/main/lab/internal/home"
	"6.824/main/lab/internal/suites"
)

const codeUsage = "test the code in `DIR`, a repository of the course's labs " +
	"such as ~/6.824/src; lab changes nothing in it"

// openCode is [openWorkspace] for the labs in a repository of the course, if code names one.
func openCode(ctx context.Context, code string, args []string, opt gotool.BuildOptions,
	out screen.Screen) (*workspace, []*opened, error) {
	if code == "" {
		return openWorkspace(ctx, args, opt, out)
	}
	return openYear(ctx, code, 0, args, opt, out)
}

// openYear is [openCode] with the tests of a year; 0 means the repository's own.
func openYear(ctx context.Context, code string, year int, args []string, opt gotool.BuildOptions,
	out screen.Screen) (*workspace, []*opened, error) {
	repo, err := course.Open(code)
	if err == nil {
		err = repo.SetYear(year)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("-code %s: %w", code, err)
	}
	ws, err := newWorkspace(ctx, sourceTree(), out)
	if err != nil {
		return nil, nil, err
	}
	all, err := ws.openCourse(ctx, repo, args, opt)
	if err != nil {
		ws.close()
		return nil, nil, fmt.Errorf("-code %s: %w", code, err)
	}
	for _, o := range all {
		if o.binary.Year = year; year != 0 {
			o.binary.Again += fmt.Sprint(" -year ", year)
		}
	}
	return ws, all, nil
}

// openCourse opens the labs that args name, or all that the repository has.
func (ws *workspace) openCourse(ctx context.Context, repo *course.Repo, args []string,
	opt gotool.BuildOptions) ([]*opened, error) {
	if len(args) == 1 {
		args = []string{course.Today(args[0])}
	}
	chosen, scenario, err := ws.choose(ctx, args)
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(ws.scratch, "code")
	ws.tool = ws.tool.InWritten(dir)
	var all []*opened
	var renamed []string     // the scenario's names in this year: 3B of one year is 2B of another
	var first, missing error // the errors of a lab that the repository has, and of one it lacks
	for i, s := range chosen {
		if len(chosen) > 1 && repo.Lab(s.Name) != s.Name {
			continue // the lab is also in chosen under the name that this year has for it
		}
		o, ready, err := ws.buildCourse(ctx, i, s, opt, repo, repo.Testers(s.Name),
			func(kit course.Kit) (*course.Written, error) { return repo.Write(dir, kit, s.Name) })
		if err != nil && s.Name == "mr" {
			err = ws.whyNotSimulated(ctx, repo, opt.Race, err)
		}
		switch {
		case err == nil:
		case len(chosen) == 1 || ctx.Err() != nil:
			return nil, err
		case repo.Dir(s.Name) == "":
			missing = err
			continue
		default:
			first = cmp.Or(first, err)
			unbegun := errors.Is(err, course.ErrMissing) &&
				(!course.Has(s.Name) || repo.Unbegun(s.Name) != nil)
			ws.skip(s.Name, err, !unbegun)
			continue
		}
		o.repo, o.Root = repo, repo.String()
		o.binary.Again = again(s.Name, repo.String(), opt.Race)
		for i := range o.scenarios {
			sc := &o.scenarios[i]
			if course.SameTest(sc.Name, scenario) {
				renamed = append(renamed, sc.Name)
			}
			sc.Skip = cmp.Or(sc.Skip, repo.Spares(s.Name, sc.Name))
			sc.Course = sc.Course && repo.Asks(s.Name, sc.Name)
		}
		if err := o.findUnwritten(ctx, ready.Unattempted); err != nil {
			return nil, err
		}
		all = append(all, o)
	}
	if len(renamed) == 1 {
		scenario = renamed[0]
	}
	if len(all) > 0 {
		return keep(all, scenario, args)
	}
	return nil, cmp.Or(first, missing)
}

// skip notes that a lab can't be tested.
func (ws *workspace) skip(lab string, err error, begun bool) {
	ws.skipped, ws.untested = append(ws.skipped, skipReason(lab, err)), append(ws.untested, lab)
	if real, builds := errors.AsType[*needsProcesses](err); builds {
		ws.real = real
	} else if begun {
		ws.broken = append(ws.broken, lab)
	}
}

// skipReason returns one line that says why a lab can't be tested.
func skipReason(lab string, err error) string {
	reason := err.Error()
	var broken *gotool.BuildError
	var real *needsProcesses
	switch {
	case errors.Is(err, course.ErrMissing), errors.As(err, &real):
		return reason
	case errors.As(err, &broken):
		reason = broken.First()
	}
	return lab + " does not build: " + reason
}

// buildCourse builds a suite around the repository's code. write generates the module to build.
func (ws *workspace) buildCourse(ctx context.Context, i int, s suites.Suite,
	opt gotool.BuildOptions, repo *course.Repo, testers []course.Tester,
	write func(course.Kit) (*course.Written, error)) (*opened, *course.Written, error) {
	var o *opened
	build := func(ready *course.Written) (err error) {
		s.ImportPath, s.Dir, s.Tests, s.Conformance, s.Within = ready.ImportPath, ready.Dir,
			[]string{ready.Test}, "", ""
		opt.Overlay = ready.Overlay
		o, err = ws.build(ctx, i, s, opt)
		return err
	}
	ready, err := ws.tryTesters(ctx, repo, testers, write, build)
	if err != nil {
		return nil, nil, err
	}
	o.binary.Code = repo.String()
	return o, ready, nil
}

// tryTesters writes a module around the repository's code, and builds it. The code may depend on
// its own tester package or on ours, so tryTesters tries them in order until one builds.
func (ws *workspace) tryTesters(ctx context.Context, repo *course.Repo, testers []course.Tester,
	write func(course.Kit) (*course.Written, error),
	build func(*course.Written) error) (*course.Written, error) {
	var first error
	for _, tester := range testers {
		ready, err := write(course.Kit{Path: suites.Module, Dir: ws.catalog.Root,
			Tester: tester})
		if err != nil {
			return nil, err
		}
		if err = build(ready); err == nil {
			return ready, nil
		}
		if first = cmp.Or(first, err); ctx.Err() != nil {
			break
		}
		if tester == course.TheirTypes { // with our types, what students have added is an error
			first = err
		}
	}
	var broken *gotool.BuildError
	if errors.As(first, &broken) && strings.Contains(broken.Output, "lab_test.go:") {
		broken.Output += otherShape
	}
	if edited := repo.Edited(); broken != nil && edited != "" {
		broken.Output = strings.TrimRight(broken.Output, "\n") + "\nnote: " + edited
	}
	return nil, first
}

// otherShape follows the compiler's error if code builds, but our call of it does not.
const otherShape = `
lab_test.go is written by lab, and calls the code as the course's tests do. Give the function above
the course's parameters and results, or see "Code of another shape" in main/docs/your-code.md.`

// sourceTree returns the directory of the module that lab was built from, "" if that is not known
// or gone. So lab finds its suites when it runs in the repository under test.
func sourceTree() string {
	// newWorkspace reports the error, unless the current module has the sources.
	dir, _ := home.Own()
	return dir
}

// again returns the command that runs a seed again, in which the kit fills in {scenario} and
// {seed}.
func again(suite, code string, race bool) string {
	command := fmt.Sprintf("lab run %s/{scenario} -seed {seed} -code %s", suite, shell.Path(code))
	if race {
		command += " -race"
	}
	return command
}
