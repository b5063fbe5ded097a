package labtest

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"6.824/labrpc/labtest/contract"
)

// This file lays out the report of a failed run for a user of go test.

// Without -v, the timeline is shortened until the report fits on a small terminal, together with
// the six lines that go test prints about a failed test.
const (
	screenColumns    = 80
	maxReportRows    = 19
	minTimelineLines = 6 // including the note that it was shortened
)

// closingFields lists the fields that end a report, in their order: where the scenario is, how the
// failure came about, and how to repeat it. All other fields say what broke, and come first.
var closingFields = []contract.Label{
	contract.TestField,
	contract.WhenField, contract.UnderField, contract.EventsField, contract.StoryField,
	contract.ShrunkField, contract.DigestField, contract.AgainField, contract.WholeField,
	contract.PageField, contract.TraceField, contract.FaultsField,
}

// verboseFields lists the fields that only go test -v prints.
var verboseFields = []contract.Label{
	contract.WhenField, contract.UnderField, contract.WholeField, contract.TraceField,
	contract.FaultsField,
}

// plainReport formats the report of a failed run.
func (res *result) plainReport() string {
	fields := res.plainFields()
	text := formatPlainReport(res.Report.Title, fields)
	i := slices.IndexFunc(fields, func(f contract.Field) bool {
		return f.Label == contract.StoryField || f.Label == contract.EventsField
	})
	if i < 0 || testing.Verbose() {
		return text
	}

	maxRows := maxReportRows
	if !res.addedFaults.IsZero() {
		const totalsRows = 3 // The totals of -lab.inject end the output.
		maxRows -= totalsRows
	}
	// One note replaces the counts of omitted lines, which would become wrong.
	isGap := func(line contract.Line) bool { return line.Gap }
	events := slices.DeleteFunc(slices.Clone(fields[i].Lines), isGap)
	note := contract.Line{Message: contract.Verbatim("(shortened; -v shows more)"), Gap: true}
	for countRows(text) > maxRows && len(fields[i].Lines) > minTimelineLines {
		fields[i].Lines = append([]contract.Line{note}, events...)
		events = shortenTimeline(events)
		text = formatPlainReport(res.Report.Title, fields)
	}
	return text
}

// plainFields selects and orders the fields of plainReport. A user of go test may lack the lab
// command, so plainFields also renders the trace as a web page.
func (res *result) plainFields() []contract.Field {
	fields := res.Report.Fields(nil)
	if res.Report.Trace != "" && res.Page == "" {
		page := contract.Verbatim(renderPage(res.Report.Trace))
		fields = append(fields, contract.NewField(contract.PageField, page))
	}

	hasPage := slices.ContainsFunc(fields, func(f contract.Field) bool {
		return f.Label == contract.PageField && !strings.HasPrefix(f.Text(nil), noPagePrefix)
	})
	fields = slices.DeleteFunc(fields, func(f contract.Field) bool {
		if f.Label == contract.TraceField && !hasPage {
			return false
		}
		if f.Label == contract.DigestField {
			return res.isSavedCase // A regression test must pass whatever its digest is.
		}
		return !testing.Verbose() && slices.Contains(verboseFields, f.Label)
	})
	slices.SortStableFunc(fields, func(a, b contract.Field) int {
		return slices.Index(closingFields, a.Label) - slices.Index(closingFields, b.Label)
	})
	return fields
}

// shortenTimeline removes the earliest of the least important events. The last event and those
// that are blamed for the failure matter most, then the latest events, and then the faults.
func shortenTimeline(events []contract.Line) []contract.Line {
	const latestEvents = minTimelineLines - 1

	earlier := events[:max(0, len(events)-latestEvents)]
	isOrdinary := func(l contract.Line) bool { return !l.Blamed && !l.Fault && !l.FaultEnd }
	i := slices.IndexFunc(earlier, isOrdinary)
	if i < 0 {
		isUnblamed := func(l contract.Line) bool { return !l.Blamed }
		i = max(0, slices.IndexFunc(events[:len(events)-1], isUnblamed))
	}
	return slices.Delete(events, i, i+1)
}

// formatPlainReport returns the text of a report. It truncates long fields, but never a command.
func formatPlainReport(title contract.Message, fields []contract.Field) string {
	var text strings.Builder
	text.WriteString(title.String() + "\n")
	for _, field := range fields {
		isCommand := field.Label == contract.AgainField || field.Label == contract.WholeField
		if isCommand {
			text.WriteString(field.In(nil))
		} else {
			text.WriteString(truncate(field.In(nil)))
		}
	}
	return text.String()
}

// countRows returns the number of rows that text takes on a terminal with screenColumns columns.
func countRows(text string) int {
	rows := 0
	for line := range strings.Lines(text) {
		lastColumn := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")) - 1
		rows += 1 + lastColumn/screenColumns
	}
	return rows
}
