package evidence

import (
	"slices"

	"6.824/labrpc/labtest/contract"
)

// The facts that only this package finds. Those that suites record are in package contract.
var (
	factAppendedWithoutLeading         = brokenRule("appended-without-leading")
	factConflictKept                   = brokenRule("conflict-kept")
	factEntriesLostInCrash             = brokenRule("entries-lost-in-a-crash")
	factEntriesMisplacedBehindSnapshot = brokenRule("entries-misplaced-behind-a-snapshot")
	factLastTermMisstated              = brokenRule("last-term-misstated")
	factMismatchAccepted               = brokenRule("mismatch-accepted")
	factNeedsStall                     = brokenRule("needs-a-stall")
	factOldReplyCounted                = brokenRule("old-reply-counted")
	factOlderSnapshotInstalled         = brokenRule("older-snapshot-installed")
	factStoodWithoutOwnVote            = brokenRule("stood-without-its-own-vote")
	factVoteKeptInNewTerm              = brokenRule("vote-kept-in-a-new-term")

	factCommittedBeyondRequest  = symptom("committed-beyond-the-request")
	factEmptySnapshotSent       = symptom("empty-snapshot-sent")
	factMajorityNotEnough       = symptom("majority-not-enough")
	factMatchBeyondReplies      = symptom("match-beyond-the-replies")
	factNoVoteForGoodLog        = symptom("no-vote-for-a-good-log")
	factRefusedRequestRepeated  = symptom("refused-request-repeated")
	factRestartedBeforeSnapshot = symptom("restarted-before-its-snapshot")
	factRoleKept                = symptom("role-kept")
	factSnapshotLostInCrash     = symptom("snapshot-lost-in-a-crash")
	factSnapshotNeverApplied    = symptom("snapshot-never-applied")
	factSnapshotNeverSent       = symptom("snapshot-never-sent")
	factStoodBetweenHeartbeats  = symptom("stood-between-heartbeats")
	factStoodDespiteHeartbeats  = symptom("stood-despite-heartbeats")
	factStoodOnlyOnce           = symptom("stood-only-once")
	factTermLostInCrash         = symptom("term-lost-in-a-crash")
	factTimeoutsAllEqual        = symptom("timeouts-all-equal")
	factVoteClearedInTerm       = symptom("vote-cleared-in-its-term")
)

// facts has the facts that suites record, and those that this file declares.
var facts = contract.Facts()

// Facts returns all facts that a [Finding] in a run of the library's suites can name.
func Facts() []contract.Fact { return slices.Clone(facts) }

// factNamed returns the fact that a trace names. A fact of a user's own suite is a symptom.
func factNamed(name string) contract.Fact {
	for _, fact := range facts {
		if fact.Name == name {
			return fact
		}
	}
	return contract.Fact{Name: name}
}

func brokenRule(name string) contract.Fact {
	return declare(contract.Fact{Name: name, BreaksRule: true})
}

func symptom(name string) contract.Fact { return declare(contract.Fact{Name: name}) }

func declare(fact contract.Fact) contract.Fact {
	facts = append(facts, fact)
	return fact
}
