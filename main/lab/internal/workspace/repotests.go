package workspace

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// OpenOwn is [OpenCode] for the tests that come with a repository of the course. args name one of
// its packages, raft1 say, and perhaps a test in it.
func OpenOwn(ctx context.Context, code string, args []string, opt gotool.BuildOptions,
	out screen.Screen) (*Workspace, []*Built, error) {
	repo, err := course.Open(code)
	if err != nil {
		return nil, nil, fmt.Errorf("-code %s: %w", code, err)
	}
	packages, test, err := ownPackages(repo, args)
	if err != nil {
		return nil, nil, fmt.Errorf("-code %s -own: %w", code, err)
	}
	if err := checkOwn(repo, packages[0], test); err != nil {
		return nil, nil, fmt.Errorf("-code %s -own: %w", code, err)
	}
	return openIn(ctx, sourceTree(), out, func(ws *Workspace) ([]*Built, error) {
		all, err := ws.openOwn(ctx, repo, packages, opt)
		if err == nil {
			all, err = keep(all, test, args)
		}
		if err != nil {
			return nil, fmt.Errorf("-code %s -own: %w", code, err)
		}
		return all, nil
	})
}

// ownPackages returns the packages with tests that args name, and the test or pattern of tests.
func ownPackages(repo *course.Repo, args []string) (packages []string, test string, err error) {
	packages = repo.Own()
	if len(packages) == 0 {
		return nil, "", fmt.Errorf("%s has no tests", repo)
	}
	if len(args) == 0 {
		return packages, "", nil
	}
	if len(args) > 1 { // the packages of a part
		other := func(name string) bool { return !slices.Contains(args, name) }
		if named := slices.DeleteFunc(slices.Clone(packages), other); len(named) > 0 {
			return named, "", nil
		}
	}
	arg := strings.Trim(args[0], "/")
	if slices.Contains(packages, arg) {
		return []string{arg}, "", nil
	}
	if above, last := path.Split(arg); slices.Contains(packages, strings.TrimSuffix(above, "/")) {
		return []string{strings.TrimSuffix(above, "/")}, last, nil
	}
	near := suggest.Near(arg, packages)
	if len(near) == 0 {
		near = withTest(repo, path.Base(arg))
	}
	return nil, "", &suggest.UnknownError{What: "package", Name: arg, Near: near, Known: packages}
}

// checkOwn returns an error if a package has no test of that name, before anything is built. An
// empty name and a pattern are all right.
func checkOwn(repo *course.Repo, name, test string) error {
	tests := repo.OwnTests(name)
	if test == "" || suites.IsPattern(test) || slices.Contains(tests, test) ||
		slices.Contains(tests, "Test"+test) {
		return nil
	}
	near := withTest(repo, test)
	if len(near) == 0 {
		near = suggest.Near(test, tests)
	}
	return &suggest.UnknownError{What: "test", Name: name + "/" + test, Near: near, Known: tests}
}

// withTest returns the arguments that run a test in the packages that have one of that name.
func withTest(repo *course.Repo, test string) (args []string) {
	for _, name := range repo.Own() {
		if slices.Contains(repo.OwnTests(name), test) {
			args = append(args, name+"/"+test)
		}
	}
	return args
}

// openOwn builds the repository's own tests of some packages.
func (ws *Workspace) openOwn(ctx context.Context, repo *course.Repo, packages []string,
	opt gotool.BuildOptions) (all []*Built, err error) {
	dir := filepath.Join(ws.Scratch, "code")
	ws.Tool = ws.Tool.InWritten(dir)
	for i, name := range packages {
		o, _, err := ws.buildCourse(ctx, i, suites.Suite{Name: name}, opt, repo, repo.Testers(""),
			func(kit course.Kit) (*course.Written, error) { return repo.WriteOwn(dir, kit, name) })
		if err != nil {
			return nil, err
		}
		o.Binary.Again = again(name, repo.String(), opt.Race) + " -own"
		o.Binary.Own = true
		if opt.StallReferences { // which is what -stalls sets
			o.Binary.Stalls, o.Binary.Again = true, o.Binary.Again+" -stalls"
			o.Binary.Env = append(o.Binary.Env, "LAB_STALLS=1")
		}
		all = append(all, o)
	}
	return all, nil
}
