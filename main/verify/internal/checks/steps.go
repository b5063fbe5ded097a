package main

import (
	"path"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/tier"
	"6.824/main/verify/internal/slurm"
	"6.824/main/verify/internal/wine"
)

// gate has the steps that every change must pass. Their times are with empty caches, in this
// order. The quick tier of the six labs runs once, with the race detector. A step with inputs must
// pass if the change touches them; otherwise CI takes it for one of the long steps.
var gate = []step{
	command("test", 330, "make test EXCEPT='./raft ./kvraft ./shardctrler ./shardkv ./mr ./pow'"),
	command("raft", 100, "go test ./raft -race").within("race-raft"),
	command("kvraft", 100, "make race PKG=./kvraft").within("race-kvraft"),
	command("shardctrler", 35, "make race PKG=./shardctrler").within("race-shardctrler"),
	command("shardkv", 125, "make race PKG=./shardkv").within("race-shardkv-2"),
	command("mr", 40, "make race PKG=./mr").within("race-mr"),
	command("pow", 50, "make race PKG=./pow").within("race-pow"),
	command("today", 40, "make today"),
	command("smoke", 50, "make smoke"),
	command("buttons", 35, "make browser TESTFLAGS=-run=TestGate", "main/verify/browser",
		"labrpc", "main/lab").within("browser-5"),
	command("lint", 110, "make lint lint-windows lint-darwin"),
	command("lint-scripts", 20, "make lint-js lint-ci"),
	command("names", 40, "make compat TESTFLAGS=-run=Names").within("compat"),
	command("soak-share", 30, soak+" -fixed=0 -fresh=2 -plain=2 -stalls=false -for=30s",
		"labgob", "labrpc", "raft", "kvraft", "shardctrler", "shardkv", "mr", "pow",
		"main/agreement", "main/6.5840", "main/lab/soak").within("soak"),
	command("tours", 120, longTier+"go test -count=1 -timeout 60m ./main/lab/internal/cli "+
		"-run='^TestTours$/^(raft|kvraft|shardctrler|shardkv|mr|pow)$'",
		"labrpc", "raft", "kvraft", "shardctrler", "shardkv", "mr", "pow").within("cli-5"),
	lint("6.5840", 5, imported...),
	lint("verify/browser", 10, imported...),
	lint("verify/compat", 5, imported...),
	lint("verify/crash", 12, imported...),
	lint("foreign", 15, imported...),
	lint("kv", 12, imported...),
	lint("kv/versus", 10, imported...),
	lint("peers", 3, imported...),
	lint("foreign/dragonboat", 55),
	lint("mrbeam", 190),
}

// imported has the folders whose changes may break a nested module.
var imported = []string{"labgob", "labrpc", "raft", "kvraft", "shardctrler", "shardkv", "mr",
	"pow", "main/internal", "main/lab", "main/verify", "go.mod"}

