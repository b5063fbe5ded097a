// Package suites finds the packages that the lab command can test, and resolves their names.
//
// Each lab of this library has a reference implementation, such as package raft, and a conformance
// suite in a subpackage, such as raft/rafttest. The test cases of a conformance suite are called
// scenarios. Any other package can run the same scenarios from its own tests.
package suites

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/gotool"
)

// A Suite is a package whose tests run the scenarios of a conformance suite.
type Suite struct {
	Name       string // the name on the command line, such as "raft" or "./mypkg"
	ImportPath string
	Doc        string // a short description, such as "a key/value store"
	Dir        string // the directory of the package
	Root       string // the root directory of the package's module

	// BuildDir is the directory in which the go command must run to find the package. It is "" for
	// packages in the library's main module.
	BuildDir string

	// ConformanceDir is the directory of the lab's conformance suite if the package is a lab's
	// reference implementation. It is "" for all other packages.
	ConformanceDir string

	// Tests names the test functions that run the scenarios. If it is nil, [Suite.TestFunctions]
	// finds them in the source.
	Tests []string

	testFiles []string // names of the _test.go files in Dir
}

func newSuite(name string, pkg gotool.Package) Suite {
	suite := Suite{
		Name:       name,
		ImportPath: pkg.ImportPath,
		Doc:        shortDescription(pkg),
		Dir:        pkg.Dir,
		testFiles:  slices.Concat(pkg.TestGoFiles, pkg.XTestGoFiles),
	}
	if pkg.Module != nil {
		suite.Root = pkg.Module.Dir
	}
	return suite
}

// IsReference reports whether s tests one of the library's reference implementations.
func (s Suite) IsReference() bool { return s.ConformanceDir != "" }

// MutantsDir returns the directory of the package's mutants, which are patches that each introduce
// a bug for the scenarios to detect.
func (s Suite) MutantsDir() string {
	if s.IsReference() {
		return filepath.Join(s.ConformanceDir, "mutants")
	}
	return filepath.Join(s.Dir, "mutants")
}

func (s Suite) hasMutants() bool { return dirExists(s.MutantsDir()) }

// docPrefix matches the first words of a package comment, such as "Package raft is " or
// "Package pbft, for study, is ".
var docPrefix = regexp.MustCompile(`^Package \w+(, [^,]+,)? (is )?`)

// shortDescription shortens the first sentence of a package comment. For example, "Package kv is a
// store on [Raft] (Ongaro, 2014)." becomes "a store on Raft".
func shortDescription(pkg gotool.Package) string {
	doc := docPrefix.ReplaceAllString(pkg.Doc, "")
	doc, _, _ = strings.Cut(doc, " (")
	doc, _, _ = strings.Cut(doc, ": ")
	doc = strings.TrimSuffix(doc, ".")
	return strings.NewReplacer("[", "", "]", "").Replace(doc)
}
