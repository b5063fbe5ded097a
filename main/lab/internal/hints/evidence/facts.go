package evidence

import (
	"slices"

	"6.824/labrpc/labtest/contract"
)

// A fact is a named kind of behavior that a trace can show. The suites' hints refer to facts by
// these names. This file declares the facts that only this package finds; package contract declares
// those that the suites record during a run.

// Broken rules: correct code never shows these facts.
var (
	factAppendedWithoutLeading         = declareBrokenRule("appended-without-leading")
	factConflictKept                   = declareBrokenRule("conflict-kept")
	factEntriesLostInCrash             = declareBrokenRule("entries-lost-in-a-crash")
	factEntriesMisplacedBehindSnapshot = declareBrokenRule("entries-misplaced-behind-a-snapshot")
	factLastTermMisstated              = declareBrokenRule("last-term-misstated")
	factMismatchAccepted               = declareBrokenRule("mismatch-accepted")
	factNeedsStall                     = declareBrokenRule("needs-a-stall")
	factOldReplyCounted                = declareBrokenRule("old-reply-counted")
	factOlderSnapshotInstalled         = declareBrokenRule("older-snapshot-installed")
	factStoodWithoutOwnVote            = declareBrokenRule("stood-without-its-own-vote")
	factVoteKeptInNewTerm              = declareBrokenRule("vote-kept-in-a-new-term")
)

// Symptoms: these facts suggest a mistake, but correct code may show them, too. A server "stood" if
// it stood for election.
var (
	factCommittedBeyondRequest  = declareSymptom("committed-beyond-the-request")
	factEmptySnapshotSent       = declareSymptom("empty-snapshot-sent")
	factMajorityNotEnough       = declareSymptom("majority-not-enough")
	factMatchBeyondReplies      = declareSymptom("match-beyond-the-replies")
	factNoVoteForGoodLog        = declareSymptom("no-vote-for-a-good-log")
	factRefusedRequestRepeated  = declareSymptom("refused-request-repeated")
	factRestartedBeforeSnapshot = declareSymptom("restarted-before-its-snapshot")
	factRoleKept                = declareSymptom("role-kept")
	factSnapshotLostInCrash     = declareSymptom("snapshot-lost-in-a-crash")
	factSnapshotNeverApplied    = declareSymptom("snapshot-never-applied")
	factSnapshotNeverSent       = declareSymptom("snapshot-never-sent")
	factStoodBetweenHeartbeats  = declareSymptom("stood-between-heartbeats")
	factStoodDespiteHeartbeats  = declareSymptom("stood-despite-heartbeats")
	factStoodOnlyOnce           = declareSymptom("stood-only-once")
	factTermLostInCrash         = declareSymptom("term-lost-in-a-crash")
	factTimeoutsAllEqual        = declareSymptom("timeouts-all-equal")
	factVoteClearedInTerm       = declareSymptom("vote-cleared-in-its-term")
)

// facts has the facts that suites record, and those that this file declares.
var facts = contract.Facts()

// Facts returns all facts that a [Finding] in a run of the library's suites can name.
func Facts() []contract.Fact { return slices.Clone(facts) }

// lookupFact returns the fact with the given name. An undeclared name, which may come from a suite
// that a user has written, counts as a symptom.
func lookupFact(name string) contract.Fact {
	for _, fact := range facts {
		if fact.Name == name {
			return fact
		}
	}
	return contract.Fact{Name: name}
}

func declareBrokenRule(name string) contract.Fact {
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
