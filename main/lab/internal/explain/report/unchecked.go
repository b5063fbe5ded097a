package report

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
)

// A bestEffortCheck is a check that must interpret the messages or the stored data of the user's
// code, which is not possible for every implementation. The suite counts how often it evaluated
// the check, and how often it had to skip the check. Some skips are normal, even for correct code.
type bestEffortCheck struct {
	counters contract.BestEffort // names of the two counters
	warning  contract.Message    // printed if the check was always skipped
}

var bestEffortChecks = []bestEffortCheck{
	{
		counters: contract.ShardOwners,
		warning: contract.Say(
			"that a shard has one owner, since no answer showed its group and configuration"),
	},
	{
		counters: contract.ShardLeftovers,
		warning: contract.Say(
			"that old shards are deleted, since the store deletes none or compresses values"),
	},
	{
		counters: contract.GrantedVotes,
		warning: contract.Say(
			"the rules for voters, since each reply that grants a vote sets a second bool"),
	},
	{
		counters: contract.AcceptedEntries,
		warning: contract.Say(
			"that followers store entries, since Success comes with a second bool or a low index"),
	},
	{
		counters: contract.DiskWrites,
		warning: contract.Say(
			"that votes and entries are saved in time, since lab saw no write to the Persister"),
	},
	{
		counters: contract.SavedLogs,
		warning: contract.Say("the rules can't read %s",
			contract.Term("the saved log (a slice of entries, encoded by labgob)")),
	},
	{
		counters: contract.SavedSnapshots,
		warning: contract.Say("the log beside a snapshot: it has no-ops, " +
			"or the service's bytes are not saved as such"),
	},
}

// printSkippedChecks prints a "not checked" warning for each kind of message or stored data that
// the suite could not interpret, and for each best-effort check that was always skipped.
func (v *Verdict) printSkippedChecks(out screen.Screen) {
	counters := v.totals().Counters

	// A suite reports data that it cannot interpret with a counter named "unread: DATA".
	var warnings []string
	for name := range counters {
		if data, ok := strings.CutPrefix(name, contract.Unread); ok {
			warnings = append(warnings, out.Say("the rules can't read %s", contract.Term(data)))
		}
	}

	// While an assignment is unfinished, checks are expected to have nothing to evaluate.
	if !v.stepsRemain {
		for _, check := range bestEffortChecks {
			if counters[check.counters.Skipped] > 0 && counters[check.counters.Checked] == 0 {
				warnings = append(warnings, check.warning.In(out.Words))
			}
		}
	}

	slices.Sort(warnings)
	for _, warning := range slices.Compact(warnings) {
		printFaint(out, out.Say("not checked: %s", warning))
	}
}
