package contract

import (
	"maps"
	"slices"
	"strings"

	"6.824/labrpc/labtest/internal/checks"
)

// The counters of a run with the faults of -lab.inject.
const (
	Disturbed = "runs with added faults"
	// Work counts the operations that were answered under the faults or, in a run without a
	// history of operations, the messages that arrived.
	Work = "work under the added faults"
	Idle = "runs without work under the added faults"
	// Unjudged is followed by the check at which the scenario has stopped.
	Unjudged = "not judged: "
	// Recovered says that the run has passed its last check, and so has a whole verdict.
	Recovered = "progress after the added faults"
)

// NothingDone returns a sentence if runs with these sums of counters had added faults that allowed
// no work at all.
func NothingDone(sums map[string]int64) Message {
	if sums[Disturbed] == 0 || sums[Work] > 0 {
		return Message{}
	}
	return Say("Nothing was done under the added faults, so safety under them was not tested. " +
		"They are too severe or too brief, or none of them applies to this lab.")
}

// SumsOfAdded returns a line about the runs with added faults that have these sums of counters.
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

// stops returns the checks at which scenarios have stopped, and in how many runs.
func stops(sums map[string]int64) (names []Message, runs int64) {
	for _, counter := range slices.Sorted(maps.Keys(sums)) {
		if check, ok := strings.CutPrefix(counter, Unjudged); ok {
			names = append(names, Term(check))
			runs = runs + sums[counter]
		}
	}
	return names, runs
}

// SetAside says at which checks scenarios have stopped in runs with these sums of counters, if
// any.
func SetAside(sums map[string]int64) Message {
	names, stopped := stops(sums)
	if stopped == 0 {
		return Message{}
	}
	return Say("the script was cut short where added faults can fail correct code: %s",
		Join("; ", names...))
}
