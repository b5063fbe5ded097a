package report

import (
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// This file reports what a run did not test, so that a passing verdict is not misleading.

// Omissions describes the labs and features that the run left out. It returns nil if the run was
// complete.
func (v *Verdict) Omissions() []contract.Message {
	omissions := slices.Clone(v.Gaps)
	// A guided run follows the steps of an assignment, and disables later features on purpose.
	if missing := describeMissingFeatures(v.Tallies); !missing.IsZero() && !v.isGuided {
		omissions = append(omissions, missing)
	}
	if n := v.countUnchecked(); n > 0 && !allInconclusive(v.totals()) {
		omissions = append(omissions,
			contract.Say("%s could not check this code", number.Scenarios(n)))
	}
	return omissions
}

// countUnchecked returns the number of scenarios that could not check their subject in this code.
func (v *Verdict) countUnchecked() int {
	// An assignment runs some scenarios once for each of its parts.
	unchecked := map[testbin.Scenario]bool{}
	for _, tally := range v.Tallies {
		if tally.CouldNotCheck() {
			unchecked[tally.Job.Scenario] = true
		}
	}
	count := len(unchecked)
	for _, skip := range v.Skipped {
		if testbin.IsObstacle(skip.Reason) {
			count++
		}
	}
	return count
}

// featureNames holds the translatable names of the features that a lab may still lack.
var featureNames = map[contract.Part]contract.Message{
	contract.Log:         contract.Say("log"),
	contract.Persistence: contract.Say("persistence"),
	contract.Snapshots:   contract.Say("snapshots"),
}

// describeMissingFeatures returns a text such as "3 scenarios ran without snapshots". It returns
// the zero Message if no scenario had to skip an unimplemented feature.
func describeMissingFeatures(tallies []*runner.Tally) contract.Message {
	scenarios := 0
	var missing []contract.Part
	for _, tally := range tallies {
		if features := tally.MissingFeatures(); len(features) > 0 {
			scenarios++
			missing = append(missing, features...)
		}
	}
	if scenarios == 0 {
		return contract.Message{}
	}

	var names []contract.Message
	for _, feature := range contract.Parts() {
		if slices.Contains(missing, feature) {
			names = append(names, featureNames[feature])
		}
	}
	list := contract.Join(", ", names...)
	return contract.Say("%s ran without %s", number.Scenarios(scenarios), list)
}

// printSkipped reports the scenarios that were not started, tested nothing, or could not run.
func (v *Verdict) printSkipped(out screen.Screen) {
	if n := len(v.unstartedScenarios()); n > 0 {
		printFaint(out, out.Say("%s did not run", number.Scenarios(n)))
	}

	if seeds := v.totals().VacuousSeeds; seeds > 0 {
		printFaint(out, out.Say("%s could not be tried: too little happened with this "+
			"implementation to test anything", number.Seeds(seeds)))
		for _, line := range SummarizeSkips(v.inconclusiveScenarios()) {
			printFaint(out, wrapParagraph(out, out.Say("not tried %s", line)))
		}
	}

	// Exclude the scenarios without a test function, which printMissingTests reports.
	skipped := slices.DeleteFunc(slices.Clone(v.Skipped), isMissingTest)
	if v.Short && v.IsUserCode {
		required := slices.DeleteFunc(slices.Clone(skipped), isOptional)
		if n := len(skipped) - len(required); n > 0 {
			printFaint(out, out.Say("skipped %s for optional features that your code does not "+
				"have (-v names them)", number.Scenarios(n)))
		}
		skipped = required
	}
	for _, line := range SummarizeSkips(skipped) {
		printFaint(out, out.Say("skipped %s", line))
	}
}

// unstartedScenarios returns the scenarios that had not finished any seed when the run was
// interrupted or stopped.
func (v *Verdict) unstartedScenarios() []*runner.Tally {
	var unstarted []*runner.Tally
	for _, tally := range v.Tallies {
		stopped := v.Interrupted || tally.Aborted
		if stopped && tally.Done == 0 && tally.Job.Seeds > 0 {
			unstarted = append(unstarted, tally)
		}
	}
	return unstarted
}

// inconclusiveScenarios returns the scenarios in which no seed tested anything, with the reason.
func (v *Verdict) inconclusiveScenarios() []testbin.Skip {
	var skips []testbin.Skip
	for _, tally := range v.Tallies {
		if allInconclusive(tally.Sums) {
			skips = append(skips,
				testbin.Skip{Scenario: tally.Job.Scenario.Name, Reason: tally.VacuousReason})
		}
	}
	return skips
}

// SummarizeSkips returns a line for each skipped scenario. If several scenarios have the same
// reason, they share one line, "12 scenarios: REASON". This keeps the list short for unfinished
// code, which skips most scenarios.
func SummarizeSkips(skips []testbin.Skip) []string {
	const minGroupSize = 3

	countByReason := map[string]int{}
	for _, skip := range skips {
		countByReason[skip.Reason]++
	}

	var lines []string
	listed := map[string]bool{}
	for _, skip := range skips {
		count := countByReason[skip.Reason]
		if count < minGroupSize {
			lines = append(lines, skip.String())
		} else if !listed[skip.Reason] {
			lines = append(lines, fmt.Sprintf("%d scenarios: %s", count, skip.Reason))
			listed[skip.Reason] = true
		}
	}
	return lines
}

func isOptional(skip testbin.Skip) bool { return skip.IsOptional }

func isMissingTest(skip testbin.Skip) bool { return skip.Reason == testbin.NoTest }

// MissingTests returns the names of the scenarios that were skipped because no test function runs
// them.
func MissingTests(skips []testbin.Skip) []string {
	var names []string
	for _, skip := range skips {
		if isMissingTest(skip) {
			names = append(names, skip.Scenario)
		}
	}
	return names
}

// DescribeMissingTests says that no test function runs the named scenarios.
func DescribeMissingTests(names []string) contract.Message {
	return contract.Say("not run, since "+testbin.NoTest+": %s", strings.Join(names, " "))
}

// printMissingTests names every scenario that no test function runs, however many there are.
func (v *Verdict) printMissingTests(out screen.Screen) {
	if names := MissingTests(v.Skipped); len(names) > 0 {
		fmt.Fprintln(out, screen.Wrap(DescribeMissingTests(names).In(out.Words), Width, "\n  "))
	}
}

// printVacuous reports the scenarios that count as failed although every seed passed, because the
// situation that they test occurred too rarely.
func (v *Verdict) printVacuous(out screen.Screen) {
	for _, tally := range v.Tallies {
		if reason := tally.VacuityMessage(); !reason.IsZero() {
			fmt.Fprintf(out, "\n%s %s\n%s\n",
				failLabel(out), qualifiedName(tally), reason.In(out.Words))
		}
	}
}
