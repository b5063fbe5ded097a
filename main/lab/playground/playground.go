// Package playground, for adapters, is what lab play -code builds a Raft of the course with. It
// takes the place of the suite in the test that lab writes. It is not for use in other programs.
package playground

import (
	"testing"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/main/lab/internal/play/raftplay"
	"6.824/raft/rafttest"
)

// Snapshots is [rafttest.Snapshots].
const Snapshots = rafttest.Snapshots

// Roles has the constants of the Raft for its roles: see [raftplay.Roles].
var Roles [][2]any

// RunCourse serves the playground of a Raft that [rafttest.RunCourse] would test.
func RunCourse[P, M any, R rafttest.Raft](t *testing.T,
	make func(peers []*labrpc.ClientEnd, me int, persister *P, applyCh chan M) R,
	opts ...labtest.Option) {
	start, err := raftplay.Own(make, Roles, opts...)
	if err != nil {
		t.Fatal(err)
	}
	raftplay.OwnEngine(t, start).Listen()
}
