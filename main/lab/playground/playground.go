// Package playground connects a student's Raft to the interactive playground. Only code that lab
// generates should import it. This package is not a stable API.
//
// To test a student's Raft, lab generates an adapter: a test that calls package rafttest. For "lab
// play -code", the adapter imports this package instead, which has the same entry point but runs
// the playground.
package playground

import (
	"testing"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/main/lab/internal/play/raftplay"
	"6.824/raft/rafttest"
)

// Snapshots is the capability that an adapter declares if the student's Raft supports snapshots.
const Snapshots = rafttest.Snapshots

// Roles tells the playground how the student's Raft represents a server's role. Each element pairs
// the name of a role with the value of the student's constant for it, such as {"leader", 2}. The
// adapter sets Roles before it calls [RunCourse].
var Roles [][2]any

// RunCourse runs the playground with the Raft servers that makeRaft creates. It takes the same
// arguments as [rafttest.RunCourse]: P is the student's Persister type, M is the ApplyMsg type,
// and R is the Raft type.
func RunCourse[P, M any, R rafttest.Raft](t *testing.T,
	makeRaft func(peers []*labrpc.ClientEnd, me int, persister *P, applyCh chan M) R,
	opts ...labtest.Option) {
	startCluster, err := raftplay.NewStudentLab(makeRaft, Roles, opts...)
	if err != nil {
		t.Fatal(err)
	}
	raftplay.NewStudentEngine(t, startCluster).Listen()
}
