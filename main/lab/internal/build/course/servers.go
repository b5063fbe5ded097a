package course

import (
	"fmt"
	"go/ast"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// In the course of 2026, each server is a process. This file decides in which packages each server
// gets its own package-level variables. processes.go rewrites them, for package stall.

// serversAreProcesses reports whether the course would run the code in that way.
func (r *Repo) serversAreProcesses() bool {
	return r.Year() >= 2026 && r.ApparentYear() >= 2025 && r.flat == ""
}

// simulatesServers reports whether the writer rewrites a package for servers that are processes.
func (w *writer) simulatesServers(dir string) bool {
	return !w.hosted && w.lab.name != "mr" && w.repo.serversAreProcesses() &&
		w.repo.isServersCode(dir)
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
// server, or "". All its variables then stay shared, since one of them may be the lock of another.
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

// variablesIn returns the names of the package-level variables in some files.
func variablesIn(files []*ast.File) (names []string) {
	for _, file := range files {
		for _, decl := range file.Decls {
			d, ok := decl.(*ast.GenDecl)
			if !ok || d.Tok != token.VAR {
				continue
			}
			for _, spec := range d.Specs {
				for _, id := range spec.(*ast.ValueSpec).Names {
					names = append(names, id.Name)
				}
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "_" })
}

// variablesPerServer returns the variables of a package that each server gets an instance of. It
// notes those that must stay shared.
func (w *writer) variablesPerServer(dir string, files []*ast.File) []string {
	variables := variablesIn(files)
	obstacle := w.repo.obstacle(files)
	if obstacle == "" {
		return variables
	}
	if ofServers := variablesIn(parse(sources(dir))); len(ofServers) > 0 {
		w.sharing = contract.Join("\n", w.sharing, contract.Say("A failure may be lab's fault. In "+
			"the course, each server has its own package-level variables. Here, servers share "+
			"those of %s (%s), because that package imports %s. Make them fields, or move that "+
			"import to another package.", filepath.ToSlash(w.rel(dir)),
			strings.Join(ofServers, ", "), obstacle))
	}
	return nil
}

// perServerCall returns the call that registers a package's variables.
func perServerCall(path string, p *rewritten) string {
	return fmt.Sprintf("PerServer(%q, []interface{}{&%s}, %s)", path,
		strings.Join(p.perServer, ", &"), strings.Join(p.start, ", "))
}
