package course

import (
	"go/ast"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/build/gotool"
)

// In the course of 2026, each server is a separate process, so students may keep a server's state
// in package-level variables. The simulator runs all servers in one process. This file decides
// whether the code must be rewritten to give each server its own variables; isolate.go does the
// rewriting.

// harnessDirNames are the base names of the packages that the course provides for its tests.
var harnessDirNames = []string{
	testerPackage, "kvtest1", "models1", "raftapi", "shardcfg", "labrpc", "labgob",
}

var (
	// initOnceImport matches the standard packages whose importers can't safely be initialized
	// more than once. Such an importer may claim a port, register a global name, or get a
	// variable's value from the compiler.
	initOnceImport = regexp.MustCompile(
		`^(C|embed|expvar|flag|net|net/http.*|net/rpc|os/signal|runtime/(pprof|trace))$`)

	// thirdPartyImport matches import paths that begin with a domain name. Such packages are
	// assumed to have the same problem, unless they match reinitializableImport.
	thirdPartyImport = regexp.MustCompile(`^[\w.-]+\.[a-z]+/`)

	// reinitializableImport matches the third-party packages that are known to be safe.
	reinitializableImport = regexp.MustCompile(
		`^(golang\.org/x/(sync|exp)|github\.com/(anishathalye|sasha-s|stretchr|google/uuid))\b`)
)

// planServerIsolation sets w.isolatesServers for the packages in dirs and their dependencies. If
// isolation is needed but impossible, it returns a warning for the user, and otherwise the zero
// message.
//
// One decision covers all packages, because a package may initialize another package's variables,
// or own the mutex that guards them.
func (w *moduleWriter) planServerIsolation(dirs []string) contract.Message {
	if w.isMapReduce() || !w.repo.expectsProcessPerServer() {
		return contract.Message{}
	}

	var serverFiles, filesWithTests []*ast.File
	for _, dir := range w.reachableServerPackages(dirs) {
		serverFiles = append(serverFiles, parseDir(dir)...)
		filesWithTests = append(filesWithTests, parseFiles(w.filesToCopy(dir))...)
	}
	variables := mutableGlobals(serverFiles)
	if len(variables) == 0 {
		return contract.Message{}
	}

	for _, importPath := range importPaths(filesWithTests) {
		if w.repo.preventsIsolation(importPath) {
			return contract.Say("A failure may be lab's fault. In the course, each server has "+
				"its own package-level variables. Here, servers share them (%s), because the "+
				"code imports %s. Make them fields, or remove that import.",
				strings.Join(variables, ", "), importPath)
		}
	}
	w.isolatesServers = true
	return contract.Message{}
}

// expectsProcessPerServer reports whether the course would run each of the repository's servers as
// a process. That is the case if the tests of 2026 or later apply, and the code is a full
// repository with the layout used since 2025.
func (r *Repo) expectsProcessPerServer() bool {
	return r.Year() >= 2026 && r.ApparentYear() >= 2025 && r.standaloneLab == ""
}

// preventsIsolation reports whether code that imports importPath must be initialized only once.
func (r *Repo) preventsIsolation(importPath string) bool {
	if isInModule(importPath, r.module) || reinitializableImport.MatchString(importPath) {
		return false
	}
	return initOnceImport.MatchString(importPath) || thirdPartyImport.MatchString(importPath)
}

// isServerPackage reports whether dir is in the repository and is not part of the course's test
// harness.
func (r *Repo) isServerPackage(dir string) bool {
	return gotool.IsWithin(r.root, dir) && !slices.Contains(harnessDirNames, filepath.Base(dir))
}

// reachableServerPackages returns the server packages among dirs and their transitive imports, in
// breadth-first order.
func (w *moduleWriter) reachableServerPackages(dirs []string) []string {
	var visited []string
	queue := slices.Clone(dirs)
	for len(queue) > 0 {
		dir := queue[0]
		queue = queue[1:]
		if slices.Contains(visited, dir) || !w.repo.isServerPackage(dir) {
			continue
		}
		visited = append(visited, dir)

		for _, importPath := range importPaths(parseFiles(w.filesToCopy(dir))) {
			if target := w.resolveImport(dir, importPath); target.sourceDir != "" {
				queue = append(queue, target.sourceDir)
			}
		}
	}
	return visited
}
