package report

import (
	"cmp"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// printScenarioTable prints a row for each scenario that ran, under a heading for its suite. It
// leaves out the suites in v.Labs, which are summarized per part instead.
func (v *Verdict) printScenarioTable(out screen.Screen) {
	results := table.New(
		table.Column{Header: out.Say("scenario"), MinWidth: 20},
		table.Column{Header: out.Say("verdict")},
		table.Column{Header: out.Say("seeds"), AlignRight: true},
		table.Column{Header: out.Say("failed"), AlignRight: true},
		table.Column{Header: out.Say("virtual"), AlignRight: true, Optional: true},
		table.Column{Header: out.Say("wall"), AlignRight: true, Optional: true},
		table.Column{Header: out.Say("seeds/s"), AlignRight: true, Optional: true},
		table.Column{Header: out.Say("messages"), AlignRight: true, Optional: true},
		table.Column{Header: out.Say("lost"), AlignRight: true, Optional: true},
		table.Column{Header: out.Say("faults"), AlignRight: true, Optional: true},
	)

	unstarted := v.unstartedScenarios()
	lastHeading := ""
	for _, tally := range v.Tallies {
		inPartTable := slices.ContainsFunc(v.Labs, func(lab Lab) bool { return lab.Has(tally) })
		if inPartTable || slices.Contains(unstarted, tally) {
			continue
		}

		heading := tally.Job.Scenario.Suite
		if v.isGuided {
			// A run that follows an assignment repeats a scenario with different features
			// disabled. A heading such as "raft -without snapshots" distinguishes the rows.
			heading += testbin.FormatWithoutFlag(tally.Job.Binary.DisabledFeatures)
		}
		if heading != lastHeading {
			results.AddRow(table.Cell{Text: heading, Style: screen.Bold})
			lastHeading = heading
		}
		results.AddRow(scenarioCells(out, tally)...)
	}

	if lastHeading != "" {
		results.Print(out)
	}
}

// scenarioCells returns the cells of a scenario's row.
func scenarioCells(out screen.Screen, tally *runner.Tally) []any {
	seeds := number.Count(tally.Done)
	if tally.Done < tally.Job.Seeds {
		seeds += "/" + number.Count(tally.Job.Seeds)
	}
	return []any{
		"  " + tally.Job.Scenario.Name,
		ScenarioVerdict(out, tally),
		seeds,
		number.Count(tally.Failed),
		number.Seconds(tally.Virtual),
		number.Seconds(tally.Wall),
		number.Rate(tally.Rate()),
		number.Count(tally.Messages),
		number.Count(tally.Lost),
		number.Count(*cmp.Or(tally.Struck, &tally.Faults)), // Earlier releases have only Faults.
	}
}

// ScenarioVerdict returns the table cell with a scenario's overall result.
func ScenarioVerdict(out screen.Screen, tally *runner.Tally) table.Cell {
	// NothingDone returns a warning if the faults added by -inject prevented all work.
	faultsBlockedAllWork := !contract.NothingDone(tally.Counters).IsZero()
	switch {
	case tally.Failed > 0:
		return table.Cell{Text: out.Say("FAIL"), Style: screen.Bad}
	case tally.VacuityText() != "":
		// All seeds passed, but the situation that the scenario tests occurred too rarely.
		return table.Cell{Text: out.Say("VACUOUS"), Style: screen.Bad}
	case tally.Job.Seeds == 0:
		// The run was split into more shards than the scenario has seeds.
		return table.Cell{Text: out.Say("other share"), Style: screen.Faint}
	case tally.Done == 0:
		return table.Cell{Text: out.Say("not run"), Style: screen.Faint}
	case tally.Aborted:
		return table.Cell{Text: out.Say("cut short"), Style: screen.Faint}
	case conclusiveSeeds(tally) == 0 || faultsBlockedAllWork:
		return table.Cell{Text: out.Say("not tried"), Style: screen.Faint}
	case tally.Done < tally.Job.Seeds:
		return table.Cell{Text: out.Say("ok so far")}
	case isPartlyTested(tally):
		return table.Cell{Text: out.Say("in part")}
	}
	return table.Cell{Text: out.Say("ok"), Style: screen.Good}
}

// isPartlyTested reports whether some seeds skipped steps of the scenario, because a feature is
// not implemented or because the faults added by -inject prevented them.
func isPartlyTested(tally *runner.Tally) bool {
	lacksFeature := len(tally.MissingFeatures()) > 0
	faultsBlockedWork := tally.Counters[contract.Idle] > 0
	faultsEndedScenario := !contract.SetAside(tally.Counters).IsZero()
	return lacksFeature || faultsBlockedWork || faultsEndedScenario
}
