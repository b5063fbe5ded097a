package workspace

import (
	"context"
	"os"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// Students write a lab in parts: the log, persistence, and snapshots. This file detects the parts
// that are not written yet, so that their scenarios are skipped instead of failing.

// unwrittenReasons gives the reason that is shown for the skipped scenarios of each part.
var unwrittenReasons = map[contract.Part]string{
	contract.Log:         "the log is not written yet: Start accepts no command",
	contract.Persistence: "persistence is not written yet: nothing is saved in the Persister",
	contract.Snapshots:   "snapshots are not written yet: none is saved",
}

// skipUnwrittenParts skips the scenarios that require a part that the code does not implement.
//
// candidates lists the parts for which an analysis of the source has found no code. Each is
// confirmed by a trial run, unless it is also in stubs, the parts that are certainly unwritten.
func (b *BuiltSuite) skipUnwrittenParts(ctx context.Context,
	candidates, stubs []contract.Part) error {
	for _, part := range candidates {
		requiresPart := func(scenario testbin.Scenario) bool { return scenario.About.Has(part) }
		if !slices.ContainsFunc(b.Scenarios, requiresPart) {
			continue
		}
		if slices.Contains(stubs, part) {
			b.markUnwritten(part)
			continue
		}

		mayBeWritten, err := b.runTrial(ctx, part)
		if err != nil {
			return err
		}
		if !mayBeWritten {
			b.markUnwritten(part)
		}
	}
	return nil
}

// markUnwritten skips the scenarios that require part, and makes the other scenarios avoid it.
func (b *BuiltSuite) markUnwritten(part contract.Part) {
	b.UnwrittenParts = append(b.UnwrittenParts, part)
	b.Binary.Flags = append(b.Binary.Flags, testbin.DisableFlag(part))

	for i := range b.Scenarios {
		scenario := &b.Scenarios[i]
		// For a skipped scenario, Ability names the missing feature. Keep a skip reason that
		// concerns anything other than this part.
		hasUnrelatedSkip := scenario.Skip != "" && scenario.Ability != string(part)
		if scenario.About.Has(part) && !hasUnrelatedSkip {
			scenario.Skip = unwrittenReasons[part]
			scenario.Cause = contract.Unwritten
			scenario.Ability = ""
		}
	}
}

// runTrial runs one scenario with one seed, and reports whether the code may implement part.
func (b *BuiltSuite) runTrial(ctx context.Context, part contract.Part) (bool, error) {
	scenario, ok := b.trialScenario(part)
	if !ok {
		return false, nil // the code lacks a necessary method or an earlier part
	}

	binary := withShortHangTimeout(b.Binary)
	binary.TraceDir = os.DevNull
	job := runner.Job{Binary: binary, Scenario: scenario, FirstSeed: 1, Seeds: 1}
	tallies, err := runner.Run(ctx, []runner.Job{job}, runner.Options{Workers: 1})
	if err != nil {
		return false, err
	}

	eventCounts := tallies[0].Counters
	if part == contract.Persistence && len(eventCounts) == 0 {
		return true, nil // the run crashed before it reported anything, which proves nothing
	}
	timesPartWasUsed := eventCounts[part.Seen()]
	return timesPartWasUsed > 0, nil
}

// trialScenario returns the first runnable scenario that would show whether part is implemented.
func (b *BuiltSuite) trialScenario(part contract.Part) (testbin.Scenario, bool) {
	for _, scenario := range b.Scenarios {
		if scenario.Skip != "" {
			continue
		}
		// Any scenario exercises persistence, because even an election must save state. An early
		// scenario is also safer than one that restarts servers, which may panic if nothing was
		// saved.
		if part == contract.Persistence || scenario.About.Has(part) {
			return scenario, true
		}
	}
	return testbin.Scenario{}, false
}
