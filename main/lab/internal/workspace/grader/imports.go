package grader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade/handin"
)

// solutions are our packages that do the work of a lab, as patterns of [path.Match]. A package
// that imports one of them counts as well, unless it is [given].
var solutions = map[string][]string{
	"raft": {"6.824/raft", "6.824/raft/consensus", "6.824/raft/*/tiny*", "6.5840/raft1",
		"6.824/main/agreement/*"},
	"kvraft": {"6.824/kvraft", "6.824/kvraft/store", "6.824/kvraft/*/tiny*", "6.824/raft/rsm",
		"6.824/shardkv/*/tiny*", "6.5840/kvraft1/*/tiny*", "6.5840/kvraft1/*/*/tiny*"},
	"shardctrler": {"6.824/shardctrler", "6.824/shardctrler/*/tiny*"},
	"shardkv":     {"6.824/shardkv", "6.824/shardkv/*/tiny*", "6.5840/shardkv1/shardgrp"},
	"mr":          {"6.824/mr", "6.824/mr/tasks", "6.824/mr/shuffle", "6.824/mr/*/tiny*"},
	"pow":         {"6.824/pow", "6.824/pow/consensus", "6.824/pow/*/tiny*"},
	"kvsrv": {"6.5840/kvsrv", "6.5840/kvsrv1", "6.5840/kvsrv*/srvtest/tiny*",
		"6.824/kvraft/store"},
	"lock":    {"6.5840/kvsrv1/lock", "6.5840/kvsrv1/lock/*/tiny*"},
	"rsm":     {"6.5840/kvraft1/rsm", "6.5840/kvraft1/rsm/*/tiny*", "6.824/raft/rsm"},
	"kvraft1": {"6.5840/kvraft1", "6.5840/kvraft1/*/tiny*", "6.824/kvraft/store"},
	"shardkv1": {"6.5840/shardkv1", "6.5840/shardkv1/shardctrler", "6.5840/shardkv1/shardgrp",
		"6.5840/shardkv1/*/tiny*", "6.824/shardkv"},
}

// given are packages that skeletons import, or that lab adds to a copy. They use types of our
// solutions, but offer no way to run one.
var given = []string{"6.5840/tester1", "6.5840/raftapi", "6.824/pow/powtest",
	"6.824/raft/rafttest/adapt"}

// builtOn is an earlier lab that is given for one lab, although it shares code with its solution.
var builtOn = map[string]string{"kvraft1": "6.5840/kvraft1/rsm"}

// checkImports refuses code that is not all the student's own. Otherwise it returns the error of
// the build, which may be nil.
func (a *attempt) checkImports(ctx context.Context, t Target, buildErr error) error {
	if _, ok := errors.AsType[problem](buildErr); ok {
		return buildErr
	}
	args := []string{fmt.Sprint("-race=", a.Race), "-deps", "."}
	if t.Repo != nil {
		args[2] = course.Copies
	}
	packages, err := a.Tool.InWritten(t.Dir, "GOPROXY=off").List(ctx, args...)
	if err != nil {
		return cmp.Or(buildErr, err)
	}
	return cmp.Or(a.audit(packages), buildErr)
}

// audit looks at the packages of a build, in the order of go list -deps.
func (a *attempt) audit(packages []gotool.Package) error {
	imports := map[string][]string{}
	var own []string
	var other error
	for _, p := range slices.Backward(packages) { // importers first
		imports[p.ImportPath] = p.Imports
		module, _, _ := strings.Cut(p.ImportPath, "/")
		switch ours := module == suites.Module || module == suites.Newer; {
		case within(a.scratch, p.Dir):
			own = append(own, p.ImportPath)
			imports[p.ImportPath] = append(p.Imports, linked(p.Dir)...)
		case ours && p.Dir == "":
			other = handin.Refuse("it imports %s, which was not handed in", p.ImportPath)
		case !ours && p.Module != nil && p.Dir != "" && !within(a.goDirs[1], p.Dir):
			other = handin.Refuse("it takes %s from outside of the submission", p.ImportPath)
		}
	}
	seen := map[string]bool{}
	for _, start := range own {
		if chain := chainTo(a.lab, start, imports, seen); chain != nil {
			return handin.Refuse("it imports our solution of %s: %s", a.lab,
				a.originalImports(strings.Join(chain, " → ")))
		}
	}
	return other
}

// originalImports gives the packages of the copy in a text the paths that the student knows.
func (a *attempt) originalImports(text string) string {
	copies := path.Dir(course.Copies)
	if a.code.Module {
		return strings.ReplaceAll(text, copies,
			course.ModulePath(filepath.Join(a.top(), a.code.Dir)))
	}
	return strings.ReplaceAll(text, copies+"/", "")
}

// chainTo returns the shortest chain of imports from a package to a solution of a lab, nil
// if there is none. It avoids the packages in seen, and adds those that it visits.
func chainTo(lab, start string, imports map[string][]string, seen map[string]bool) []string {
	for queue := [][]string{{start}}; len(queue) > 0; queue = queue[1:] {
		chain := queue[0]
		last := chain[len(chain)-1]
		if seen[last] || slices.Contains(given, last) || last == builtOn[lab] {
			continue
		}
		seen[last] = true
		for _, pattern := range solutions[lab] {
			if match, _ := path.Match(pattern, last); match && len(chain) > 1 {
				return chain
			}
		}
		for _, next := range imports[last] {
			queue = append(queue, append(slices.Clip(chain), next))
		}
	}
	return nil
}

var linkname = regexp.MustCompile(`//go:linkname\s+\S+\s+(6\.\d+/[\w/]+)\.`)

// linked lists our packages whose symbols the Go files in dir use without an import.
func linked(dir string) (packages []string) {
	files, _ := os.ReadDir(dir) // the go command has just read them
	for _, f := range files {
		if filepath.Ext(f.Name()) == ".go" {
			text, _ := os.ReadFile(filepath.Join(dir, f.Name()))
			for _, m := range linkname.FindAllSubmatch(text, -1) {
				packages = append(packages, string(m[1]))
			}
		}
	}
	return packages
}
