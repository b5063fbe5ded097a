// Package property declares the rules of Raft that the suites check, each once. Package invariant
// checks them on a Raft that reports its state, and package rules on any other Raft.
package property

import (
	"fmt"
	"regexp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// Checks has all checks of this package.
var Checks = sim.NewCheckSet()

// The checks, which their names describe.
var (
	LeaderIsElected = Checks.Add(sim.Check{
		Name:  "a leader is elected",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §5.2",
		Act:   &sim.Act{Fields: []*regexp.Regexp{RoleField, TermField}},
	})
	QuorumMakesProgress = Checks.Add(sim.Check{
		Name:  "a connected quorum makes progress",
		Kind:  contract.Safety,
		Paper: "Raft extended, §2",
	})
	LeaderSendsOwnLog = Checks.Add(sim.Check{
		Name:  "a leader sends its own log",
		Kind:  contract.Safety,
		Paper: "Raft extended, Figure 3 and §5.3",
		Act:   &sim.Act{Fields: []*regexp.Regexp{LogField, TermField}},
	})
	LeaderCompleteness = Checks.Add(sim.Check{
		Name:  "Leader Completeness",
		Kind:  contract.Safety,
		Paper: "Raft extended, Figure 3 and §5.4",
		Act:   &sim.Act{Fields: []*regexp.Regexp{RoleField, LogField}},
	})
	MajorityHasWhatIsCommitted = Checks.Add(sim.Check{
		Name:  "a majority has what is committed",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.3",
		Facts: []contract.Fact{contract.FactCommittedByMinority},
		Act:   &sim.Act{Fields: []*regexp.Regexp{CommitField, MatchField}},
	})
	CommitByOwnTerm = Checks.Add(sim.Check{
		Name:  "leaders commit by their own term's entries",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.4.2 and Figure 8",
		Facts: []contract.Fact{contract.FactOldTermCommitted},
		Act:   &sim.Act{Fields: []*regexp.Regexp{CommitField}},
	})
	StoredBeforeAcknowledged = Checks.Add(sim.Check{
		Name:  "an entry is stored before it is acknowledged",
		Kind:  contract.Safety,
		Paper: "Raft extended, Figure 2 and §5.3",
		Facts: []contract.Fact{contract.FactEntriesNotSaved},
		Act:   &sim.Act{Fields: []*regexp.Regexp{LogField, SaveCall}},
	})
	AcknowledgedStaysStored = Checks.Add(sim.Check{
		Name:  "an acknowledged entry stays stored",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.3, §7 and Figures 2 and 13",
		Facts: []contract.Fact{
			contract.FactCutWithoutConflict,
			contract.FactOldLeaderObeyed,
			contract.FactSnapshotSavedApart,
			contract.FactMatchingTailDropped,
		},
		Act: &sim.Act{Fields: []*regexp.Regexp{LogField, SaveCall}},
	})
	SnapshotReplacesConflicts = Checks.Add(sim.Check{
		Name:  "a snapshot replaces what conflicts with it",
		Kind:  contract.Safety,
		Paper: "Raft extended, §7 and Figure 13, 7",
		Facts: []contract.Fact{contract.FactConflictingTailKept},
		Act:   &sim.Act{Fields: []*regexp.Regexp{LogField, SaveCall}},
	})
	OneVotePerTerm = Checks.Add(sim.Check{
		Name:  "one vote per term",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.2 and Figure 2",
		Facts: []contract.Fact{contract.FactVotedTwice, contract.FactVoteLostInCrash},
		Act:   &sim.Act{Fields: []*regexp.Regexp{VoteField}},
	})
	VoteIsSaved = Checks.Add(sim.Check{
		Name:  "a vote is on disk before it is granted",
		Kind:  contract.Safety,
		Paper: "Raft extended, Figure 2",
		Facts: []contract.Fact{contract.FactVoteNotSaved},
		Act:   &sim.Act{Fields: []*regexp.Regexp{VoteField, SaveCall}},
	})
	OldTermsAreRefused = Checks.Add(sim.Check{
		Name:  "requests of earlier terms are refused",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.1 and Figure 2",
		Facts: []contract.Fact{contract.FactOldLeaderObeyed, contract.FactVoteForOldTerm},
		Act:   &sim.Act{Fields: []*regexp.Regexp{TermField}},
	})
	OnlyCompleteLogIsElected = Checks.Add(sim.Check{
		Name:     "only a complete log is elected",
		Kind:     contract.Safety,
		Paper:    "Raft extended, §5.4.1",
		Facts:    []contract.Fact{contract.FactVoteForWorseLog},
		Scripted: true,
		Act:      &sim.Act{Fields: []*regexp.Regexp{VoteField}},
	})
	OnlyLeaderAppends = Checks.Add(sim.Check{
		Name:  "only the leader sends AppendEntries",
		Kind:  contract.Safety,
		Paper: "Raft extended, Figure 2 and §5.2",
		Act:   &sim.Act{Fields: []*regexp.Regexp{RoleField, TermField}},
	})
	OnlyLeaderInstalls = Checks.Add(sim.Check{
		Name:  "only the leader sends InstallSnapshot",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §7 and Figure 13",
		Facts: []contract.Fact{contract.FactLedWithoutElection},
		Act:   &sim.Act{Fields: []*regexp.Regexp{RoleField, TermField}},
	})
	ElectedByMajority = Checks.Add(sim.Check{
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
	StateMachineSafety = Checks.Add(sim.Check{
		Name:  "State Machine Safety",
		Kind:  contract.Safety,
		Paper: "Raft extended, Figure 3 and §5.4.3",
		Act:   &sim.Act{Channel: true, Fields: []*regexp.Regexp{LogField, CommitField}},
	})
	AcknowledgedEntriesSurvive = Checks.Add(sim.Check{
		Name:  "acknowledged entries survive",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.3 and §8",
	})
	TermsNeverFall = Checks.Add(sim.Check{
		Name:  "terms never fall",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.1 and Figure 2",
		Act:   &sim.Act{Fields: []*regexp.Regexp{TermField}},
	})
	OnlyLeaderCreatesEntries = Checks.Add(sim.Check{
		Name:  "only a term's leader creates its entries",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.3",
	})
	ElectionSafety = Checks.Add(sim.Check{
		Name:  "Election Safety",
		Kind:  contract.Safety,
		Paper: "Raft extended, Figure 3 and §5.2",
		Act:   &sim.Act{Fields: []*regexp.Regexp{RoleField, TermField}},
	})
	OnlyCommittedIsApplied = Checks.Add(sim.Check{
		Name:  "only what is committed is applied",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.3",
	})
	EntriesAreAppliedInOrder = Checks.Add(sim.Check{
		Name:  "entries are applied in order",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.3 and Figure 2",
		Act:   &sim.Act{Channel: true, Fields: []*regexp.Regexp{AppliedField}},
	})
	SnapshotMovesForward = Checks.Add(sim.Check{
		Name:  "a snapshot does not take the service back",
		Kind:  contract.Safety,
		Paper: "Raft extended, §7",
		Act:   &sim.Act{Channel: true, Fields: []*regexp.Regexp{AppliedField}},
	})
	SnapshotMatchesApplied = Checks.Add(sim.Check{
		Name:  "a snapshot stands for what was applied",
		Kind:  contract.Safety,
		Paper: "Raft extended, §7",
	})
	CommittedEntriesAgree = Checks.Add(sim.Check{
		Name:  "committed entries are the same everywhere",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.4.3",
	})
	FollowersCommitAfterLeader = Checks.Add(sim.Check{
		Name:  "followers commit what a leader has committed",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.3",
		Act:   &sim.Act{Fields: []*regexp.Regexp{CommitField}},
	})
	ReportsFitTogether = Checks.Add(sim.Check{
		Name: "reports fit together",
		Kind: contract.Safety,
	})
	WhatIsOnDiskSurvives = Checks.Add(sim.Check{
		Name:  "what is on disk survives",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.1 and Figure 2",
	})
	CommitIndicesNeverGoBack = Checks.Add(sim.Check{
		Name:  "commit indices never go back",
		Kind:  contract.Safety,
		Paper: "Raft extended, Figure 2 and §7",
	})
	LeaderAppendOnly = Checks.Add(sim.Check{
		Name:  "Leader Append-Only",
		Kind:  contract.Safety,
		Paper: "Raft extended, Figure 3 and §5.3",
	})
	LogMatching = Checks.Add(sim.Check{
		Name:  "Log Matching",
		Kind:  contract.Safety,
		Paper: "Raft extended, Figure 3 and §5.3",
	})
	SnapshotIsCommitted = Checks.Add(sim.Check{
		Name:  "a snapshot is of committed entries",
		Kind:  contract.Safety,
		Paper: "Raft extended, §7",
	})
	IndicesAreOrdered = Checks.Add(sim.Check{
		Name:  "snapshot ≤ committed ≤ in the log",
		Kind:  contract.Safety,
		Paper: "Raft extended, Figure 2 and §7",
	})
	OneChangeOfMembersAtTime = Checks.Add(sim.Check{
		Name:  "one change of the members at a time",
		Kind:  contract.Safety,
		Paper: "Raft extended, §6",
	})
	MajoritiesOverlap = Checks.Add(sim.Check{
		Name:  "majorities overlap",
		Kind:  contract.Safety,
		Paper: "Raft extended, §6 and Figure 10",
	})
	LogSaysWhoMembersAre = Checks.Add(sim.Check{
		Name:  "the log says who the members are",
		Kind:  contract.Safety,
		Paper: "Raft extended, §6",
	})
	OnlyVotersStandForElection = Checks.Add(sim.Check{
		Name:  "only voters stand for election",
		Kind:  contract.Safety,
		Paper: "Ongaro's dissertation, §4.2.1",
	})
)

// ByName adapts fail to the public callback of package invariant, which passes a check of this
// package by its name and paper.
func ByName(
	fail func(check sim.Check, format string, args ...any),
) func(name, paper, format string, args ...any) {
	return func(name, paper, format string, args ...any) {
		check, ok := Checks.Lookup(name)
		if !ok {
			panic(fmt.Sprintf("property: the check %q is not declared", name))
		}
		fail(check.Citing(paper), format, args...)
	}
}