// long has the other steps of CI. Each must fit into the time that the gate leaves.
var long = inParts([]step{
	race("raft", 310, "./raft", ""),
	race("raft-parts", 150, "./raft/...", "./raft"),
	race("kvraft", 300, "./kvraft/...", ""),
	race("shardctrler", 110, "./shardctrler/...", ""),
	race("shardkv", 420, "./shardkv/...", "").split("^Test[A-L]"),
	race("mr", 140, "./mr/...", ""),
	race("pow", 200, "./pow/...", ""),
	race("kit", 150, "./labgob/... ./labrpc/...", ""),
	race("agreement", 340, "./main/agreement/...", ""),
	// Most of cli's long tier waits for other programs, into which the detector can't see. Grading
	// and the playground's server have goroutines of their own.
	command("race-cli", 200, "make race PKG='./main/lab/internal/cli'", "main/lab/internal/cli"),
	command("race-cli-long", 100, longTier+"make race PKG=./main/lab/internal/cli "+
		`TESTFLAGS="-run='GradeInterrupted|^TestOwnRaft|PlayEnds'"`, "main/lab/internal/cli"),
	command("cli", 1350, longTier+"make test PKG=./main/lab/internal/cli",
		"main/lab/internal/cli", "main/lab/internal/learn/tour", "TOUR.md").
		split("^Test[A-F]", "^Test[G-L]", "^Test[M-R]", "^TestS"),
	race("lab", 270, "./main/lab/...", "./main/lab/internal/cli ./main/lab/internal/learn/..."),
	race("learn", 350, "./main/lab/internal/learn/...", "./main/lab/internal/learn/traps"),
	command("traps", 1500, longTier+"make test PKG=./main/lab/internal/learn/traps",
		"main/lab/internal/learn/traps", "main/lab/internal/explain/steps", "README.md.txt",
		"raft/rafttest", "kvraft/kvtest", "shardctrler/ctrltest", "shardkv/shardtest", "mr/mrtest",
		"pow/powtest", "main/6.5840").
		split("TestCaught/^raft/^2D", "TestCaught/^pow", "TestCaught/^kvraft",
			"TestCaught/^shardkv1", `TestCaught/^(kvsrv|lock|mr|rsm|shardctrler|shardkv)\b`),
	race("commands", 240, "./main/...",
		"./main/agreement/... ./main/lab/... ./main/verify/internal/overload"),
	command("overload", 150, longTier+"make race PKG='./main/verify/internal/overload'",
		"main/verify/internal/overload", "raft/rsm", "extra_admit.go"),
	command("race-today", 900, longTier+"make today TESTFLAGS=-race", "main/6.5840").
		split("^Test[A-M]", "^Test[N-P]"),
	// The race detector would distort what these tests measure.
	command("floods", 15, longTier+"make test PKG=./pow/internal/floodtest", "pow"),
	command("loads", 70, longTier+"make test PKG=./main/verify/internal/overload "+
		"TESTFLAGS=-run=TestLoad", "main/verify/internal/overload", "raft/rsm", "extra_admit.go",
		"mr"),

	mutants("raft", 110, "raft"),
	mutants("raft/rsm", 30, "raft/rsm"),
	mutants("kvraft", 55, "kvraft", "raft/rsm"),
	mutants("shardctrler", 20, "shardctrler"),
	mutants("shardkv", 90, "shardkv"),
	mutants("mr", 35, "mr"),
	mutants("pow", 70, "pow"),
	mutants("generals", 15, "main/agreement/generals"),
	mutants("paxos", 15, "main/agreement/paxos"),
	mutants("pbft", 20, "main/agreement/pbft"),
	mutants("stake", 60, "main/agreement/stake"),
	mutants("streamlet", 15, "main/agreement/streamlet"),
	mutants("zab", 40, "main/agreement/zab"),
	mutants("kvsrv2024", 10, "main/6.5840/kvsrv"),
	mutants("kvsrv", 10, "main/6.5840/kvsrv1"),
	mutants("lock", 10, "main/6.5840/kvsrv1/lock"),
	mutants("rsm", 10, "main/6.5840/kvraft1/rsm"),
	mutants("kvraft1", 15, "main/6.5840/kvraft1"),
	mutants("shardkv1", 70, "main/6.5840/shardkv1"),
	mutants("./labrpc/labtest/twophase", 15, "labrpc/labtest"),
	mutants("-foreign", 240, "raft/rafttest", "kvraft/kvtest", "shardctrler/ctrltest",
		"shardkv/shardtest", "mr/mrtest", "pow/powtest", "main/lab/internal/build/instrument",
		"main/lab/internal/build/course/testdata/mapreduce").within("explained"),
	command("explained", 390, "make test PKG=./main/lab/internal/cli "+
		"TESTFLAGS='-run=TestExplained -explained'", "labrpc/labtest/internal/quote",
		"main/lab/internal/explain", "main/lab/internal/build/instrument", "raft/internal/rules",
		"main/lab/internal/cli/testdata/explained", "main/lab/internal/hints", "mr/mrtest/lab1",
		"raft/internal/property", "hints.txt"),

	command("break-it", 300, "make test PKG=./main/lab/internal/learn/tour "+
		"TESTFLAGS='-run=BreakIt -break'", "TOUR.md", "suite_test.go", "seeds.txt"),
	command("tiers", 200,
		"go test -count=1 -timeout 60m ./main/verify/internal/checks -v -run=Tiers -tiers",
		"suite_test.go", "raft/testdata", "labrpc/labtest/tiers.go", "labrpc/labtest/fault"),
	command("injected", 200, soak+" -fixed=0 -fresh=0 -settings=8",
		"main/lab/soak", "labrpc/labtest/sim", "labrpc/labtest/fault"),
	command("manual", 1750, longTier+"make test PKG=./main/verify/internal/manual",
		"main/verify/internal/manual", "README.md", "main/docs").
		split("Work/^(go-test|added-faults|agreement)", "Work/^(course|grading|.*module)",
			"Work/^(races|playground)", "Work/^(autograder|tours)"),
	command("stalls", 180, "make stalls", "raft", "kvraft", "shardctrler", "shardkv", "mr", "pow",
		"labrpc/loop", "main/lab/internal/build/instrument"),
	command("compat", 380, "make compat", "main/verify/compat", "main/docs/reference/upgrading.md",
		"main/lab/internal/learn/skeleton", "main/examples", "labrpc/labtest/twophase"),
	command("install", 340, "make check-install", "main/lab/install",
		"main/lab/internal/build/bundle", "main/lab/internal/learn/handout",
		"main/lab/internal/build/home").within("handouts"),
	driver("browser", 1500, "main/verify/browser", "labrpc/labtest/view", "main/lab/internal/play",
		"main/lab/internal/learn/frontpage", "main/lab/internal/learn/playpage",
		"main/lab/internal/learn/site").
		split("^TestPlay[A-L]", "^TestPlay[M-Z]", "^TestF", "^TestPageOfEvery"),
	module("crash", 150, "main/verify/crash", "labgob/wal", "raft/raftfiles"),
	module("kv", 130, "main/kv", "labrpc/tcp", "main/internal/kvhost"),
	driver("versus", 140, "main/kv"),
	command("torture", 70, "make torture", "main/kv", "main/pow", "main/internal/torture"),
	module("foreign-libraries", 500, "main/foreign", "raft/rafttest").split(`^TestRaft\b`),
	module("foreign-dragonboat", 350, "main/foreign", "raft/rafttest"),
	module("beam", 600, "main/mrbeam", "mr/apps").split("^Test[A-J]"),
	command("peers", 40, "cd main/peers && go test -race . && "+
		"go test -race -modfile=etcd36.mod -tags=etcd36 .", "main/peers"),
	command("anywhere-histories", 330, "make anywhere PLATFORMS=", "labgob", "labrpc"),
})

