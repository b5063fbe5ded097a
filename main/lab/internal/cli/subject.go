package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/course"
	"6.824/main/lab/internal/gotool"
	"6.824/main/lab/internal/here"
	"6.824/main/lab/internal/suites"
)

// A subject is the code that lab run tests.
type subject struct {
	arg, code      string // the argument and -code
	own, reference bool   // the flags
	year           int
	quiet          bool // announce prints nothing

	cwd   string
	place here.Place
	repo  *course.Repo // nil unless it is code for the course
	part  *part        // nil unless the argument names one; see part.go

	handedIn bool  // the code is an archive, loose files or a module; see handedin.go
	owner    owner // known once the code has been found
}

// An owner says whose code a subject is.
type owner int

const (
	ofAnybody owner = iota // a folder that the user has named
	ofUser                 // the module that the user is in
	ofLibrary              // a reference, or another implementation of ours
)

// ownerOf returns whose code some suites test.
func (s *subject) ownerOf(chosen []suites.Suite) owner {
	switch {
	case !slices.ContainsFunc(chosen, func(c suites.Suite) bool { return !here.InLibrary(c.Dir) }):
		return ofLibrary
	case s.place.Kind == here.Module && suites.SameDir(chosen[0].Root, s.place.Root):
		return ofUser
	}
	return ofAnybody
}

// find completes what the command line leaves open, from the current directory.
func (s *subject) find() (err error) {
	if s.reference && (s.code != "" || s.own || suites.IsPackage(s.arg)) {
		return errors.New("-reference goes with neither -code, -own nor a directory")
	}
	if s.cwd, err = os.Getwd(); err != nil {
		return err
	}
	if s.code == "" && !s.reference {
		if s.place, err = here.Find(s.cwd); err != nil {
			return fmt.Errorf("%w; -code DIR says where your code is, -reference tests ours", err)
		}
		if s.place.Kind == here.Course {
			s.code = s.place.Root
		}
	}
	if s.code == "" {
		if err := cmp.Or(course.CheckYear(s.year), s.findPart()); err != nil {
			return err
		}
	}
	if s.year != 0 && (s.code == "" && s.part == nil || s.own) {
		return errors.New("-year needs a repository of the course, and does not go with -own")
	}
	if s.code == "" {
		if s.own {
			return errors.New("-own needs -code DIR, the repository whose tests are meant")
		}
		return nil
	}
	if s.repo, err = course.Open(s.code); err != nil {
		return s.findHandedIn(err)
	}
	if s.own && s.repo.Alone() {
		return fmt.Errorf("-own needs a repository of the course; in %s, use go test", s.code)
	}
	named := s.code
	if s.place.Kind == here.Course {
		named = s.cwd
	}
	if twin := s.repo.Twin(named); twin != "" && !s.own {
		return fmt.Errorf("the suites test %s, not %s: swap their names, or use lab grade %s",
			twin, named, shell.Path(named))
	}
	if err := s.repo.SetYear(s.year); err != nil {
		return err
	}
	if err := s.findPart(); err != nil || s.part != nil {
		return err
	}
	if s.arg != "" || s.place.Kind == here.Course { // -code alone means all labs
		s.arg = s.repo.Meant(s.cwd, s.arg, s.own)
	}
	return nil
}

// isUsers reports whether the subject is a user's code, or may be.
func (s *subject) isUsers() bool { return s.code != "" || s.place.Kind == here.Module }

// meansOurs reports whether the user has asked for our references, by a flag or by being in our
// source tree.
func (s *subject) meansOurs() bool { return s.reference || s.place.Kind == here.Kit }

func (s *subject) args() []string {
	switch {
	case s.part != nil && s.part.meanings != nil:
		return s.partArgs()
	case s.arg == "":
		return nil
	}
	return []string{s.arg}
}

// announce says whose code is tested.
func (s *subject) announce(out screen.Screen) {
	what := cmp.Or(s.arg, "all labs")
	if s.part != nil {
		what = s.part.String()
	}
	switch {
	case s.quiet:
	case s.code != "" && here.InLibrary(s.code):
		fmt.Fprintf(out, "testing the library's code in %s: %s\n", s.code, what)
	case s.handedIn, s.repo != nil && s.repo.Alone():
		fmt.Fprintf(out, "testing your code in %s: %s\n", s.code, what)
	case s.repo != nil:
		fmt.Fprintf(out, "testing your code in %s (%s): %s\n", s.repo, s.repo.Edition(), what)
	case s.owner == ofUser:
		fmt.Fprintf(out, "testing your code in %s: %s\n", s.place.Root, what)
	case s.owner == ofLibrary && suites.IsPackage(s.arg):
		fmt.Fprintf(out, "testing the library's code: %s\n", what)
	case suites.IsPackage(s.arg) && s.part != nil:
		fmt.Fprintf(out, "testing the code in %s: %s\n", s.arg, what)
	case suites.IsPackage(s.arg):
		fmt.Fprintf(out, "testing the code in %s\n", s.arg)
	default:
		fmt.Fprintf(out, "testing our reference: %s (-code DIR tests your code)\n", what)
	}
}

