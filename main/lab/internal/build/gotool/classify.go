package gotool

import (
	"slices"
	"strings"
)

// This file classifies packages by import path. There are three kinds of implementation of a lab:
//
//   - user code, which is any package that is not part of this library;
//   - tiny solutions, the library's minimal implementations, such as raft/rafttest/tinyraft;
//   - references, the library's full implementations, such as raft.
//
// All other packages, such as the simulated network and the test suites, are infrastructure.

// The paths of this library's two modules.
const (
	mainModule   = "6.824"
	nestedModule = "6.5840"
)

// libraryDirs lists the top-level directories of the main module. Any other top-level directory
// has been added by the user.
var libraryDirs = []string{
	"kvraft", "labgob", "labrpc", "main", "mr", "pow", "raft", "shardctrler", "shardkv",
}

// LibraryDirs returns the names of this library's top-level directories.
func LibraryDirs() []string { return slices.Clone(libraryDirs) }

func isLibraryModule(modulePath string) bool {
	return modulePath == mainModule || modulePath == nestedModule
}

// IsTinySolution reports whether a package is one of the library's tiny solutions.
func IsTinySolution(importPath string) bool {
	return strings.Contains(importPath, "test/tiny") ||
		strings.Contains(importPath, "test/internal/tiny")
}

// isUserCode reports whether a package belongs to the user rather than to this library.
func isUserCode(importPath string) bool {
	if IsTinySolution(importPath) {
		return false
	}
	module, rest, hasDir := strings.Cut(importPath, "/")
	if module == mainModule && hasDir {
		topDir, _, _ := strings.Cut(rest, "/")
		return !slices.Contains(libraryDirs, topDir)
	}
	return !isLibraryModule(module)
}

func isUserCodeOrTiny(importPath string) bool {
	return isUserCode(importPath) || IsTinySolution(importPath)
}

// isReference reports whether a package of this library is part of a reference.
func isReference(importPath string) bool {
	if strings.HasSuffix(importPath, "/agreement/auth") {
		return false // counts as infrastructure, because its cache is shared between test runs
	}
	if strings.HasSuffix(importPath, "/labrpc/loop") {
		return true // the event loop on which the references run
	}
	for element := range strings.SplitSeq(importPath, "/") {
		if element == "labrpc" || element == "labgob" || strings.Contains(element, "test") {
			return false
		}
	}
	return true
}

// isUnderTest reports whether a package counts as code under test. User code and tiny solutions
// always count, and references count only if includeReferences is true.
func isUnderTest(importPath string, includeReferences bool) bool {
	if isUserCodeOrTiny(importPath) {
		return true
	}
	return includeReferences && isReference(importPath)
}
