package older

import (
	"testing"

	"6.824/labrpc/labtest"
	"6.824/main/foreign/internal/known"
	"6.824/raft/rafttest"
)

func suite(preVote bool) *labtest.Suite {
	return rafttest.Suite(rafttest.Implementation[*Raft]{Make: func(p rafttest.Peer) *Raft {
		r, err := Make(p, preVote)
		if err != nil {
			panic(err)
		}
		return r
	}})
}

// TestReadIndex shows that a new leader answers reads before it knows what is committed.
func TestReadIndex(t *testing.T) {
	known.Find(t, suite(false), known.Bug{Report: "etcd-io/etcd issue 7331",
		Scenario: "TestReadAtNewLeader", Check: "reads are linearizable",
		Case: "read-at-new-leader.case"})
}

// TestPreVote shows two ways to elect nobody. Servers that ask for pre-votes ignore each other's
// requests, as if the leader that they have lost still had a lease. And they ignore the pre-votes
// of servers that are behind in terms.
func TestPreVote(t *testing.T) {
	known.Find(t, suite(true),
		known.Bug{Report: "etcd-io/etcd issue 9586", Scenario: "TestReadAtNewLeader",
			Check: "a leader is elected", Case: "pre-vote-lease.case"},
		known.Bug{Report: "etcd-io/etcd issue 8243 or 9586", Scenario: "TestManyElections2A",
			Check: "a leader is elected", Case: "pre-vote-terms.case"})
}
