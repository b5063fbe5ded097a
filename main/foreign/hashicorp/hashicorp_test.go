package hashicorp

import (
	"flag"
	"os"
	"os/exec"
	"testing"

	"6.824/labrpc/labtest"
	"6.824/main/foreign/internal/known"
	"6.824/raft/rafttest"
)

func implementation(change ...func(*Config)) rafttest.Implementation[*Raft] {
	return rafttest.Implementation[*Raft]{Make: func(p rafttest.Peer) *Raft {
		r, err := Make(p, change...)
		if err != nil {
			panic(err)
		}
		return r
	}}
}

// TestRaft leaves out snapshots. With the library's default of 10,240 trailing logs, no run is
// long enough for one to be sent, and with fewer it has the bug below.
func TestRaft(t *testing.T) {
	opts := []labtest.Option{labtest.Can(labtest.Machines, rafttest.PreVotes),
		labtest.Cannot(rafttest.Snapshots)}
	if os.Getenv(oneHistory) == "" {
		opts = append(opts, labtest.MayDiffer())
	}
	s := rafttest.Suite(implementation(), opts...)
	for i := range s.Scenarios {
		switch sc := &s.Scenarios[i]; sc.Name {
		case "TestFigure8Unreliable2C":
			sc.Skip = "a leader steps down when no majority answers within 500 ms, " +
				"and in this scenario most answers take longer"
		case "TestCommandAtDeposedLeader", "TestVotesAfterHeartbeat":
			sc.Skip = "see TestHeartbeats"
		case "TestCrashWhileVoting":
			sc.Skip = "see TestVotes"
		}
	}
	s.Run(t)
}

// oneHistory, in the environment, makes TestRaft repeat seeds and compare their histories.
const oneHistory = "HASHICORP_ONE_HISTORY"

// TestOneHistory shows that a seed has one history with lab's runtime. With Go's it has many.
func TestOneHistory(t *testing.T) {
	if flag.Lookup("lab.list").Value.String() == "true" {
		return
	}
	cmd := exec.Command("go", "tool", "lab", "run", "./*2[ABC]", "-seeds", "1")
	cmd.Env = append(os.Environ(), oneHistory+"=1")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// TestSnapshots shows that a follower with entries that conflict with a snapshot keeps them when
// it installs the snapshot. It then rejects all appends, gets the same snapshot again, and so on.
func TestSnapshots(t *testing.T) {
	compact := func(c *Config) { c.TrailingLogs = 1 }
	known.Find(t, rafttest.Suite(implementation(compact), labtest.MayDiffer()),
		known.Bug{Report: "hashicorp/raft issue 697", Scenario: "TestSnapshotOverConflicts",
			Check: "agreement", Case: "snapshot-over-conflicts.case"})
}

// TestHeartbeats shows that heartbeats race with the main loop. A leader that has just heard of
// its successor by one still takes a command, as an entry of the successor's term. A candidate
// that has heard of another leader still counts its votes, and leads in that leader's term.
func TestHeartbeats(t *testing.T) {
	known.Find(t, rafttest.Suite(implementation(), labtest.MayDiffer()),
		known.Bug{Report: "hashicorp/raft issue 695", Scenario: "TestCommandAtDeposedLeader",
			Check: "only a term's leader creates its entries",
			Case:  "command-after-heartbeat.case"},
		known.Bug{Report: "hashicorp/raft issue 695, a candidate",
			Scenario: "TestVotesAfterHeartbeat", Check: "votes count in their term",
			Case: "votes-after-heartbeat.case"})
}

// TestVotes shows that the term of a vote and the candidate are saved one after the other. After a
// crash in between, the vote counts for the candidate of an earlier term, whatever its log is.
func TestVotes(t *testing.T) {
	known.Find(t, rafttest.Suite(implementation(), labtest.MayDiffer()),
		known.Bug{Report: "hashicorp/raft issue 661", Scenario: "TestCrashWhileVoting",
			Check: "only a complete log is elected", Case: "half-a-vote.case"})
}
