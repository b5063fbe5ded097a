package property

import (
	"regexp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// QuorumMakesProgress requires a cluster to serve clients while a majority is up and connected
// (§2).
var QuorumMakesProgress = Checks.Add(sim.Check{
	Name:  "a connected quorum makes progress",
	Kind:  contract.Safety,
	Paper: "Raft extended, §2",
})

// MajorityHasWhatIsCommitted lets a leader commit an entry only once a majority has stored it
// (§5.3).
var MajorityHasWhatIsCommitted = Checks.Add(sim.Check{
	Name:  "a majority has what is committed",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.3",
	Facts: []contract.Fact{contract.FactCommittedByMinority},
	Act:   &sim.Act{Fields: []*regexp.Regexp{CommitField, MatchField}},
})

// CommittedWithoutMajority describes a violation of [MajorityHasWhatIsCommitted]. replicas is an
// upper bound for the servers that the leader may count, such as a [ServerCount].
func CommittedWithoutMajority(leader string, term, index int,
	replicas contract.Message) contract.Message {
	return contract.Say("%s, leader of term %d, has committed index %d, which at most %s have "+
		"stored and confirmed in that term.", leader, term, index, replicas)
}

// CommitByOwnTerm forbids a leader to commit an entry of an earlier term by counting its replicas,
// since a later leader may still overwrite that entry (§5.4.2, Figure 8).
var CommitByOwnTerm = Checks.Add(sim.Check{
	Name:  "leaders commit by their own term's entries",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.4.2 and Figure 8",
	Facts: []contract.Fact{contract.FactOldTermCommitted},
	Act:   &sim.Act{Fields: []*regexp.Regexp{CommitField}},
})

// CommittedEarlierTerm describes a violation of [CommitByOwnTerm].
func CommittedEarlierTerm(leader string, term, index int) contract.Message {
	return contract.Say("%s, leader of term %d, has committed index %d, an entry of an earlier "+
		"term. Such an entry is safe only once the leader commits an entry of its own term.",
		leader, term, index)
}

// LeaderCompleteness requires a committed entry to be in the logs of the leaders of all later
// terms (Figure 3, §5.4).
var LeaderCompleteness = Checks.Add(sim.Check{
	Name:  "Leader Completeness",
	Kind:  contract.Safety,
	Paper: "Raft extended, Figure 3 and §5.4",
	Act:   &sim.Act{Fields: []*regexp.Regexp{RoleField, LogField}},
})

// LeaderLacksEntry describes a violation of [LeaderCompleteness]. entry is the [Entry] that the
// leader of committedInTerm has committed.
func LeaderLacksEntry(leader string, term int, entry contract.Message,
	committedInTerm int) contract.Message {
	return contract.Say("%s, leader of term %d, shows a log without %v, which the leader of term "+
		"%d has committed.", leader, term, entry, committedInTerm)
}

// CommittedEntriesAgree requires all logs to be identical up to their commit indices (§5.4.3).
var CommittedEntriesAgree = Checks.Add(sim.Check{
	Name:  "committed entries are the same everywhere",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.4.3",
})

// FollowersCommitAfterLeader forbids a follower to commit an entry that no leader has committed
// (§5.3).
var FollowersCommitAfterLeader = Checks.Add(sim.Check{
	Name:  "followers commit what a leader has committed",
	Kind:  contract.Safety,
	Paper: "Raft extended, §5.3",
	Act:   &sim.Act{Fields: []*regexp.Regexp{CommitField}},
})

// CommitIndicesNeverGoBack requires commitIndex, lastApplied and the snapshot's index to increase
// monotonically while a server is up (Figure 2, §7).
var CommitIndicesNeverGoBack = Checks.Add(sim.Check{
	Name:  "commit indices never go back",
	Kind:  contract.Safety,
	Paper: "Raft extended, Figure 2 and §7",
})
