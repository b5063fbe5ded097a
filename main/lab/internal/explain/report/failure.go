package report

import (
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

// Full formats a failure's complete report, without its [Notes].
func Full(out screen.Screen, f *runner.Failure) string {
	return f.Report().Title.In(out.Words) + "\n" + formatFields(out, reportFields(out, f))
}

// Notes formats the warnings and hints that follow a failure's report.
func Notes(out screen.Screen, f *runner.Failure) string {
	return formatFields(out, noteFields(out, f))
}

// Warnings formats the [Notes] of a failure without the hints.
func Warnings(out screen.Screen, f *runner.Failure) string {
	return formatFields(out, warningFields(out, f))
}

// WithoutCommands formats a scenario's first failure in about maxRows rows, in English, and leaves
// out the commands that reproduce it. A scenario can also fail as vacuous, if the situation that
// it tests occurred too rarely. The result then explains that instead.
func WithoutCommands(tally *runner.Tally, maxRows int) string {
	out := screen.Plain(nil)
	if tally.FirstFailure == nil {
		return fmt.Sprintf("\n%s %s\n%s\n", failLabel(out), qualifiedName(tally),
			tally.VacuityText())
	}

	report := *tally.FirstFailure.Report()
	report.More = slices.DeleteFunc(slices.Clone(report.More), isReproCommand)
	failure := *tally.FirstFailure
	failure.StoredReport = &report
	failure.Command = ""

	brief, _ := Brief(out, &failure, maxRows)
	title := failureTitle(out, runner.FailedSeed{Tally: tally, Failure: &failure})
	return "\n" + title + "\n" + brief
}

// ForGrade returns a failure's report and notes, translated, for storing in a grade. The report is
// shortened to about maxRows rows, unless the failing run was minimized.
func ForGrade(out screen.Screen, f *runner.Failure, maxRows int) *contract.Report {
	fields := reportFields(out, f)
	if f.Shrunk == nil && CountRows(out, Full(out, f)) > maxRows {
		fields = briefFields(out, f, maxRows)
	}
	fields = append(fields, noteFields(out, f)...)

	report := &contract.Report{Title: contract.Verbatim(f.Report().Title.In(out.Words))}
	for _, field := range fields {
		report.Add(field.Label, contract.Verbatim(field.Text(out.Words)))
	}
	return report
}

// printFullReports prints one complete report for each combination of a cause and a failed check.
func (v *Verdict) printFullReports(out screen.Screen) {
	groups := v.failureGroups()
	for _, group := range groups {
		subgroups := group.SplitByCheck()

		// A run can continue after its first failed check and fail a second check. The second
		// failure may have a different cause, so report such a run as well.
		for _, failure := range group.FollowUpFailures(groups) {
			isReported := slices.ContainsFunc(subgroups, func(g runner.Group) bool {
				return g[0] == failure
			})
			if !isReported {
				subgroups = append(subgroups, runner.Group{failure})
			}
		}

		for _, subgroup := range subgroups {
			first := subgroup[0]
			fmt.Fprintf(out, "\n%s\n%s%s%s", failureTitle(out, first), Full(out, first.Failure),
				Notes(out, first.Failure), formatSimilarFailures(out, subgroup))
		}
	}
}

// formatSimilarFailures formats the field "also", which lists the failures in group after the
// first one. It returns "" if there are none.
func formatSimilarFailures(out screen.Screen, group runner.Group) string {
	others := group[1:]
	if len(others) == 0 {
		return ""
	}

	var names []string
	for _, f := range others {
		names = append(names, fmt.Sprintf("%s(%d)", f.Tally.Job.Scenario.Name, f.Seed))
	}
	slices.Sort(names)

	similarity := contract.Say("with the same check and place in the code")
	lacksPosition := func(f runner.FailedSeed) bool { return f.Symptom().Location == "" }
	if slices.ContainsFunc(group, lacksPosition) {
		similarity = contract.Say("with the same check, but perhaps another cause")
	}

	seeds := number.Seeds(countFailedSeeds(others))
	text := contract.Say("%s %s: %s", seeds, similarity, strings.Join(names, " "))
	return wrappedField(out, alsoField, text).In(out.Words)
}

// countFailedSeeds returns the number of failed seeds in group. Each stored failure represents its
// own seed, plus Duplicates other seeds with the same symptom.
func countFailedSeeds(group runner.Group) int {
	seeds := 0
	for _, f := range group {
		seeds += 1 + f.Duplicates
	}
	return seeds
}
