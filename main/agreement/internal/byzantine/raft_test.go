package byzantine_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/internal/byzantine"
	"6.824/raft"
	"6.824/raft/rafttest"
)

// raftWithLiar is a scenario of Raft's suite in which one server also lies. Nothing else is new:
// the invariants are those of Figure 3.
func raftWithLiar() *labtest.Suite {
	all := rafttest.Suite(rafttest.Implementation[*raft.Raft]{
		Make: func(p rafttest.Peer) *raft.Raft {
			return raft.Make(p.Ends, p.Me, p.Persister, p.ApplyCh, p.Simulated)
		},
	}, labtest.Can(labtest.Machines), labtest.Strict())
	i := slices.IndexFunc(all.Scenarios,
		func(sc labtest.Scenario) bool { return sc.Name == "TestReliableChurn2C" })
	sc := all.Scenarios[i]
	churn := sc.Run
	sc.Name, sc.Breaks, sc.Seeds = "TestRaft", true, 10
	sc.Doc, sc.Paper = "Raft is not Byzantine-fault tolerant: one liar breaks it", "§2"
	sc.Run = func(w *sim.World) {
		w.Go("the liar", func(a *sim.Actor) {
			a.Sleep(time.Millisecond)
			r := w.Rand("liar")
			var names []string
			for i := range len(w.Machines()) {
				names = append(names, fmt.Sprintf("raft/%d", i))
			}
			lies := byzantine.Campaign(r, names, names[r.IntN(len(names)):][:1], 10*time.Second)
			a.Inject(slices.DeleteFunc(lies, func(f fault.Fault) bool { return f.Kind != "lie" }))
		})
		churn(w)
	}
	return &labtest.Suite{Name: "byzantine", Tell: all.Tell, Scenarios: []labtest.Scenario{sc}}
}

func TestRaft(t *testing.T) { raftWithLiar().Test(t) }
