package contract

import (
	"maps"
	"slices"
	"strings"

	"6.824/labrpc/labtest/internal/checks"
)

// Added faults are the faults that a user adds to every scenario with -lab.inject. The functions
// in this file summarize runs with such faults. Each takes the runs' counters, summed by name.

// Keys of [Result.Counters] in a run with added faults.
const (
	// Disturbed is 1 in every run with added faults, so its sum is the number of such runs.
	Disturbed = "runs with added faults"
	// Work counts the operations that were answered during the faults. If the scenario records no
	// operations, it counts the messages that arrived.
	Work = "work under the added faults"
	// Idle is 1 if the run did no Work.
	Idle = "runs without work under the added faults"
	// Unjudged is a prefix of keys. The rest of the key names the check at which the scenario was
	// stopped, because even correct code can fail that check under added faults.
	Unjudged = "not judged: "
	// Recovered is not 0 if the run has passed the final check of progress after the faults.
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

// SumsOfAdded returns a summary line with the numbers of runs that completed their scenario,
// stopped early, did no work or failed. failed is the number of failed runs, and skipped is the
// number of scenarios that do not support added faults.
func SumsOfAdded(sums map[string]int64, failed, skipped int) Message {
	parts := []Message{Say("added faults: of %d runs, %d ran all their own steps, %d were cut "+
		"short and had at most the standard load, %d did nothing under the faults, and %d "+
		"failed", sums[Disturbed], sums[checks.RanOwnSteps], sums[checks.RanOnlyLoad],
		sums[checks.RanNothing], failed)}
	if n := sums[checks.RanUnproven]; n > 0 {
		parts = append(parts, Say("%d ended without a check of progress", n))
	}
	if skipped > 0 {
		parts = append(parts, Say("scenarios skipped: %d", skipped))
	}
	return Join("; ", parts...)
}

// SetAside returns a note that lists the checks at which scenarios were stopped (see [Unjudged]).
// It returns an empty message if no scenario was stopped.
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
