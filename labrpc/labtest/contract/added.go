package contract

import (
	"maps"
	"slices"
	"strings"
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
	_, stopped := stops(sums)
	return Say("added faults: %d of %d runs passed in full, %d failed; scripts cut short: %d; "+
		"runs without work under the faults: %d; scenarios skipped: %d",
		sums[Recovered], sums[Disturbed], failed, stopped, sums[Idle], skipped)
}

// stops returns the checks at which scenarios have stopped, and in how many runs.
func stops(sums map[string]int64) (checks []Message, runs int64) {
	for _, counter := range slices.Sorted(maps.Keys(sums)) {
		if check, ok := strings.CutPrefix(counter, Unjudged); ok {
			checks, runs = append(checks, Term(check)), runs+sums[counter]
		}
	}
	return checks, runs
}

// SetAside says at which checks scenarios have stopped in runs with these sums of counters, if
// any.
func SetAside(sums map[string]int64) Message {
	checks, stopped := stops(sums)
	if stopped == 0 {
		return Message{}
	}
	return Say("the script was cut short where added faults can fail correct code: %s",
		Join("; ", checks...))
}
