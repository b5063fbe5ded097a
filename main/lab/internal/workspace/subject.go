package workspace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/shell"
	"6.824/main/internal/killed"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/here"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/learn/skeleton"
)

// A Subject is the code that a command tests. The caller sets the fields from the command line,
// and then calls [Subject.Find].
type Subject struct {
	Arg       string // the operand: a suite, a scenario, a part or a directory
	Code      string // -code
	Year      int    // -year
	Own       bool   // -own
	Reference bool   // -reference
	Quiet     bool   // don't print whose code is tested

	Without []contract.Part // -without
	Added   fault.Added     // -inject

	// These are set by Find.
	Place    here.Place   // what the current directory is a part of
	Repo     *course.Repo // nil unless the code is a repository of the course
	HandedIn bool         // the code is an archive, loose files or a module, as lab grade takes
	cwd      string
	part     *part // nil unless Arg names one

	owner owner // set by Open
}

// An owner says whose code a subject is.
type owner int

const (
	ofAnybody owner = iota // a folder that the user has named
	ofUser                 // the module that the user is in
	ofLibrary              // a reference, or another implementation of ours
)

// ownerOf returns whose code some suites test.
func (s *Subject) ownerOf(chosen []suites.Suite) owner {
	switch {
	case !slices.ContainsFunc(chosen, func(c suites.Suite) bool { return !here.InLibrary(c.Dir) }):
		return ofLibrary
	case s.Place.Kind == here.Module && suites.SameDir(chosen[0].Root, s.Place.Root):
		return ofUser
	}
	return ofAnybody
}

// Find locates the code, and fills in from the current directory what the command line leaves
// open. It builds nothing.
func (s *Subject) Find() (err error) {
	if s.Reference && (s.Code != "" || s.Own || suites.IsPackage(s.Arg)) {
		return errors.New("-reference goes with neither -code, -own nor a directory")
	}
	if s.cwd, err = os.Getwd(); err != nil {
		return err
	}
	if s.Code == "" && !s.Reference {
		if s.Place, err = here.Find(s.cwd); err != nil {
			return fmt.Errorf("%w; -code DIR says where your code is, -reference tests ours", err)
		}
		if s.Place.Kind == here.Course {
			s.Code = s.Place.Root
		}
		first, _, _ := strings.Cut(strings.TrimPrefix(s.Arg, "./"), "/")
		if up := s.WayUp(); strings.HasPrefix(up, "..") &&
			(s.Arg == "." || (strings.HasPrefix(s.Arg, "./") && !home.IsDir(first))) {
			s.Arg = up + s.Arg[1:]
		}
	}
	if s.Code == "" {
		if err := cmp.Or(course.CheckYear(s.Year), s.findPart()); err != nil {
			return err
		}
	}
	if s.Year != 0 && ((s.Code == "" && s.part == nil) || s.Own) {
		return errors.New("-year needs a repository of the course, and does not go with -own")
	}
	if s.Code == "" {
		if s.Own {
			return errors.New("-own needs -code DIR, the repository whose tests are meant")
		}
		return nil
	}
	if s.Repo, err = course.Open(s.Code); err != nil {
		return s.findHandedIn(err)
	}
	if s.Own && s.Repo.Alone() {
		return fmt.Errorf("-own needs a repository of the course; in %s, use go test", s.Code)
	}
	named := s.Code
	if s.Place.Kind == here.Course {
		named = s.cwd
	}
	if twin := s.Repo.Twin(named); twin != "" && !s.Own {
		return fmt.Errorf("the suites test %s, not %s: swap their names, or use lab grade %s",
			twin, named, shell.Path(named))
	}
	if err := s.Repo.SetYear(s.Year); err != nil {
		return err
	}
	if err := s.findPart(); err != nil || s.part != nil {
		return err
	}
	if s.Arg != "" || s.Place.Kind == here.Course { // -code alone means all labs
		s.Arg = s.Repo.Meant(s.cwd, s.Arg, s.Own)
	}
	return nil
}

// WayUp returns the path from the current directory to the root of the user's module, if that is
// the package that the user means: a folder without tests stands for the root. Else it returns "".
func (s *Subject) WayUp() string {
	hasTests := func(dir string) bool {
		tests, _ := fs.Glob(os.DirFS(dir), "*_test.go")
		return tests != nil
	}
	if s.Place.Kind != here.Module {
		return ""
	} else if suites.SameDir(s.Place.Root, s.cwd) {
		return "."
	}
	up, err := filepath.Rel(s.cwd, s.Place.Root)
	if err != nil || hasTests(s.cwd) || !hasTests(s.Place.Root) {
		return ""
	}
	return filepath.ToSlash(up)
}

