package grader

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade/handin"
)

// This library contains a solution to every lab. This file makes sure that a submission does not
// simply import that solution, or any other code that was not handed in.

// allowedPackages are imported by the starter code, or added by the build. They use types of our
// solutions, but offer no way to run one.
var allowedPackages = []string{
	"6.5840/tester1", "6.5840/raftapi", "6.824/pow/powtest", "6.824/raft/rafttest/adapt",
}

// checkImports returns a [handin.Refusal] if the target depends on forbidden code. Otherwise it
// returns buildErr, the error of the preceding build, which may be nil. A bad import may explain a
// failed build, so the check is skipped only if buildErr already blames the student.
func (a *attempt) checkImports(ctx context.Context, target Target, buildErr error) error {
	if isError[studentError](buildErr) {
		return buildErr
	}
	pattern := "."
	if target.Repo != nil {
		pattern = course.CopiesPattern // matches the build's copies of the student's packages
	}
	goTool := a.Tool.InGeneratedModule(target.Dir, "GOPROXY=off")
	// With -race, some tests run without the detector, in a build that may have other files.
	for _, race := range slices.Compact([]bool{a.Race, false}) {
		packages, err := goTool.List(ctx, fmt.Sprintf("-race=%t", race), "-deps", pattern)
		if err != nil {
			return cmp.Or(buildErr, err)
		}
		if err := a.checkNoSolutionImported(packages); err != nil {
			return err
		}
		if err := a.checkSelfContained(packages); err != nil {
			return err
		}
		if buildErr == nil && a.isGrading {
			if err := a.checkEscapes(ctx, packages); err != nil {
				return err
			}
		}
	}
	return buildErr
}

// checkNoSolutionImported returns a refusal if the student's code depends on our solution of the
// lab. The packages are in the order of "go list -deps", with dependencies before their importers.
func (a *attempt) checkNoSolutionImported(packages []gotool.Package) error {
	imports := map[string][]string{}
	var studentPackages []string
	for _, pkg := range slices.Backward(packages) {
		imports[pkg.ImportPath] = pkg.Imports
		if gotool.IsWithin(a.scratch, pkg.Dir) {
			studentPackages = append(studentPackages, pkg.ImportPath)
		}
	}

	visited := map[string]bool{}
	for _, start := range studentPackages {
		if chain := importChainToSolution(a.lab, start, imports, visited); chain != nil {
			text := a.restoreImportPaths(strings.Join(chain, " → "))
			return handin.Refuse("it imports our solution of %s: %s", a.lab, text)
		}
	}
	return nil
}

// checkSelfContained returns a refusal if a package is missing from the submission, or is taken
// from a directory other than the submission, this library, GOROOT and the module cache.
func (a *attempt) checkSelfContained(packages []gotool.Package) error {
	for _, pkg := range packages {
		if gotool.IsWithin(a.scratch, pkg.Dir) {
			continue
		}
		// Students' repositories have the same module paths as this library.
		module, _, _ := strings.Cut(pkg.ImportPath, "/")
		isCourseModule := module == suites.Module || module == suites.NestedModule
		if isCourseModule && pkg.Dir == "" {
			return handin.Refuse("it imports %s, which was not handed in", pkg.ImportPath)
		}
		isThirdParty := !isCourseModule && pkg.Module != nil
		if isThirdParty && pkg.Dir != "" && !gotool.IsWithin(a.goModCache, pkg.Dir) {
			return handin.Refuse("it takes %s from outside of the submission", pkg.ImportPath)
		}
	}
	return nil
}

// restoreImportPaths replaces the build's temporary import paths in text by the student's own.
func (a *attempt) restoreImportPaths(text string) string {
	temporaryRoot := path.Dir(course.CopiesPattern)
	if a.code.IsModule {
		return strings.ReplaceAll(text, temporaryRoot, course.ModulePath(a.codeDir()))
	}
	return strings.ReplaceAll(text, temporaryRoot+"/", "")
}

// importChainToSolution returns the shortest chain of imports from start to a solution of lab, or
// nil. The breadth-first search skips the packages in visited, and adds those that it reaches.
func importChainToSolution(
	lab, start string, imports map[string][]string, visited map[string]bool,
) []string {
	queue := [][]string{{start}}
	for len(queue) > 0 {
		chain := queue[0]
		queue = queue[1:]

		pkg := chain[len(chain)-1]
		isAllowed := slices.Contains(allowedPackages, pkg) || pkg == syllabus.Of(lab).MayImport
		if isAllowed || visited[pkg] {
			continue
		}
		visited[pkg] = true
		if pkg != start && isSolution(lab, pkg) {
			return chain
		}
		for _, imported := range imports[pkg] {
			queue = append(queue, append(slices.Clone(chain), imported))
		}
	}
	return nil
}

// isSolution reports whether importPath is one of our solutions of lab.
func isSolution(lab, importPath string) bool {
	return slices.ContainsFunc(syllabus.Of(lab).Solutions, func(pattern string) bool {
		matched, _ := path.Match(pattern, importPath) // All patterns are valid.
		return matched
	})
}
