package handout

import (
	"go/token"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/prune"
)

// An assignment says what the handout of a lab consists of.
type assignment struct {
	suite string // its import path; the reference is in the package above it
	// the labs that the skeleton or the suite runs on, whose solutions are handed out
	given  []string
	shared []string // what the course hands out or lab adds for this lab only, with all below it
	// functions of the suite that only test the reference and would bring it in, or their type
	emptied []string
	// the folders that lab play -code needs besides
	playground []string
}

var ownRaft = []string{"main/lab/playground", "main/lab/internal/play/raftplay"}

var assignments = map[string]assignment{
	"mr": {suite: "6.824/mr/mrtest", shared: []string{"6.824/mr/mrtest/lab1",
		"6.824/mr/mrtest/standin", "6.824/mr/mrtest/internal"}},
	"raft":        {suite: "6.824/raft/rafttest", playground: ownRaft},
	"raft1":       {suite: "6.824/raft/rafttest", playground: ownRaft},
	"kvraft":      {suite: "6.824/kvraft/kvtest", given: []string{"raft", "lock"}},
	"shardctrler": {suite: "6.824/shardctrler/ctrltest", given: []string{"raft"}},
	"shardkv": {suite: "6.824/shardkv/shardtest",
		given: []string{"raft", "rsm", "shardctrler", "lock"}},
	"pow": {suite: "6.824/pow/powtest",
		emptied: []string{"protocolScenarios", "oracle.check", "network.checkHistory",
			"network.Confirmations", "Adapted", "counterpart"}},
	"kvsrv":   {suite: "6.5840/kvsrv1/srvtest"},
	"lock":    {suite: "6.5840/kvsrv1/lock/locktest", given: []string{"kvsrv"}},
	"rsm":     {suite: "6.5840/kvraft1/rsm/rsmtest", given: []string{"raft"}},
	"kvraft1": {suite: "6.5840/kvraft1/kvrafttest", given: []string{"raft", "rsm"}},
	"shardkv1": {suite: "6.5840/shardkv1/shardtest", given: []string{"raft", "rsm", "kvsrv"},
		shared: []string{"6.5840/shardkv1/shardcfg", "6.5840/shardkv1/shardgrp/shardrpc"}},
}

// Labs lists the labs that can be handed out.
func Labs() []string { return slices.Sorted(maps.Keys(assignments)) }

// Given returns the other labs whose solutions are in the handout of a lab.
func Given(lab string) []string { return assignments[lab].given }

// servers matches the packages of the given labs that answer RPCs, which use reflection.
var servers = map[string]*regexp.Regexp{
	"raft":        regexp.MustCompile(`^6.824/raft(/consensus|/internal/.*)?$|^6.5840/raft1$`),
	"rsm":         regexp.MustCompile(`^6.824/raft/rsm|^6.5840/kvraft1/rsm`),
	"shardctrler": regexp.MustCompile(`^6.824/shardctrler`),
	"kvsrv":       regexp.MustCompile(`^6.5840/kvsrv1(/srvtest/tinysrv)?$`),
}

// standIns are the packages that lab puts into code for the course, or imports. They stay whole.
var standIns = []string{"6.824/raft/rafttest/adapt", "6.5840/tester1", "6.5840/raftapi",
	"6.5840/kvtest1", "6.5840/kvsrv1/rpc", "6.5840/models1", "6.5840/labgob", "6.5840/labrpc",
	"6.824/raft/rafttest/names"}

// tools have no part of any solution.
var tools = []string{"6.824/labgob", "6.824/labrpc", "6.824/main"}

func within(pkg string, trees ...string) bool {
	return slices.ContainsFunc(trees,
		func(tree string) bool { return strings.HasPrefix(pkg+"/", tree+"/") })
}

func prunable(pkg string) bool { return within(pkg, "6.824", "6.5840") && !within(pkg, tools...) }

var ourImport = regexp.MustCompile(`"(6\.(?:824|5840)/[\w/]+)"`)

// importsOf returns the packages of ours that source code imports.
func importsOf(code string) (packages []string) {
	for _, m := range ourImport.FindAllStringSubmatch(code, -1) {
		packages = append(packages, m[1])
	}
	return packages
}

// generated are the names of a suite that the tests of package course use.
var generated = []string{"RunCourse", "RunCourseMixed", "Snapshots", "Stops"}

// rules says what the handout keeps, given the source code of the skeleton.
func (a assignment) rules(skeleton string) prune.Rules {
	imported := importsOf(skeleton)
	if slices.Contains(a.given, "raft") { // a student may use it where the skeleton uses rsm
		imported = append(imported, "6.824/raft", "6.5840/raft1")
	}
	return prune.Rules{
		Root: func(pkg, name string) bool {
			if pkg == a.suite {
				return slices.Contains(generated, name) ||
					mentions(skeleton, path.Base(pkg)+"."+name)
			}
			return within(pkg, standIns...) || within(pkg, a.shared...) ||
				(slices.Contains(imported, pkg) && token.IsExported(name))
		},
		Reflected: func(pkg, name string) bool {
			return strings.HasSuffix(pkg, "test") || strings.HasPrefix(name, "Persister.") ||
				slices.ContainsFunc(a.given, func(lab string) bool {
					return servers[lab] != nil && servers[lab].MatchString(pkg)
				})
		},
		Emptied: func(pkg, name string) bool {
			receiver, _, _ := strings.Cut(name, ".")
			return pkg == a.suite &&
				(slices.Contains(a.emptied, name) || slices.Contains(a.emptied, receiver))
		},
	}
}

func mentions(code, name string) bool {
	return strings.Contains(code, name) &&
		regexp.MustCompile(regexp.QuoteMeta(name)+`\b`).MatchString(code)
}
