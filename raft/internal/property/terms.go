package property

import (
	"regexp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// TermsNeverFall requires currentTerm to increase monotonically (§5.1, Figure 2).
var TermsNeverFall = Checks.Add(sim.Check{
	Name:  "terms never fall",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.1 and Figure 2",
	Act:   &sim.Act{Fields: []*regexp.Regexp{TermField}},
})

// GetStateTermFell describes a violation of [TermsNeverFall] by two results of GetState.
func GetStateTermFell(server string, term, previousTerm int) contract.Message {
	return contract.Say("GetState of %s returned term %d after it had returned %d. The current "+
		"term never falls.", server, term, previousTerm)
}

// OldTermsAreRefused requires a server to reject a request whose term is below its own (§5.1, and
// step 1 of both RPCs in Figure 2).
var OldTermsAreRefused = Checks.Add(sim.Check{
	Name:  "requests of earlier terms are refused",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.1 and Figure 2",
	Facts: []contract.Fact{contract.FactOldLeaderObeyed, contract.FactVoteForOldTerm},
	Act:   &sim.Act{Fields: []*regexp.Regexp{TermField}},
})
