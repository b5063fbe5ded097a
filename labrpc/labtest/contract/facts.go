package contract

import "slices"

// A Fact is a behavior of the code under test that points to a particular mistake, such as a
// server that votes twice in one term. A suite records the fact's name in the trace and in
// [Failure.Finding], and the lab command picks its hints by that name.
type Fact struct {
	// Name identifies the fact in traces, results and hints, so it must never change.
	Name string
	// BreaksRule is true if the behavior proves the mistake. Otherwise the behavior is only a
	// symptom. It may also appear in correct code, or result from a different mistake.
	BreaksRule bool
}

// The facts that the checks of Raft's rules record.
var (
	FactVotedTwice          = brokenRule("voted-twice")
	FactVoteNotSaved        = brokenRule("vote-not-saved")
	FactVoteForOldTerm      = brokenRule("vote-for-an-old-term")
	FactVoteForWorseLog     = brokenRule("vote-for-a-worse-log")
	FactElectedByOldVotes   = brokenRule("elected-by-old-votes")
	FactElectedByMinority   = brokenRule("elected-by-a-minority")
	FactLedWithoutElection  = brokenRule("led-without-an-election")
	FactOldLeaderObeyed     = brokenRule("old-leader-obeyed")
	FactOldTermCommitted    = brokenRule("old-term-committed")
	FactCutWithoutConflict  = brokenRule("cut-without-conflict")
	FactEntriesNotSaved     = brokenRule("entries-not-saved")
	FactSnapshotSavedApart  = brokenRule("snapshot-saved-apart")
	FactConflictingTailKept = brokenRule("conflicting-tail-kept")
	FactMatchingTailDropped = brokenRule("matching-tail-dropped")

	FactCommittedByMinority = symptom("committed-by-a-minority")
	FactVoteLostInCrash     = symptom("vote-lost-in-a-crash")
)

// The facts that the MapReduce suite records.
var (
	FactFinishedFileEmptied      = symptom("finished-file-emptied")
	FactFileWrittenByTwo         = symptom("file-written-by-two")
	FactUnfinishedFileRead       = symptom("unfinished-file-read")
	FactFileReadBeforeExists     = symptom("file-read-before-it-exists")
	FactFileReadAfterRemoval     = symptom("file-read-after-its-removal")
	FactUsedFileRemoved          = symptom("used-file-removed")
	FactFileReplacedByShorterOne = symptom("file-replaced-by-a-shorter-one")
	FactUnfinishedOutput         = symptom("unfinished-output")
	FactLateReport               = symptom("late-report")
	FactReduceBeforeMapsEnd      = symptom("reduce-before-the-maps-end")
	FactFileNeverMapped          = symptom("file-never-mapped")
	FactKeyNeverReduced          = symptom("key-never-reduced")
	FactValuesLost               = symptom("values-lost")
	FactValuesRepeated           = symptom("values-repeated")
	FactResultInNoFile           = symptom("result-in-no-file")
	FactStandstillAfterFailure   = symptom("standstill-after-a-failure")
	FactWorkerLeftEarly          = symptom("worker-left-early")
)

// FactServedWithoutShard is recorded when a replica group serves a request for a shard that it
// does not own.
var FactServedWithoutShard = symptom("served-without-the-shard")

// facts lists all facts that are declared above.
var facts []Fact

// Facts returns all facts that the library's suites can record.
func Facts() []Fact { return slices.Clone(facts) }

// brokenRule declares a fact that proves a mistake.
func brokenRule(name string) Fact { return declareFact(Fact{Name: name, BreaksRule: true}) }

// symptom declares a fact that only suggests a mistake.
func symptom(name string) Fact { return declareFact(Fact{Name: name}) }

// declareFact adds f to the list of all facts, and returns it.
func declareFact(f Fact) Fact {
	facts = append(facts, f)
	return f
}
