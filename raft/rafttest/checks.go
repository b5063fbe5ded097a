package rafttest

import (
	"regexp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/internal/property"
)

// checks has all checks that this package can report. A check that only one file makes is declared
// in that file.
var checks = sim.NewCheckSet(property.Checks.List...)

var (
	changeEnds = checks.Add(sim.Check{
		Name:  "a change ends",
		Kind:  contract.Liveness,
		Paper: "Ongaro's dissertation, §4.2.1",
	})
	agreementIsReached = checks.Add(sim.Check{
		Name:  "agreement",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §5.3",
		Act:   &sim.Act{Fields: []*regexp.Regexp{property.CommitField}},
	})
	noElectionWithoutNeed = checks.Add(sim.Check{
		Name:  "no election without need",
		Kind:  contract.Cost,
		Paper: "Raft extended, §5.2",
		Act:   &sim.Act{Fields: []*regexp.Regexp{property.TermField, property.TimerField}},
	})
	serversAgreeOnTerm = checks.Add(sim.Check{
		Name:  "servers agree on the term",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §5.1 and Figure 2",
		Act:   &sim.Act{Fields: []*regexp.Regexp{property.TermField}},
	})
	snapshotsAreUnchanged = checks.Add(sim.Check{
		Name:  "snapshots come back as they were taken",
		Kind:  contract.Safety,
		Paper: "Raft extended, §7 and Figure 13",
		Act:   &sim.Act{Channel: true},
	})
)

// CheckNoNeedlessSends fails if a server sends far more messages than its work needs.
var CheckNoNeedlessSends = checks.Add(sim.Check{
	Name:  "nothing is sent without need",
	Kind:  contract.Cost,
	Paper: "Ongaro's dissertation, §10.2",
})
