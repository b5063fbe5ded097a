package report

import (
	"fmt"
	"strconv"
	"strings"

	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

// A causeRow is one line in the list of the causes of failure.
type causeRow struct {
	ordinal     string // the cause's number, set only in its first row
	description string
	position    string // the suspected source line, as "file:line"; may be ""
}

// printCauses prints a numbered list of the causes of failure, with their source positions aligned
// on the right. Each group holds the failures that have one cause.
func printCauses(out screen.Screen, groups []runner.Group) {
	heading := out.Say("%d causes, in the order in which to fix them:", len(groups))
	if len(groups) == 1 {
		heading = out.Say("1 cause:")
	}
	fmt.Fprintf(out, "\n%s\n", heading)

	rows := causeRows(out, groups)
	widest := 0
	for _, row := range rows {
		widest = max(widest, screen.Columns(row.description))
	}
	for _, row := range rows {
		fmt.Fprintln(out, row.format(widest))
	}
}

// causeRows returns a row for each check that fails in each group. A run can continue after its
// first failed check and fail a second check. These follow-up failures come last in each group.
func causeRows(out screen.Screen, groups []runner.Group) []causeRow {
	var rows []causeRow
	for i, group := range groups {
		for j, failures := range group.SplitByCheck() {
			title := headline(out, failures[0].Failure)
			seeds := number.Seeds(countFailedSeeds(failures))
			row := causeRow{description: out.Say("%s (%s)", title, seeds)}
			if j == 0 {
				row.ordinal = strconv.Itoa(i + 1)
				row.position = group[0].Location
			}
			rows = append(rows, row)
		}

		for _, failure := range group.FollowUpFailures(groups) {
			name := out.Words.Of(failure.Symptom().SecondCheck)
			row := causeRow{description: out.Say("later in a run, this check fails: %s", name)}

			// Then describes the second failure. It can be nil if the run was minimized, because
			// the shorter run may end before that failure.
			if second := failure.Report().Then; second != nil {
				row.position = runner.BlamedLocation(second)
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// format returns the row with its description padded to descriptionWidth columns. It uses less
// padding if the line would otherwise be wider than [Width].
func (r causeRow) format(descriptionWidth int) string {
	prefix := fmt.Sprintf("%3s  ", r.ordinal)
	suffix := "  " + r.position

	available := Width - len(prefix) - screen.Columns(suffix)
	padding := min(descriptionWidth, available) - screen.Columns(r.description)
	line := prefix + r.description + strings.Repeat(" ", max(0, padding)) + suffix
	return strings.TrimRight(line, " ")
}