// checkFolder returns an error if the command line names nothing, so that the user means the
// current directory, and that has code for which there is no suite, or the user's code below it.
func (s *subject) checkFolder() error {
	switch name := course.PackageName(s.cwd); {
	case s.arg != "" || s.part != nil || s.own || s.reference:
	case s.place.Kind == here.Course:
		if err := course.UnknownAt(s.cwd); err != nil {
			return fmt.Errorf("%w; name the lab that you mean", err)
		}
	case !s.isUsers() && s.place.Kind == here.Elsewhere && name != "":
		return fmt.Errorf("lab has no tests for the package %s here; -code DIR says where your "+
			"code is, -reference tests ours", name)
	case !s.isUsers() && s.place.Kind == here.Elsewhere:
		if below := here.JustBelow(s.cwd); below != nil {
			return fmt.Errorf("there is no code for a lab here, but in %s: run lab there; "+
				"-reference tests ours", strings.Join(below, ", "))
		}
	}
	return nil
}

// open announces the subject and builds it.
func (s *subject) open(ctx context.Context, opt gotool.BuildOptions,
	out screen.Screen) (*workspace, []*opened, error) {
	if err := s.checkFolder(); err != nil {
		return nil, nil, err
	}
	ws, all, err := s.openLabs(ctx, opt, out)
	if err != nil {
		return nil, nil, err
	}
	if all, err = s.keepPart(all); err != nil {
		ws.close()
		return nil, nil, err
	}
	return ws, all, nil
}

// openLabs is [subject.open], but keeps the scenarios of other parts.
func (s *subject) openLabs(ctx context.Context, opt gotool.BuildOptions,
	out screen.Screen) (*workspace, []*opened, error) {
	if s.repo != nil {
		s.announce(out)
		if s.own {
			return openOwn(ctx, s.code, s.args(), opt, out)
		}
		ws, all, err := openYear(ctx, s.code, s.year, s.args(), opt, out)
		return ws, all, s.suggestOwn(err)
	}
	dir := ""
	if s.handedIn {
		dir = sourceTree()
	}
	ws, err := newWorkspace(ctx, dir, out)
	if err != nil {
		return nil, nil, err
	}
	all, err := s.build(ctx, ws, opt)
	if err != nil {
		ws.close()
		return nil, nil, err
	}
	return ws, all, nil
}

// suggestOwn adds to the error of an unknown scenario how to run the repository's test of that
// name, if it has one.
func (s *subject) suggestOwn(err error) error {
	unknown, ok := errors.AsType[*suggest.UnknownError](err)
	if !ok || unknown.What != "scenario" {
		return err
	}
	for _, test := range withTest(s.repo, "Test"+strings.TrimPrefix(unknown.Name, "Test")) {
		err = fmt.Errorf("%w\nyour repository has that test: lab run -own %s -code %s", err,
			shell.Quote(test), shell.Path(s.code))
	}
	return err
}

// build builds a subject that is not a repository of the course.
func (s *subject) build(ctx context.Context, ws *workspace, opt gotool.BuildOptions) ([]*opened,
	error) {
	if s.handedIn {
		return s.buildHandedIn(ctx, ws, opt.Race)
	}
	args := s.args()
	chosen, scenario, err := s.choose(ctx, ws)
	if err != nil {
		return nil, err
	}
	s.owner = s.ownerOf(chosen)
	s.announce(ws.out)
	var all []*opened
	for i, suite := range chosen {
		var o *opened
		if suite.RunsProcesses() {
			o, err = ws.simulate(ctx, i, suite, opt)
			if err != nil && len(chosen) > 1 && ctx.Err() == nil {
				ws.skip(suite.ImportPath, err, !errors.Is(err, course.ErrMissing))
				continue
			}
		} else {
			o, err = ws.build(ctx, i, suite, opt)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, o)
	}
	return keep(all, scenario, args)
}

// choose is [workspace.choose], but in a user's module it prefers the user's packages.
func (s *subject) choose(ctx context.Context, ws *workspace) ([]suites.Suite, string, error) {
	if s.place.Kind != here.Module || suites.IsPackage(s.arg) {
		return ws.choose(ctx, s.args())
	}
	if s.part != nil {
		if chosen, err := s.partOfUser(ctx, ws); err != nil || chosen != nil {
			return chosen, "", err
		}
	}
	chosen, scenario, err := ws.catalog.OfUser(ctx, s.place.Root, s.cwd, s.arg)
	if err != nil {
		return nil, "", err
	}
	if len(chosen) > 0 {
		var names []string
		for _, suite := range chosen {
			names = append(names, suite.ImportPath)
		}
		s.arg = strings.Join(names, ", ")
		return chosen, scenario, nil
	}
	if lab, _, _ := strings.Cut(s.arg, "/"); here.Implements(s.place.Root, lab) {
		return nil, "", fmt.Errorf("no test in %s runs the suite: add one (see \"In a module of "+
			"your own\" in main/docs/your-code.md); -reference tests our code", s.place.Root)
	}
	s.place = here.Place{} // the module only uses the library
	return ws.choose(ctx, s.args())
}
