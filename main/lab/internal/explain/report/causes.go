package report

import (
	"slices"
	"strings"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

// describeOtherFailures returns a line for each kind of failure that the report on the first
// failure does not mention. Each group holds the failures that have one cause.
// The first lines, whose number is causes, are about the further groups, and say where to look.
func describeOtherFailures(out screen.Screen, groups []runner.Group) (lines []string, causes int) {
	describe := func(f runner.FailedSeed) string { return headline(out, f.Failure) }
	describeSecond := func(check string) string {
		return out.Say("later in a run, this check fails: %s", out.Words.Of(check))
	}

	reported := groups[0][0]
	isListed := map[string]bool{describe(reported): true}
	if second := reported.Report().Then; second != nil {
		isListed[describeSecond(second.Check)] = true
	}

	for _, group := range groups[1:] {
		f := group[0]
		line := out.Say("%s: %s", f.Tally.Job.Scenario.Name, describe(f))
		if f.Location != "" {
			line = out.Say("%s (%s)", line, f.Location)
		}
		isListed[describe(f)] = true
		lines = append(lines, line)
	}
	causes = len(lines)

	list := func(f runner.FailedSeed, description string) {
		if !isListed[description] {
			isListed[description] = true
			lines = append(lines, out.Say("%s: %s", f.Tally.Job.Scenario.Name, description))
		}
	}
	for _, f := range slices.Concat(groups...) {
		list(f, describe(f))
	}
	for _, group := range groups {
		for _, f := range group.FollowUpFailures(groups) {
			list(f, describeSecond(f.Symptom().SecondCheck))
		}
	}
	return lines, causes
}

// formatOtherFailures formats the field "also" with the first count lines, and the number of the
// remaining ones. It returns "" if there are no lines.
func formatOtherFailures(out screen.Screen, lines []string, count int) string {
	text := strings.Join(lines[:min(count, len(lines))], "\n")
	if len(lines) > count {
		text = out.Say("%s (and %d more)", text, len(lines)-count)
	}
	return out.Field(alsoField, wrapLines(text, textWidth(out)))
}
