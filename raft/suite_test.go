package raft_test

import (
	"testing"

	"6.824/labrpc/labtest"
	"6.824/raft"
	"6.824/raft/rafttest"
)

// suite tests the reference, which has all optional abilities.
var suite = rafttest.Suite(rafttest.Implementation[*raft.Raft]{
	Make: func(p rafttest.Peer) *raft.Raft {
		return raft.Make(p.Ends, p.Me, p.Persister, p.ApplyCh, p.Simulated)
	},
}, abilities, labtest.Can(rafttest.Operators, rafttest.Spools), labtest.Strict(),
	labtest.Tiered())

var abilities = labtest.Can(labtest.Machines, rafttest.PreVotes, rafttest.FlowControl,
	rafttest.Background, rafttest.Leases)

// BenchmarkSuite measures the speed of the simulator, with five peers under the course's churn and
// under all faults. Run it with -cpu 1 for figures per core.
func BenchmarkSuite(b *testing.B) {
	for _, scenario := range []string{"TestLongChurn", "TestReliableChurn2C",
		"TestUnreliableChurn2C", "TestSwarm"} {
		b.Run(scenario, func(b *testing.B) { suite.Bench(b, scenario) })
	}
}

// BenchmarkRecording measures the cost of recording a trace.
func BenchmarkRecording(b *testing.B) {
	for _, scenario := range []string{"TestSwarm", "TestLongChurn"} {
		b.Run(scenario, func(b *testing.B) { suite.BenchRecording(b, scenario) })
	}
}
