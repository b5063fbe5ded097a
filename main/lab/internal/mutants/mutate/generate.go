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
			if err := file.readAuthorFile(dir); err != nil {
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

// exemptName matches the qualified names of functions that get no mutants.
var exemptName = regexp.MustCompile(`(?i)` +
	`^(Persister|rfsrv|Rfproxy|TesterProxy)\.|^newRfsrv` + // code that the course hands out
	`|\.(String|Error)$` + // methods that only format a value
	`|^(init|_)$`) // names that are not unique within a file

// isExempt reports whether fn gets no mutants. Besides [exemptName], that applies to helpers for
// logging and locking, and to test code in files such as the course's config.go.
func isExempt(fn *function) bool {
	name := fn.decl.Name.Name
	isHelper := diagnosticName.MatchString(name) || lockMethodName.MatchString(name)
	isTestCode := slices.ContainsFunc(fn.tree.Imports, func(spec *ast.ImportSpec) bool {
		return spec.Path.Value == `"testing"`
	})
	return isHelper || isTestCode || exemptName.MatchString(fn.qualifiedName())
}
