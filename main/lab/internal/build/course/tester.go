package course

import (
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
)

// testerPackage is the directory of the tester: the test harness that the course has provided
// since 2025, which starts servers and connects them.
const testerPackage = "tester1"

// A Tester selects whether a build uses the library's or the repository's version of the tester,
// and of the packages whose types the tester shares with the student's code (such as raftapi). The
// library's versions are preferred, but they lack whatever a student has added.
type Tester int

// The possible combinations of tester and shared types.
const (
	LibraryTester Tester = iota // the library's tester and the library's types
	RepoTypes                   // the library's tester and the repository's types
	RepoTester                  // the repository's tester and the repository's types
)

// Testers returns the combinations with which a lab may compile, in the order in which to try
// them. If lab is "", the result is for running the repository's own tests.
func (r *Repo) Testers(lab string) []Tester {
	switch {
	case !r.HasTester():
		return []Tester{LibraryTester}
	case r.UsesDaemons() || syllabus.Of(lab).IsNested():
		// The library's tester is required: either the repository's tester starts real processes,
		// or the lab's suite is itself built on the library's tester.
		return []Tester{LibraryTester, RepoTypes}
	case lab == "":
		return []Tester{LibraryTester, RepoTypes, RepoTester}
	default:
		// Students often change the Persister, which is declared in the tester.
		return []Tester{RepoTester, LibraryTester}
	}
}

func (r *Repo) testerDir() string { return filepath.Join(r.dir, testerPackage) }

// HasTester reports whether the repository contains a tester.
func (r *Repo) HasTester() bool { return hasSources(r.testerDir()) }

// LacksTester reports whether a lab imports the tester although the repository contains none.
func (r *Repo) LacksTester(lab string) bool { return importsTester(r.Dir(lab)) && !r.HasTester() }

// importsTester reports whether the package in dir imports the tester.
func importsTester(dir string) bool {
	return slices.ContainsFunc(importPaths(parseDir(dir)), func(importPath string) bool {
		return strings.HasSuffix(importPath, "/"+testerPackage)
	})
}