// optional has the steps that CI leaves out. They take too long, find little for their time, or
// need a program which .ci/install can't get.
var optional = []step{
	command("soak", 9000, soak),
	command("soak-plain", 3500, soak+" -fixed=0 -fresh=0 -plain=100"),
	command("race-reach", 300,
		"go test -count=1 -timeout 60m ./main/verify/internal/witness -run=Reaches -reach"),
	command("handouts", 600, "make check-install TESTFLAGS=-handouts"),
	command("slurm", 300, "make slurm").needing(slurm.Find),
	vet("linux/386"),
	vet("windows/amd64"),
	vet("darwin/arm64"),
	vet("freebsd/amd64"),
	command("windows", 500, "make windows").needing(func() error {
		_, err := wine.Find()
		return err
	}),
}

// A step is a command that must succeed.
type step struct {
	name    string
	command string        // for sh, in the root of the clone
	takes   time.Duration // roughly, on two cores; CI plans with it
	inputs  []string      // the folders that it is most about, and names of files in any folder
	needs   func() error  // says why it must be skipped on this machine; may be nil
	parts   []string      // see [step.split]

	repeatedBy string // see [step.within]
}

// within names a longer step that makes all checks of s. make full runs only that one.
func (s step) within(name string) step {
	s.repeatedBy = name
	return s
}

func (s step) needing(check func() error) step {
	s.needs = check
	return s
}

// soak is the command that runs each scenario of each reference with many seeds.
const soak = "go run ./main/lab/soak"

// longTier begins the command of a step whose quick tier is in the gate.
const longTier = tier.Variable + "=long "

// inTier returns the step with another value for its [longTier].
func (s step) inTier(name string) step {
	s.command = strings.Replace(s.command, longTier, tier.Variable+"="+name+" ", 1)
	return s
}

// covers reports whether a file is one of the step's inputs.
func (s step) covers(file string) bool {
	return slices.ContainsFunc(s.inputs, func(input string) bool {
		return strings.HasPrefix(file+"/", input+"/") || path.Base(file) == input
	})
}

func command(name string, seconds int, command string, inputs ...string) step {
	return step{name: name, command: command, takes: time.Duration(seconds) * time.Second,
		inputs: inputs}
}

// lint returns the step that lints a nested module.
func lint(module string, seconds int, inputs ...string) step {
	return command("lint-"+path.Base(module), seconds, "make lint-modules MODULES=main/"+module,
		slices.Concat(inputs, []string{"main/" + module})...)
}

// vet returns the step that runs go vet for one of the Makefile's PLATFORMS.
func vet(platform string) step {
	return command("anywhere-vet-"+path.Dir(platform), 100,
		"make anywhere HISTORIES= PLATFORMS="+platform)
}

// race returns the step that tests packages of the root module with the race detector.
func race(name string, seconds int, packages, except string) step {
	s := command("race-"+name, seconds, longTier+"make race PKG='"+packages+"'")
	if except != "" {
		s.command += " EXCEPT='" + except + "'"
	}
	for pattern := range strings.FieldsSeq(packages) {
		s.inputs = append(s.inputs, path.Clean(strings.TrimSuffix(pattern, "...")))
	}
	return s
}

// mutants returns the step that runs a suite against its mutants.
func mutants(suite string, seconds int, inputs ...string) step {
	name := strings.NewReplacer("./labrpc/labtest/", "", "-", "", "/", "-").Replace(suite)
	s := command("mutants-"+name, seconds, "go run ./main/lab mutants "+suite, inputs...)
	if isLab := !strings.HasPrefix(suite, "./") && suite != "-foreign"; isLab {
		s.command += " -quick"
	}
	return s
}

// module returns the step that tests a nested module, by its target in the Makefile.
func module(target string, seconds int, inputs ...string) step {
	s := driver(target, seconds, inputs...)
	s.command += " TESTFLAGS=-race"
	return s
}

// driver is [module] without the race detector, for tests that only drive other programs.
func driver(target string, seconds int, inputs ...string) step {
	return command(target, seconds, tier.Variable+"=full make "+target, inputs...)
}
