package property

import (
	"regexp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// LeaderIsElected requires a majority that can communicate to elect a leader in time (§5.2).
var LeaderIsElected = Checks.Add(sim.Check{
	Name:  "a leader is elected",
	Kind:  contract.Liveness,
	Paper: "Raft extended, §5.2",
	Act:   &sim.Act{Fields: []*regexp.Regexp{RoleField, TermField}},
})

// ElectionSafety allows at most one leader in a term (Figure 3, §5.2).
var ElectionSafety = Checks.Add(sim.Check{
	Name:  "Election Safety",
	Kind:  contract.Safety,
	Paper: "Raft extended, Figure 3 and §5.2",
	Act:   &sim.Act{Fields: []*regexp.Regexp{RoleField, TermField}},
})

// TwoLeaders describes a violation of [ElectionSafety].
func TwoLeaders(leader, otherLeader string, term int) contract.Message {
	return contract.Say("Both %s and %s have led term %d. A leader needs the votes of a "+
		"majority, and each server has one vote per term.", leader, otherLeader, term)
}

// ElectedByMajority requires a leader to have the votes of a majority in its own term (§5.2).
var ElectedByMajority = Checks.Add(sim.Check{
	Name:  "elected by a majority",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.2",
	Facts: []contract.Fact{
		contract.FactElectedByOldVotes,
		contract.FactLedWithoutElection,
		contract.FactElectedByMinority,
	},
	Act: &sim.Act{Fields: []*regexp.Regexp{RoleField, TermField}},
})

// LeadsWithoutMajority describes a violation of [ElectedByMajority]. voters is an upper bound for
// the servers that have voted for the leader, such as a [ServerCount].
func LeadsWithoutMajority(leader string, term int, voters contract.Message) contract.Message {
	return contract.Say("%s acts as the leader of term %d, with the votes of at most %s in that "+
		"term.", leader, term, voters)
}

// OneVotePerTerm forbids a server to change or forget its vote within a term, even across a crash
// (§5.2). Two majorities can then never elect different leaders.
var OneVotePerTerm = Checks.Add(sim.Check{
	Name:  "one vote per term",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.2 and Figure 2",
	Facts: []contract.Fact{contract.FactVotedTwice, contract.FactVoteLostInCrash},
	Act:   &sim.Act{Fields: []*regexp.Regexp{VoteField}},
})

// VotedTwice describes a violation of [OneVotePerTerm] by votes for two candidates. restarted says
// whether the voter has restarted between the votes.
func VotedTwice(voter, first, second string, term int, restarted bool) contract.Message {
	if restarted {
		return contract.Say(
			"%s has voted for both %s and %s in term %d, with a restart in between.",
			voter, first, second, term)
	}
	return contract.Say("%s has voted for both %s and %s in term %d.", voter, first, second, term)
}

// OnlyCompleteLogIsElected is the election restriction: a server votes only for a candidate whose
// log is at least as up to date as the server's own (§5.4.1).
var OnlyCompleteLogIsElected = Checks.Add(sim.Check{
	Name:     "only a complete log is elected",
	Kind:     contract.Safety,
	Paper:    "Raft extended, §5.4.1",
	Facts:    []contract.Fact{contract.FactVoteForWorseLog},
	Scripted: true,
	Act:      &sim.Act{Fields: []*regexp.Regexp{VoteField}},
})
