package workspace

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// This file implements the flag -own, which runs the tests that come with a student's repository
// in the simulator, instead of the library's suites.

// OpenRepoTests creates a workspace and builds the tests of the course repository in codeDir. args
// may be empty for all packages, a list of packages, or a single argument such as
// "raft1/TestBackup3B".
func OpenRepoTests(ctx context.Context, codeDir string, args []string, opt gotool.BuildOptions,
	out screen.Screen) (*Workspace, []*BuiltSuite, error) {
	repo, err := course.Open(codeDir)
	if err != nil {
		return nil, nil, codeFlagError(codeDir, err)
	}

	wrapErr := func(err error) error { return fmt.Errorf("-code %s -own: %w", codeDir, err) }
	packages, test, err := selectRepoPackages(repo, args)
	if err != nil {
		return nil, nil, wrapErr(err)
	}
	if err := checkRepoTestExists(repo, packages[0], test); err != nil {
		return nil, nil, wrapErr(err)
	}

	return buildInNewWorkspace(ctx, sourceTree(), out, func(ws *Workspace) ([]*BuiltSuite, error) {
		builds, err := ws.buildRepoTests(ctx, repo, packages, opt)
		if err != nil {
			return nil, wrapErr(err)
		}
		builds, err = filterBuilds(builds, test, args)
		if err != nil {
			return nil, wrapErr(err)
		}
		return builds, nil
	})
}

// selectRepoPackages returns the packages that args select, of which there is at least one. It
// also returns the name or pattern of the tests to run, or "" for all tests.
func selectRepoPackages(repo *course.Repo, args []string) (
	packages []string, test string, err error) {
	available := repo.PackagesWithTests()
	if len(available) == 0 {
		return nil, "", fmt.Errorf("%s has no tests", repo)
	}
	if len(args) == 0 {
		return available, "", nil
	}

	// There are several arguments if the user selected a graded part, such as 5A, that spans
	// several labs. The repository may lack some of those labs.
	if len(args) > 1 {
		for _, pkg := range available {
			if slices.Contains(args, pkg) {
				packages = append(packages, pkg)
			}
		}
		if len(packages) > 0 {
			return packages, "", nil
		}
	}

	arg := strings.Trim(args[0], "/")
	if slices.Contains(available, arg) {
		return []string{arg}, "", nil
	}
	pkg, test := path.Split(arg)
	pkg = strings.TrimSuffix(pkg, "/")
	if slices.Contains(available, pkg) {
		return []string{pkg}, test, nil
	}

	suggestions := words.Near(arg, available)
	if len(suggestions) == 0 {
		suggestions = findRepoTest(repo, test)
	}
	return nil, "", &suggest.UnknownError{
		What:  "package",
		Name:  arg,
		Near:  suggestions,
		Known: available,
	}
}

// checkRepoTestExists returns an error if pkg has no test with the given name, so that a typo is
// reported before the slow build. It accepts any pattern, and the empty name.
func checkRepoTestExists(repo *course.Repo, pkg, test string) error {
	if test == "" || suites.IsPattern(test) {
		return nil
	}
	tests := repo.TestNames(pkg)
	if slices.Contains(tests, test) || slices.Contains(tests, "Test"+test) {
		return nil
	}

	suggestions := findRepoTest(repo, test)
	if len(suggestions) == 0 {
		suggestions = words.Near(test, tests)
	}
	return &suggest.UnknownError{
		What:  "test",
		Name:  pkg + "/" + test,
		Near:  suggestions,
		Known: tests,
	}
}

// findRepoTest returns an argument "package/test" for each package that has the named test.
func findRepoTest(repo *course.Repo, test string) []string {
	var args []string
	for _, pkg := range repo.PackagesWithTests() {
		if slices.Contains(repo.TestNames(pkg), test) {
			args = append(args, pkg+"/"+test)
		}
	}
	return args
}

// buildRepoTests builds one test binary for each of the repository's packages in the list.
func (ws *Workspace) buildRepoTests(ctx context.Context, repo *course.Repo, packages []string,
	opt gotool.BuildOptions) ([]*BuiltSuite, error) {
	moduleDir := ws.generatedModuleDir()
	ws.Tool = ws.Tool.InGeneratedModule(moduleDir)

	var builds []*BuiltSuite
	for i, pkg := range packages {
		generator := moduleGenerator{
			repo:    repo,
			testers: repo.Testers(""),
			generate: func(kit course.Kit) (*course.GeneratedTest, error) {
				return repo.WriteRepoTests(moduleDir, kit, pkg)
			},
		}
		built, _, err := ws.buildGeneratedSuite(ctx, i, suites.Suite{Name: pkg}, generator, opt)
		if err != nil {
			return nil, err
		}

		binary := &built.Binary
		binary.OwnTests = true
		binary.ReproTemplate = codeRerunCommand(pkg, repo.String(), opt.Race) + " -own"
		if opt.StallReferences { // the user passed -stalls, to pause goroutines at random
			binary.Stalls = true
			binary.ReproTemplate += " -stalls"
			binary.Env = append(binary.Env, "LAB_STALLS=1")
		}
		builds = append(builds, built)
	}
	return builds, nil
}
