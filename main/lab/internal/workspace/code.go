package workspace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/main/internal/killed"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade"
)

// OpenCode builds the suites that args name (see [Workspace.Choose]) around the repository of the
// course in the directory code. If code is "", it builds the suites as they are.
func OpenCode(ctx context.Context, code string, args []string, opt gotool.BuildOptions,
	out screen.Screen) (*Workspace, []*Built, error) {
	if code == "" {
		return openSuites(ctx, args, opt, out)
	}
	return openYear(ctx, code, 0, args, opt, out)
}

// openYear is [OpenCode] with the tests of a year; 0 means the repository's own.
func openYear(ctx context.Context, code string, year int, args []string, opt gotool.BuildOptions,
	out screen.Screen) (*Workspace, []*Built, error) {
	repo, err := course.Open(code)
	if err == nil {
		err = repo.SetYear(year)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("-code %s: %w", code, err)
	}
	return openIn(ctx, sourceTree(), out, func(ws *Workspace) ([]*Built, error) {
		all, err := ws.openCourse(ctx, repo, args, opt)
		if err != nil {
			return nil, fmt.Errorf("-code %s: %w", code, err)
		}
		for _, o := range all {
			o.Binary.Year = year
			if year != 0 {
				o.Binary.Again += fmt.Sprint(" -year ", year)
			}
		}
		return all, nil
	})
}

// openCourse opens the labs that args name, or all that the repository has.
func (ws *Workspace) openCourse(ctx context.Context, repo *course.Repo, args []string,
	opt gotool.BuildOptions) ([]*Built, error) {
	if len(args) == 1 {
		args = []string{course.Today(args[0])}
	}
	chosen, scenario, err := ws.Choose(ctx, args)
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(ws.Scratch, "code")
	ws.Tool = ws.Tool.InWritten(dir)
	var all []*Built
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
		case len(chosen) == 1 || ctx.Err() != nil || errors.Is(err, killed.Err):
			return nil, err
		case repo.Dir(s.Name) == "":
			missing = err
			continue
		default:
			first = cmp.Or(first, err)
			unbegun := errors.Is(err, course.ErrMissing) &&
				(!course.Has(s.Name) || repo.Unbegun(s.Name) != nil)
			ws.Skip(s.Name, err, !unbegun)
			continue
		}
		o.Repo, o.Root = repo, repo.String()
		o.Binary.Again = again(s.Name, repo.String(), opt.Race)
		o.Binary.Number = grade.NumberIn(repo.Year(), o.Scenarios[0].Suite)
		for i := range o.Scenarios {
			sc := &o.Scenarios[i]
			if course.SameTest(sc.Name, scenario) {
				renamed = append(renamed, sc.Name)
			}
			sc.Skip = cmp.Or(sc.Skip, repo.Spares(s.Name, sc.Name))
			sc.Course = sc.Course && repo.Asks(s.Name, sc.Name)
		}
		meter := progress.Doing(ws.Out, ws.Out.Say("finding out which parts are written"))
		err = o.findUnwritten(ctx, ready.Unattempted)
		meter.Stop()
		if err != nil {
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

// buildCourse builds a suite around the repository's code. write generates the module to build.
func (ws *Workspace) buildCourse(ctx context.Context, i int, s suites.Suite,
	opt gotool.BuildOptions, repo *course.Repo, testers []course.Tester,
	write func(course.Kit) (*course.Written, error)) (*Built, *course.Written, error) {
	var o *Built
	build := func(ready *course.Written) (err error) {
		s.ImportPath = ready.ImportPath
		s.Dir = ready.Dir
		s.Tests = []string{ready.Test}
		s.Conformance = ""
		s.Within = ""
		opt.Overlay = ready.Overlay
		o, err = ws.build(ctx, i, s, opt)
		return err
	}
	ready, err := ws.tryTesters(ctx, repo, testers, write, build)
	if err != nil {
		return nil, nil, err
	}
	o.Binary.Code = repo.String()
	o.Binary.Sharing = ready.Sharing
	return o, ready, nil
}

// tryTesters writes a module around the repository's code, and builds it. The code may need the
// repository's tester package or ours, so tryTesters tries the testers in order until one builds.
func (ws *Workspace) tryTesters(ctx context.Context, repo *course.Repo, testers []course.Tester,
	write func(course.Kit) (*course.Written, error),
	build func(*course.Written) error) (*course.Written, error) {
	var first error
	for _, tester := range testers {
		ready, err := write(course.Kit{Path: suites.Module, Dir: ws.Catalog.Root,
			Tester: tester})
		if err != nil {
			return nil, err
		}
		if !ready.OtherAPI.IsZero() {
			return nil, course.APIError(ready.OtherAPI.In(ws.Out.Words))
		}
		if err = build(ready); err == nil {
			return ready, nil
		}
		if broken, ok := errors.AsType[*gotool.BuildError](err); ok {
			if !ready.LikelyAPI.IsZero() && strings.Contains(broken.Output, "lab_test.go:") {
				return nil, course.APIError(ready.LikelyAPI.In(ws.Out.Words))
			}
			broken.Output += ready.Notes(broken.Output)
		}
		first = cmp.Or(first, err)
		if ctx.Err() != nil {
			break
		}
		if tester == course.TheirTypes { // the other testers lack what students have added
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

// again returns the command that runs a seed again, in which the kit fills in {scenario} and
// {seed}.
func again(suite, code string, race bool) string {
	command := fmt.Sprintf("lab run %s/{scenario} -seed {seed} -code %s", suite, shell.Path(code))
	if race {
		command += " -race"
	}
	return command
}
