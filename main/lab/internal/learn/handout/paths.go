package handout

import (
	"path"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/suites"
)

// isUnder reports whether a slash-separated path is equal to, or located below, one of the roots.
// It works for both file paths and import paths.
func isUnder(name string, roots ...string) bool {
	return slices.ContainsFunc(roots, func(root string) bool {
		return strings.HasPrefix(name+"/", root+"/")
	})
}

// packageDir converts the import path of one of our packages to its directory in the source tree.
// For example, "6.824/raft" is in "raft", and "6.5840/raft1" is in "main/6.5840/raft1".
func packageDir(pkg string) string {
	if rest, ok := strings.CutPrefix(pkg, suites.NestedModule+"/"); ok {
		return path.Join(suites.NestedModuleDir, rest)
	}
	return strings.TrimPrefix(pkg, suites.Module+"/")
}

// isTestFile reports whether name is a Go test file.
func isTestFile(name string) bool { return strings.HasSuffix(name, "_test.go") }

// isSourceFile reports whether name is a Go or assembly file other than a test.
func isSourceFile(name string) bool {
	ext := path.Ext(name)
	return (ext == ".go" || ext == ".s") && !isTestFile(name)
}
