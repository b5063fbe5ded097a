package report

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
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
		warning: contract.Say("that a shard has one owner. lab could not tell from your " +
			"replies which group answered, and in which configuration."),
	},
	{
		counters: contract.ShardLeftovers,
		warning: contract.Say("that old shards are deleted. Your store seems to keep all of " +
			"them, or to compress its values."),
	},
	{
		counters: contract.GrantedVotes,
		warning: contract.Say("that servers vote correctly. Your replies to RequestVote set " +
			"several bool fields, so lab can't tell whether a vote was granted."),
	},
	{
		counters: contract.AcceptedEntries,
		warning: contract.Say("that followers store the entries that they accept. lab could " +
			"not tell from your replies to AppendEntries which entries were accepted."),
	},
	{
		counters: contract.DiskWrites,
		warning: contract.Say(
			"that votes and entries are saved in time. lab saw no write to the Persister."),
	},
	{
		counters: contract.SavedLogs,
		warning:  describeUnread("the saved log (a slice of entries, encoded by labgob)"),
	},
	{
		counters: contract.SavedSnapshots,
		warning: contract.Say("that the saved log fits the saved snapshot. lab can't compare " +
			"them if your log has no-op entries, or if your Raft changes the snapshot's bytes."),
	},
}

// describeUnread returns the warning about data that a suite could not interpret.
func describeUnread(data string) contract.Message {
	return contract.Say("the rules about %s. lab did not find data of that form in your code.",
		contract.Term(data))
}

// skippedChecks returns a warning for each kind of message or stored data that the suite could not
// interpret, and for each best-effort check that was always skipped.
func (v *Verdict) skippedChecks(out screen.Screen) []string {
	counters := v.totals().Counters

	// A suite reports data that it cannot interpret with a counter named "unread: DATA".
	var warnings []string
	for name := range counters {
		if data, ok := strings.CutPrefix(name, contract.Unread); ok {
			warnings = append(warnings, describeUnread(data).In(out.Words))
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
	return slices.Compact(warnings)
}

// printSkippedChecks prints each check that could not be evaluated, with the reason.
func (v *Verdict) printSkippedChecks(out screen.Screen) {
	for _, warning := range v.skippedChecks(out) {
		printFaint(out, wrapParagraph(out, out.Say("not checked: %s", warning)))
	}
}

// printUncheckedCounts says in one line how much a failed run has left untested.
func (v *Verdict) printUncheckedCounts(out screen.Screen) {
	scenarios := v.countScenarios()[outcomeUndecided]
	for _, skip := range v.Skipped {
		isWholeLab := skip.Scenario == "" // The summary line names such a lab.
		if !isWholeLab && !skip.IsOptional {
			scenarios++
		}
	}

	var parts []contract.Message
	if scenarios > 0 {
		parts = append(parts, contract.Say("%s (skipped or unfinished)",
			number.Scenarios(scenarios)))
	}
	if len(v.skippedChecks(out)) > 0 {
		parts = append(parts, contract.Say("some rules (-v says why)"))
	}
	if len(parts) > 0 {
		printFaint(out, out.Say("not checked: %s", contract.Join(", ", parts...)))
	}
}
