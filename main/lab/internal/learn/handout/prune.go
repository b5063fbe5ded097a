package handout

import (
	"go/token"
	"path"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/prune"
	"6.824/main/lab/internal/build/suites"
)

// toolPackages are the package trees that contain no part of any solution. They are never pruned.
var toolPackages = []string{"6.824/labgob", "6.824/labrpc", "6.824/main"}

// raftAdapterPackage adapts a student's Raft to the interfaces of the test suite.
const raftAdapterPackage = "6.824/raft/rafttest/adapt"

// compatPackages support code that was written against the course's own API. The lab command
// imports them, or injects them into such code, so every handout keeps all their declarations.
var compatPackages = []string{
	raftAdapterPackage,
	"6.824/raft/rafttest/names",
	"6.5840/kvsrv1/rpc",
	"6.5840/kvtest1",
	"6.5840/labgob",
	"6.5840/labrpc",
	"6.5840/models1",
	"6.5840/raftapi",
	"6.5840/tester1",
}

// suiteEntryPoints lists the names in a suite that must be kept because generated tests use them.
// Package course generates those tests.
var suiteEntryPoints = []string{"RunCourse", "RunCourseMixed", "Snapshots", "Stops"}

// isPrunable reports whether a package may contain solution code, so that a handout must omit its
// unused declarations.
func isPrunable(pkg string) bool {
	return isUnder(pkg, suites.Module, suites.NestedModule) && !isUnder(pkg, toolPackages...)
}

// A labSpec is the lab of a handout.
type labSpec syllabus.Lab

// pruneRules returns the rules that decide which declarations the lab's handout keeps. The pruner
// keeps the root declarations and everything reachable from them. skeletonCode is the Go source of
// the lab's starter code.
func (s labSpec) pruneRules(skeletonCode string) prune.Rules {
	imports := findLibraryImports(skeletonCode)
	if slices.Contains(s.Handout.Solved, "raft") {
		// A student may use Raft directly, even if the skeleton only imports package rsm.
		imports = append(imports, "6.824/raft", "6.5840/raft1")
	}

	isRoot := func(pkg, name string) bool {
		if pkg == s.Suite {
			return slices.Contains(suiteEntryPoints, name) ||
				containsName(skeletonCode, path.Base(pkg)+"."+name)
		}
		if isUnder(pkg, compatPackages...) || isUnder(pkg, s.Handout.Support...) {
			return true
		}
		return slices.Contains(imports, pkg) && token.IsExported(name)
	}
	return prune.Rules{
		IsRoot:               isRoot,
		IsCalledByReflection: s.keepsUncalledMethod,
		ShouldStub:           s.isStubbed,
	}
}

// keepsUncalledMethod reports whether an exported method, given as "Type.Method", must be kept
// even if no code calls it directly. This holds for the methods of test suites, of RPC servers,
// and of the Persister that the course gives to students.
func (s labSpec) keepsUncalledMethod(pkg, name string) bool {
	if strings.HasSuffix(pkg, "test") || strings.HasPrefix(name, "Persister.") {
		return true
	}
	return slices.ContainsFunc(s.Handout.Solved, func(lab string) bool {
		return matchesAny(syllabus.Of(lab).Handout.Servers, pkg)
	})
}

// matchesAny reports whether pkg matches one of the patterns, in which a final "/..." stands for
// a package and all below it.
func matchesAny(patterns []string, pkg string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		root, isTree := strings.CutSuffix(pattern, "/...")
		return pkg == root || isTree && isUnder(pkg, root)
	})
}

// isStubbed reports whether the handout omits the body of the named function or method.
func (s labSpec) isStubbed(pkg, name string) bool {
	if pkg != s.Suite {
		return false
	}
	stubbed := s.Handout.Stubbed
	receiver, _, _ := strings.Cut(name, ".")
	return slices.Contains(stubbed, name) || slices.Contains(stubbed, receiver)
}

// libraryImport matches a quoted import path in one of our two modules, such as "6.824/raft".
var libraryImport = regexp.MustCompile(`"(6\.(?:824|5840)/[\w/]+)"`)

// findLibraryImports returns the import paths in Go code that refer to our packages.
func findLibraryImports(code string) []string {
	var imports []string
	for _, match := range libraryImport.FindAllStringSubmatch(code, -1) {
		imports = append(imports, match[1])
	}
	return imports
}

// containsName reports whether code contains name, other than as the prefix of a longer name.
func containsName(code, name string) bool {
	if !strings.Contains(code, name) {
		return false // fast path that compiles no regular expression
	}
	return regexp.MustCompile(regexp.QuoteMeta(name) + `\b`).MatchString(code)
}
