package handout

import (
	"maps"
	"slices"
)

// A labSpec describes which code the handout of one lab contains.
type labSpec struct {
	// suite is the import path of the lab's test suite. The reference solution is in the parent
	// package.
	suite string

	// solvedLabs lists the other labs whose solutions are included, because the skeleton or the
	// suite depends on them.
	solvedLabs []string

	// supportPackages lists packages that this lab needs in full, along with their subpackages.
	supportPackages []string

	// stubbedFuncs lists functions of the suite whose bodies are removed. They only test the
	// reference solution, and would pull it into the handout. A type name selects all methods of
	// the type.
	stubbedFuncs []string

	// playgroundDirs lists the additional directories that "lab play -code" needs to run the
	// student's code in the playground.
	playgroundDirs []string
}

// raftSpec is shared by the 2022 and 2025 versions of the Raft lab, "raft" and "raft1".
var raftSpec = labSpec{
	suite:          "6.824/raft/rafttest",
	playgroundDirs: []string{"main/lab/playground", "main/lab/internal/play/raftplay"},
}

// labSpecs maps the name of each lab to the description of its handout.
var labSpecs = map[string]labSpec{
	"mr": {
		suite: "6.824/mr/mrtest",
		supportPackages: []string{
			"6.824/mr/mrtest/lab1", "6.824/mr/mrtest/standin", "6.824/mr/mrtest/internal",
		},
	},
	"raft":        raftSpec,
	"raft1":       raftSpec,
	"kvraft":      {suite: "6.824/kvraft/kvtest", solvedLabs: []string{"raft", "lock"}},
	"shardctrler": {suite: "6.824/shardctrler/ctrltest", solvedLabs: []string{"raft"}},
	"shardkv": {
		suite:      "6.824/shardkv/shardtest",
		solvedLabs: []string{"raft", "rsm", "shardctrler", "lock"},
	},
	"pow": {
		suite: "6.824/pow/powtest",
		stubbedFuncs: []string{
			"protocolScenarios", "oracle.check", "network.checkHistory", "network.Confirmations",
			"Adapted", "counterpart", "fullSwarmScenario",
		},
	},
	"kvsrv":   {suite: "6.5840/kvsrv1/srvtest"},
	"lock":    {suite: "6.5840/kvsrv1/lock/locktest", solvedLabs: []string{"kvsrv"}},
	"rsm":     {suite: "6.5840/kvraft1/rsm/rsmtest", solvedLabs: []string{"raft"}},
	"kvraft1": {suite: "6.5840/kvraft1/kvrafttest", solvedLabs: []string{"raft", "rsm"}},
	"shardkv1": {
		suite:           "6.5840/shardkv1/shardtest",
		solvedLabs:      []string{"raft", "rsm", "kvsrv"},
		supportPackages: []string{"6.5840/shardkv1/shardcfg", "6.5840/shardkv1/shardgrp/shardrpc"},
	},
}

// Labs lists the labs that can be handed out.
func Labs() []string { return slices.Sorted(maps.Keys(labSpecs)) }

// SolvedLabs returns the other labs whose solutions are included in the handout of lab.
func SolvedLabs(lab string) []string { return labSpecs[lab].solvedLabs }
