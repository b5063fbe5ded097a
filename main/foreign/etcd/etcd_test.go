package etcd

import (
	"testing"

	"go.etcd.io/raft/v3"

	"6.824/labrpc/labtest"
	"6.824/main/foreign/internal/known"
	"6.824/raft/rafttest"
)

func implementation(change ...func(*raft.Config)) rafttest.Implementation[*Raft] {
	return rafttest.Implementation[*Raft]{
		Make: func(p rafttest.Peer) *Raft { return Make(p, change...) },
	}
}

var abilities = labtest.Can(labtest.Machines, rafttest.PreVotes)

func TestRaft(t *testing.T) { rafttest.Run(t, implementation(), abilities) }

// TestLease shows that reads are not linearizable if they rely on the leader's lease, as the
// library's documentation warns. A pause is enough, and so is a partition: a leader keeps its
// lease for up to two election timeouts, and another may be elected after one.
func TestLease(t *testing.T) {
	lease := func(c *raft.Config) { c.ReadOnlyOption = raft.ReadOnlyLeaseBased }
	known.Find(t, rafttest.Suite(implementation(lease), abilities),
		known.Bug{Report: "etcd-io/etcd issue 20418", Scenario: "TestPauses",
			Check: "linearizability", Case: "lease-pause.case"},
		known.Bug{Report: "etcd-io/raft issue 166", Scenario: "TestReadAtDeposedLeader",
			Check: "reads are linearizable", Case: "lease-partition.case"})
}
