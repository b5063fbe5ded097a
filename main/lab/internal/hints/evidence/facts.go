package evidence

import (
	"slices"

	"6.824/labrpc/labtest/contract"
)

// A fact is a named kind of behavior that a trace can show. The suites' hints refer to facts by
// these names. This file declares the facts that only this package finds; package contract
// declares those that the suites record during a run.

// Protocol violations: these facts never occur in correct code.
var (
	factAppendedWithoutLeading         = declareViolation("appended-without-leading")
	factConflictKept                   = declareViolation("conflict-kept")
	factEntriesLostInCrash             = declareViolation("entries-lost-in-a-crash")
	factEntriesMisplacedBehindSnapshot = declareViolation("entries-misplaced-behind-a-snapshot")
	factLastTermMisstated              = declareViolation("last-term-misstated")
	factMismatchAccepted               = declareViolation("mismatch-accepted")
	factNeedsStall                     = declareViolation("needs-a-stall")
	factOldReplyCounted                = declareViolation("old-reply-counted")
	factOlderSnapshotInstalled         = declareViolation("older-snapshot-installed")
	factStoodWithoutOwnVote            = declareViolation("stood-without-its-own-vote")
	factVoteKeptInNewTerm              = declareViolation("vote-kept-in-a-new-term")
)

// Symptoms: these facts suggest a mistake, but can also occur in correct code. In the names,
// "stood" means "started an election".
var (
	factCommittedBeyondRequest = declareSymptom("committed-beyond-the-request")
	factEmptySnapshotSent      = declareSymptom("empty-snapshot-sent")
	factMajorityNotEnough      = declareSymptom("majority-not-enough")
	factMatchBeyondReplies     = declareSymptom("match-beyond-the-replies")
	factNoVoteForGoodLog       = declareSymptom("no-vote-for-a-good-log")
	factRefusedRequestRepeated = declareSymptom("refused-request-repeated")
	factRoleKept               = declareSymptom("role-kept")
	factSnapshotLostInCrash    = declareSymptom("snapshot-lost-in-a-crash")
	factSnapshotNeverApplied   = declareSymptom("snapshot-never-applied")
	factSnapshotNeverSent      = declareSymptom("snapshot-never-sent")
	factStoodBetweenHeartbeats = declareSymptom("stood-between-heartbeats")
	factStoodDespiteHeartbeats = declareSymptom("stood-despite-heartbeats")
	factStoodOnlyOnce          = declareSymptom("stood-only-once")
	factTermLostInCrash        = declareSymptom("term-lost-in-a-crash")
	factTimeoutsAllEqual       = declareSymptom("timeouts-all-equal")
	factVoteClearedInTerm      = declareSymptom("vote-cleared-in-its-term")
)

// facts holds the facts recorded by the suites, followed by those declared in this file.
var facts = contract.Facts()

// Facts returns every fact that can appear in a [Finding] for one of this library's suites.
func Facts() []contract.Fact { return slices.Clone(facts) }

// lookupFact returns the fact with the given name. An undeclared name, which may come from a
// user-written suite, counts as a symptom.
func lookupFact(name string) contract.Fact {
	for _, fact := range facts {
		if fact.Name == name {
			return fact
		}
	}
	return contract.Fact{Name: name}
}

func declareViolation(name string) contract.Fact {
	return declare(contract.Fact{Name: name, BreaksRule: true})
}

func declareSymptom(name string) contract.Fact {
	return declare(contract.Fact{Name: name})
}

// declare adds a fact to the result of [Facts], and returns it.
func declare(fact contract.Fact) contract.Fact {
	facts = append(facts, fact)
	return fact
}
