package mutate

import (
	"go/ast"
	"maps"
	"path/filepath"
	"regexp"
	"slices"

	"6.824/main/lab/internal/build/gotool"
)

// Generate returns the mutants of the code under test in and below dir. If there are none, as when
// dir holds only tests, it returns the mutants of all code under test. The packages are keyed by
// import path, and must compile.
func Generate(packages map[string]gotool.Code, dir string) ([]*Mutant, error) {
	loader := newLoader(packages)
	var all, belowDir []*Mutant
	for _, importPath := range slices.Sorted(maps.Keys(packages)) {
		if !packages[importPath].UnderTest {
			continue
		}
		pkg, err := loader.load(importPath)
		if err != nil {
			return nil, err
		}
		var functions []*function
		for _, file := range pkg.files {
			if err := file.readOriginal(dir); err != nil {
				return nil, err
			}
			functions = append(functions, file.functions()...)
		}

		splitPoints := findSplitPoints(pkg.info, functions)
		for _, fn := range functions {
			if isExempt(fn) {
				continue
			}
			mutants := mutateFunction(fn, splitPoints)
			all = append(all, mutants...)
			if filepath.IsLocal(fn.relativePath) {
				belowDir = append(belowDir, mutants...)
			}
		}
	}
	if len(belowDir) > 0 {
		return belowDir, nil
	}
	return all, nil
}

// exemptNamePattern matches the qualified names, such as "Raft.String", of functions that are not
// mutated.
var exemptNamePattern = regexp.MustCompile(`(?i)` +
	`^(Persister|rfsrv|Rfproxy|TesterProxy)\.|^newRfsrv` + // code that the course hands out
	`|\.(String|Error)$` + // methods that only format a value
	`|^(init|_)$`) // names that are not unique within a file

// isExempt reports whether fn must not be mutated: it matches [exemptNamePattern], is a logging or
// locking helper, or is in a file that imports package testing, such as the course's config.go.
func isExempt(fn *function) bool {
	name := fn.decl.Name.Name
	isHelper := diagnosticNamePattern.MatchString(name) || lockMethodPattern.MatchString(name)
	isTestCode := slices.ContainsFunc(fn.tree.Imports, func(spec *ast.ImportSpec) bool {
		return spec.Path.Value == `"testing"`
	})
	return isHelper || isTestCode || exemptNamePattern.MatchString(fn.qualifiedName())
}
