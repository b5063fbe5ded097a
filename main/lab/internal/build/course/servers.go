package course

import (
	"fmt"
	"go/ast"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// In the course of 2026, each server is a process. This file decides whether each server
// gets its own package-level variables. processes.go rewrites them, for package stall.

// serversAreProcesses reports whether the course would run the code in that way.
func (r *Repo) serversAreProcesses() bool {
	return r.Year() >= 2026 && r.ApparentYear() >= 2025 && r.flat == ""
}

// simulatesServers reports whether the writer rewrites a package for servers that are processes.
func (w *writer) simulatesServers(dir string) bool {
	return w.perServer && w.repo.isServersCode(dir)
}

// isServersCode reports whether a package is the repository's, and no part of the course's tester.
func (r *Repo) isServersCode(dir string) bool {
	rel, err := filepath.Rel(r.root, dir)
	ofTester := []string{tester, "kvtest1", "models1", "raftapi", "shardcfg", "labrpc", "labgob"}
	return err == nil && filepath.IsLocal(rel) && !slices.Contains(ofTester, filepath.Base(dir))
}

// oncePerProcess matches the imports with which a package may claim a name or a port of the real
// process, or get a variable's value from the compiler. Any downloaded module may do that, too.
var oncePerProcess = regexp.MustCompile(
	`^(C|embed|expvar|flag|net|net/http.*|net/rpc|os/signal|runtime/(pprof|trace)|` +
		`[\w.-]+\.[a-z]+/.*)$`)

// harmlessModules matches the downloaded modules that are known to claim nothing.
var harmlessModules = regexp.MustCompile(
	`^(golang\.org/x/(sync|exp)|github\.com/(anishathalye|sasha-s|stretchr|google/uuid))\b`)

// obstacle returns an import because of which a package can't be initialized once more for each
// server, or "".
func (r *Repo) obstacle(files []*ast.File) string {
	for _, file := range files {
		for _, spec := range file.Imports {
			path, _ := strconv.Unquote(spec.Path.Value)
			isOwn := strings.HasPrefix(path, r.module+"/")
			if oncePerProcess.MatchString(path) && !harmlessModules.MatchString(path) && !isOwn {
				return path
			}
		}
	}
	return ""
}

// planVariables decides for some packages and all that they import. It is all or none of them: one
// package may initialize the variables of another, or have the lock that guards them.
func (w *writer) planVariables(dirs ...string) {
	if w.lab.name == "mr" || !w.repo.serversAreProcesses() {
		return
	}
	var all, ofServers []*ast.File
	for _, dir := range w.withImports(dirs) {
		all = append(all, parse(w.sources(dir))...)
		ofServers = append(ofServers, parse(sources(dir))...)
	}
	changing := slices.DeleteFunc(variablesIn(ofServers), constantIn(ofServers))
	switch obstacle := w.repo.obstacle(all); {
	case len(changing) == 0:
	case obstacle == "":
		w.perServer = true
	default:
		w.sharing = contract.Say("A failure may be lab's fault. In the course, each server has "+
			"its own package-level variables. Here, servers share them (%s), because the code "+
			"imports %s. Make them fields, or remove that import.",
			strings.Join(changing, ", "), obstacle)
	}
}

// withImports returns some packages, and those of the servers' code that they depend on.
func (w *writer) withImports(dirs []string) (all []string) {
	for ; len(dirs) > 0; dirs = dirs[1:] {
		dir := dirs[0]
		if slices.Contains(all, dir) || !w.repo.isServersCode(dir) {
			continue
		}
		all = append(all, dir)
		for _, file := range parse(w.sources(dir)) {
			for _, spec := range file.Imports {
				path, _ := strconv.Unquote(spec.Path.Value)
				if _, local := w.imported(dir, path); local != "" {
					dirs = append(dirs, local)
				}
			}
		}
	}
	return all
}

// perServerCall returns the call that registers a package's variables.
func perServerCall(path string, p *rewritten) string {
	var pointers []string
	for _, name := range p.variables {
		pointers = append(pointers, "&"+name)
	}
	return fmt.Sprintf("PerServer(%q, []interface{}{%s}, %s)", path,
		strings.Join(pointers, ", "), strings.Join(p.start, ", "))
}
