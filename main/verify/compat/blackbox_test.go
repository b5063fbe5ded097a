package compat

import (
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// unbuildable has the latest release's test files that do not compile with the working tree, each
// with the reason.
var unbuildable = map[string]string{
	"labrpc/labtest/sim/hunted_test.go": "it uses unexported names, through export_test.go",
}

// failing has the latest release's tests that fail with the working tree, as FOLDER/NAME, each
// with the reason.
var failing = map[string]string{
	"raft/rsm/clerk/TestAskFindsNewMembersThatHaveNoLeaderYet": "it expects a second call to a " +
		"server that has said that it is no voter; the request now succeeds without that call",
}

// whiteBox has, by folder, the test files through which black-box tests check a package's internal
// counters. They use unexported names, so they are taken from the tree under test.
var whiteBox = map[string][]string{
	"mr":  {"mr/export_test.go"},
	"pow": {"pow/export_test.go", "pow/extra_hardening_test.go"}, // the first calls the second
}

// TestBlackBox runs the latest release's black-box tests and examples with the tree under test. An
// exception that is not needed fails too.
func TestBlackBox(t *testing.T) {
	release := checkout(t, latest)
	tree, err := filepath.Abs(treeUnderTest(t))
	require.NoError(t, err)
	files := blackBoxFiles(t, release)
	for file := range unbuildable {
		assert.Contains(t, files[path.Dir(file)], file, "the exception has no file")
	}
	for test := range failing {
		assert.Contains(t, files, path.Dir(test), "the exception has no package")
	}
	for _, dir := range slices.Sorted(maps.Keys(files)) {
		t.Run(strings.ReplaceAll(dir, "/", "."), func(t *testing.T) {
			tests := releasedTests{release: release, tree: tree, dir: dir}
			if whiteBox[dir] != nil {
				tests.release = copyWithWhiteBox(t, tests)
			}
			checkPackage(t, tests, slices.Concat(files[dir], whiteBox[dir]))
		})
	}
}

// copyWithWhiteBox copies a package's folder from the release, adds the tree's files that whiteBox
// lists, and returns the root of the copy.
func copyWithWhiteBox(t *testing.T, tests releasedTests) (root string) {
	t.Helper()
	root = t.TempDir()
	released := os.DirFS(filepath.Join(tests.release, tests.dir))
	require.NoError(t, os.CopyFS(filepath.Join(root, tests.dir), released))
	for _, file := range whiteBox[tests.dir] {
		source, err := os.ReadFile(filepath.Join(tests.tree, file))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(root, file), source, 0o666))
	}
	return root
}

// blackBoxFiles returns the files of the external test packages in a tree's libraries, by folder.
// Internal packages are left out, since they may change.
func blackBoxFiles(t *testing.T, tree string) map[string][]string {
	t.Helper()
	files := map[string][]string{}
	for _, module := range []string{".", "main/6.5840"} {
		list := exec.Command("go", "list", "-find", "-f",
			`{{range .XTestGoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}`, "./...")
		list.Dir = filepath.Join(tree, module)
		out, err := list.Output()
		require.NoError(t, err)
		for line := range strings.Lines(string(out)) {
			file, err := filepath.Rel(tree, strings.TrimSpace(line))
			require.NoError(t, err)
			file = filepath.ToSlash(file)
			if !strings.Contains(file, "/internal/") {
				files[path.Dir(file)] = append(files[path.Dir(file)], file)
			}
		}
	}
	require.NotEmpty(t, files)
	return files
}

// checkPackage runs the tests in the files of one package, and checks its exceptions.
func checkPackage(t *testing.T, tests releasedTests, files []string) {
	usable := slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		return unbuildable[file] != ""
	})
	for _, file := range files {
		if unbuildable[file] != "" {
			_, err := tests.build(t, append([]string{file}, usable...))
			assert.Error(t, err, "%s compiles, so remove its exception", file)
		}
	}

	failed := runBlackBox(t, tests, usable)
	for test, output := range failed {
		if failing[test] == "" {
			t.Errorf("%s fails:\n%s", test, output)
		}
	}
	for test := range failing {
		if path.Dir(test) == tests.dir && failed[test] == "" {
			t.Errorf("%s does not fail, so remove its exception", test)
		}
	}
}

// runBlackBox returns the output of each test that fails. A suite's scenarios are code of the
// tree, whose own tests run them all. So only the first runs here; the others must merely exist.
func runBlackBox(t *testing.T, tests releasedTests, files []string) (failed map[string]string) {
	binary, err := tests.build(t, files)
	require.NoError(t, err)
	scenarios := scenarioTests(t, tests.release, files)
	if len(scenarios) < 2 {
		return tests.run(t, binary)
	}
	others := "^(" + strings.Join(scenarios[1:], "|") + ")$"
	failed = tests.run(t, binary, "-test.skip", others)
	maps.Copy(failed, tests.run(t, binary, "-test.run", others, "-lab.list"))
	return failed
}

var scenarioTest = regexp.MustCompile(`(?m)^func (Test\w+)\(t \*testing.T\) +{ suite.Test\(t\) }`)

// scenarioTests returns the names of the test functions that only run a scenario of a suite.
func scenarioTests(t *testing.T, root string, files []string) (names []string) {
	t.Helper()
	for _, file := range files {
		source, err := os.ReadFile(filepath.Join(root, file))
		require.NoError(t, err)
		for _, match := range scenarioTest.FindAllSubmatch(source, -1) {
			names = append(names, string(match[1]))
		}
	}
	return names
}