// IsUsers reports whether the subject is a user's code, or may be.
func (s *Subject) IsUsers() bool { return s.Code != "" || s.Place.Kind == here.Module }

// MeansOurs reports whether the user has asked for our references, by a flag or by being in our
// source tree.
func (s *Subject) MeansOurs() bool { return s.Reference || s.Place.Kind == here.Kit }

// IsLibraryCode reports whether the opened suites test only the library's own implementations.
func (s *Subject) IsLibraryCode() bool { return s.owner == ofLibrary }

// args returns the arguments for [Workspace.Choose].
func (s *Subject) args() []string {
	switch {
	case s.part != nil && s.part.meanings != nil:
		return s.partArgs()
	case s.Arg == "":
		return nil
	}
	return []string{s.Arg}
}

// announce says whose code is tested.
func (s *Subject) announce(out screen.Screen) {
	what := contract.Verbatim(s.Arg)
	if s.part != nil {
		what = contract.Verbatim(s.part.String())
	} else if s.Arg == "" {
		what = contract.Say("all labs")
	}
	say := func(format string, args ...any) { fmt.Fprintln(out, out.Say(format, args...)) }
	switch {
	case s.Quiet:
	case s.Code != "" && here.InLibrary(s.Code):
		say("testing the library's code in %s: %s", s.Code, what)
	case s.HandedIn, s.Repo != nil && s.Repo.Alone():
		say("testing your code in %s: %s", s.Code, what)
	case s.Repo != nil:
		say("testing your code in %s (%s): %s", s.Repo, s.Repo.Edition(), what)
	case s.owner == ofUser:
		say("testing your code in %s: %s", s.Place.Root, what)
	case s.owner == ofLibrary && suites.IsPackage(s.Arg):
		say("testing the library's code: %s", what)
	case suites.IsPackage(s.Arg) && s.part != nil:
		say("testing the code in %s: %s", s.Arg, what)
	case suites.IsPackage(s.Arg):
		say("testing the code in %s", s.Arg)
	default:
		say("testing our reference: %s (-code DIR tests your code)", what)
	}
}

// checkFolder keeps a plain lab run from testing other code than the user means. It returns an
// error if the current directory has a package that no suite fits, or if the user's code is in a
// directory below.
func (s *Subject) checkFolder() error {
	switch name := course.PackageName(s.cwd); {
	case s.Arg != "" || s.part != nil || s.Own || s.Reference:
	case s.Place.Kind == here.Course:
		if err := course.UnknownAt(s.cwd); err != nil {
			return fmt.Errorf("%w; name the lab that you mean", err)
		}
	case !s.IsUsers() && s.Place.Kind == here.Elsewhere && name != "":
		return fmt.Errorf("lab has no tests for the package %s here; -code DIR says where your "+
			"code is, -reference tests ours", name)
	case !s.IsUsers() && s.Place.Kind == here.Elsewhere:
		if below := here.JustBelow(s.cwd); below != nil {
			return fmt.Errorf("there is no code for a lab here, but in %s: run lab there; "+
				"-reference tests ours", strings.Join(below, ", "))
		}
	}
	return nil
}

// Open prints whose code is tested, and builds its suites. They have only the scenarios that the
// operand names.
func (s *Subject) Open(ctx context.Context, opt gotool.BuildOptions,
	out screen.Screen) (*Workspace, []*Built, error) {
	if err := s.checkFolder(); err != nil {
		return nil, nil, err
	}
	ws, all, err := s.openLabs(ctx, opt, out)
	if err != nil {
		return nil, nil, err
	}
	if all, err = s.keepPart(all); err != nil {
		ws.Close()
		return nil, nil, err
	}
	for _, o := range all {
		o.leaveOut(s.Without)
		if err := o.add(ctx, s.Added); err != nil {
			ws.Close()
			return nil, nil, err
		}
	}
	return ws, all, nil
}

// add adds faults to a suite's runs. The suite says which scenarios take none, or refuses them.
func (o *Built) add(ctx context.Context, faults fault.Added) error {
	o.Binary = o.Binary.Adding(faults)
	if faults.IsZero() || len(o.Scenarios) == 0 {
		return nil
	}
	var tests []string
	for _, sc := range o.Scenarios {
		test, _, _ := strings.Cut(sc.Test, "/")
		tests = append(tests, test)
	}
	listed, err := o.Binary.List(ctx, slices.Compact(tests))
	for _, now := range listed {
		if now.Cause == contract.Excluded {
			return errors.New(now.Skip)
		}
		for i, sc := range o.Scenarios {
			if sc.Test == now.Test && sc.Skip == "" {
				o.Scenarios[i].Skip = now.Skip
			}
		}
	}
	return err
}

