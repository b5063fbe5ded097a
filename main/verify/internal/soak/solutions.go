package main

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A solution is a package whose tests run a suite: a reference, or a lab's small solution.
type solution struct {
	dir   string   // the package's folder, from the root of the clone and with slashes
	tests []string // the test functions that run the suite
}

var (
	// scenarioTest matches a reference's test, which runs the scenario of its name.
	scenarioTest = regexp.MustCompile(`(?m)^func (Test\w+)\(t \*testing\.T\) +\{ suite\.Test\(t\)`)
	// suiteTest matches a small solution's test, which runs each scenario as a subtest.
	suiteTest = regexp.MustCompile(`(?m)^func (TestTiny\w+)\(`)
)

func (s solution) isSmall() bool { return strings.HasPrefix(path.Base(s.dir), "tiny") }

// findSolutions returns the solutions below root whose folders match a pattern. Without patterns,
// it returns all.
func findSolutions(root string, patterns []string) ([]solution, error) {
	all, err := allSolutions(os.DirFS(root))
	if err != nil || len(patterns) == 0 {
		return all, err
	}
	var chosen []solution
	for _, pattern := range patterns {
		matching := slices.DeleteFunc(slices.Clone(all), func(s solution) bool {
			matches, _ := path.Match(path.Clean(pattern), s.dir) // A bad pattern matches nothing.
			return !matches
		})
		if len(matching) == 0 {
			return nil, fmt.Errorf("no reference or small solution is in %s", pattern)
		}
		chosen = append(chosen, matching...)
	}
	return chosen, nil
}

// allSolutions searches the sources, so that no list has to be kept of the solutions or their
// scenarios. That also finds those of nested modules.
func allSolutions(tree fs.FS) (all []solution, err error) {
	err = fs.WalkDir(tree, ".", func(dir string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		isHidden := dir != "." && strings.HasPrefix(entry.Name(), ".")
		isCheck := dir == "main/verify" // Its suites belong to steps of their own.
		if isHidden || isCheck || entry.Name() == "testdata" {
			return fs.SkipDir
		}
		s := solution{dir: dir}
		s.tests, err = s.findTests(tree)
		if len(s.tests) > 0 {
			all = append(all, s)
		}
		return err
	})
	return all, err
}

func (s solution) findTests(tree fs.FS) (tests []string, err error) {
	pattern := scenarioTest
	if s.isSmall() {
		pattern = suiteTest
	}
	files, err := fs.Glob(tree, path.Join(s.dir, "*_test.go"))
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		source, err := fs.ReadFile(tree, file)
		if err != nil {
			return nil, err
		}
		for _, match := range pattern.FindAllSubmatch(source, -1) {
			tests = append(tests, string(match[1]))
		}
	}
	return tests, nil
}
