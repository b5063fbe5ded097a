package contract

import (
	"maps"
	"slices"
	"strings"

	"6.824/labrpc/labtest/internal/checks"
)

// Added faults are the faults that a user adds to every scenario with -lab.inject. The functions
// in this file summarize runs with such faults. Each takes a map, sums, which maps the name of
// each counter to its total over those runs.

// Keys of [Result.Counters] in a run with added faults.
const (
	// Disturbed is 1 in every run with added faults, so its sum is the number of such runs.
	Disturbed = "runs with added faults"
	// Work counts the clients' operations that were answered while the added faults were active.
	// If the scenario records no operations, Work counts the delivered messages instead.
	Work = "work under the added faults"
	// Idle is 1 if the run's Work counter is 0.
	Idle = "runs without work under the added faults"
	// Unjudged is a prefix of keys. Under added faults, even correct code can fail some checks,
	// such as a time limit. Such a failure stops the scenario early, but does not fail the run.
	// The rest of the key is the name of the failed check.
	Unjudged = "not judged: "
	// Recovered is positive if the system made progress again after the faults ended.
	Recovered = "progress after the added faults"
)

// NothingDone returns a warning if there were added faults, but no run did any [Work] during them.
// Otherwise it returns an empty message.
func NothingDone(sums map[string]int64) Message {
	if sums[Disturbed] == 0 || sums[Work] > 0 {
		return Message{}
	}
	return Say("Nothing was done under the added faults, so safety under them was not tested. " +
		"They are too severe or too brief, or none of them applies to this lab.")
}

// SumsOfAdded returns a line that counts the runs with added faults by outcome. A run completed
// its scenario, stopped early, did no work, ended without a check of progress, or failed. failed
// is the number of failed runs, and skipped is the number of scenarios that do not support added
// faults.
func SumsOfAdded(sums map[string]int64, failed, skipped int) Message {
	var outcomes []Message
	addIf := func(n int64, outcome Message) {
		if n > 0 {
			outcomes = append(outcomes, outcome)
		}
	}
	complete, cutShort := sums[checks.RanOwnSteps], sums[checks.RanOnlyLoad]
	idle, unproven := sums[checks.RanNothing], sums[checks.RanUnproven]
	addIf(complete, Say("%d ran all their own steps", complete))
	addIf(cutShort, Say("%d were cut short and had at most the standard load", cutShort))
	addIf(sums[checks.RanUnstruck], Say("%d met no fault", sums[checks.RanUnstruck]))
	addIf(idle, Say("%d got no answer while the faults lasted", idle))
	addIf(unproven, Say("%d ended without a check of progress", unproven))
	addIf(int64(failed), Say("%d failed", failed))
	parts := []Message{Say("added faults: no runs")}
	if outcomes != nil {
		parts[0] = Say("added faults: of %d runs, %s", sums[Disturbed], Join(", ", outcomes...))
	}
	if skipped > 0 {
		parts = append(parts, Say("scenarios skipped: %d", skipped))
	}
	return Join("; ", parts...)
}

// SetAside returns a message that lists the checks whose failures were not counted, because added
// faults can cause them in correct code. Each such failure stopped a scenario early. It returns an
// empty message if no scenario was stopped.
func SetAside(sums map[string]int64) Message {
	var checkNames []Message
	var stoppedRuns int64
	for _, counter := range slices.Sorted(maps.Keys(sums)) {
		if name, ok := strings.CutPrefix(counter, Unjudged); ok {
			checkNames = append(checkNames, Term(name))
			stoppedRuns += sums[counter]
		}
	}
	if stoppedRuns == 0 {
		return Message{}
	}
	return Say("the script was cut short where added faults can fail correct code: %s",
		Join("; ", checkNames...))
}