// openLabs is [Subject.Open], but keeps the scenarios of other parts.
func (s *Subject) openLabs(ctx context.Context, opt gotool.BuildOptions,
	out screen.Screen) (*Workspace, []*Built, error) {
	if s.Repo != nil {
		s.announce(out)
		if s.Own {
			return OpenOwn(ctx, s.Code, s.args(), opt, out)
		}
		ws, all, err := openYear(ctx, s.Code, s.Year, s.args(), opt, out)
		return ws, all, s.suggestOwn(err)
	}
	dir := ""
	if s.HandedIn {
		dir = sourceTree()
	}
	return openIn(ctx, dir, out,
		func(ws *Workspace) ([]*Built, error) { return s.build(ctx, ws, opt) })
}

// suggestOwn adds to the error of an unknown scenario how to run the repository's test of that
// name, if it has one.
func (s *Subject) suggestOwn(err error) error {
	unknown, ok := errors.AsType[*suggest.UnknownError](err)
	if !ok || unknown.What != "scenario" {
		return err
	}
	for _, test := range withTest(s.Repo, "Test"+strings.TrimPrefix(unknown.Name, "Test")) {
		err = fmt.Errorf("%w\nyour repository has that test: lab run -own %s -code %s", err,
			shell.Quote(test), shell.Path(s.Code))
	}
	return err
}

// build builds a subject that is not a repository of the course.
func (s *Subject) build(ctx context.Context, ws *Workspace, opt gotool.BuildOptions) ([]*Built,
	error) {
	if s.HandedIn {
		return s.buildHandedIn(ctx, ws, opt.Race)
	}
	args := s.args()
	chosen, scenario, err := s.choose(ctx, ws)
	if err != nil {
		return nil, err
	}
	s.owner = s.ownerOf(chosen)
	s.announce(ws.Out)
	var all []*Built
	for i, suite := range chosen {
		var o *Built
		if suite.RunsProcesses() {
			o, err = ws.simulate(ctx, i, suite, opt)
			if err != nil && len(chosen) > 1 && ctx.Err() == nil && !errors.Is(err, killed.Err) {
				ws.Skip(suite.ImportPath, err, !errors.Is(err, course.ErrMissing))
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

// choose is [Workspace.Choose], but in a user's module it prefers the user's packages.
func (s *Subject) choose(ctx context.Context, ws *Workspace) ([]suites.Suite, string, error) {
	if s.Place.Kind != here.Module || suites.IsPackage(s.Arg) {
		return ws.Choose(ctx, s.args())
	}
	if s.part != nil {
		if chosen, err := s.partOfUser(ctx, ws); err != nil || chosen != nil {
			return chosen, "", err
		} else if lab := skeleton.LabOf(s.Place.Root); lab != "" {
			return nil, "", fmt.Errorf("your %s has no such part; -reference tests our %s", lab,
				s.part)
		}
	}
	chosen, scenario, err := ws.Catalog.OfUser(ctx, s.Place.Root, s.cwd, s.Arg)
	if err != nil {
		return nil, "", err
	}
	if len(chosen) > 0 {
		var names []string
		for _, suite := range chosen {
			names = append(names, suite.ImportPath)
		}
		s.Arg = strings.Join(names, ", ")
		return chosen, scenario, nil
	}
	if lab, _, _ := strings.Cut(s.Arg, "/"); here.Implements(s.Place.Root, lab) {
		return nil, "", fmt.Errorf("no test in %s runs the suite: add one (see \"In a module of "+
			"your own\" in main/docs/your-code.md); -reference tests our code", s.Place.Root)
	}
	s.Place = here.Place{} // the module only uses the library
	return ws.Choose(ctx, s.args())
}

// OpenToList is [Subject.Open] for a caller that only lists the scenarios.
func (s *Subject) OpenToList(ctx context.Context, out screen.Screen) (*Workspace, []*Built,
	error) {
	if !s.IsUsers() && s.part == nil {
		return openSuites(ctx, s.args(), gotool.BuildOptions{}, out)
	}
	ws, all, err := s.Open(ctx, gotool.BuildOptions{}, out)
	if err != nil && s.IsUsers() && s.Place.Root != "" {
		err = fmt.Errorf("%w\n-reference lists the scenarios without your code", err)
	}
	return ws, all, err
}
