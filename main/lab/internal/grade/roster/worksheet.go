package roster

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file recognizes Moodle's grading worksheet. Moodle translates every word in it, so only the
// order and the content of the columns are reliable. Columns in brackets depend on settings:
//
//	identifier [name, e-mail, …] status [three dates] [group] [marker] grade [maximum or scale]
//	[workflow] grade-can-be-changed [time-submitted [online text]] time-graded [feedback]

const (
	minWorksheetColumns  = 7
	worksheetNameColumn  = 1 // position of the name, if the worksheet has names
	minColumnAfterStatus = 2 // at least the identifier and the status come first
)

// A worksheetLayout holds the indexes of a worksheet's columns, or [noColumn] where unknown.
type worksheetLayout struct {
	identifier int
	name       int
	grade      int
	timeGraded int // last column that Moodle's import needs
}

// participantPattern matches a student's identifier, such as "Participant 17" or
// "Teilnehmer/in17". It captures the label and the number.
var participantPattern = regexp.MustCompile(`^(\D*\pL\D*?)\pZ?(\d+)$`)

// timestampPattern matches the forms that a cell with a date and time can take.
var timestampPattern = regexp.MustCompile(
	`^-$` + // Moodle's placeholder for "never"
		`|^[45]\d{4}[.,]\d+$` + // a spreadsheet's count of days, such as 45678.5
		`|^\P{Nd}*(\p{Nd}+\P{Nd}+){3,6}\p{Nd}+\P{Nd}*$`) // 4 to 7 numbers: "3 May 2025, 14:05"

// moodleIdentifier returns the cell by which Moodle identifies the student in row.
func (r *Roster) moodleIdentifier(row row) string { return row.cell(r.worksheet.identifier) }

// splitIdentifier splits "Participant 17" into "Participant" and "17". It returns empty strings if
// cell is not an identifier.
func splitIdentifier(cell string) (label, number string) {
	groups := participantPattern.FindStringSubmatch(cell)
	if groups == nil {
		return "", ""
	}
	return groups[1], groups[2]
}

// detectWorksheet reports whether table, which begins with its header, is a Moodle worksheet, and
// returns the layout. It relies on English headers if it finds them, and otherwise on the content.
func detectWorksheet(table []row) (worksheetLayout, bool) {
	header, body := table[0], table[1:]
	layout := worksheetLayout{
		identifier: 0,
		name:       noColumn,
		grade:      header.column("grade"),
		timeGraded: header.column("lastmodifiedgrade"),
	}
	if header.hasAny("identifier") {
		layout.identifier = header.column("identifier")
		if layout.grade != noColumn {
			return layout, true
		}
	}

	isTooNarrow := header.cell(minWorksheetColumns-1) == ""
	headerIsStudent := participantPattern.MatchString(header.cell(layout.identifier))
	if isTooNarrow || headerIsStudent {
		return layout, false
	}
	// A few malformed rows do not disqualify the table. They are reported as errors later.
	students := participantRows(body, layout.identifier)
	if len(students) == 0 || 2*len(students) < len(body) {
		return layout, false
	}
	ok := layout.inferColumns(students, len(header.cells))
	return layout, ok
}

// inferColumns finds the columns by the content of the students' rows, and reports whether that
// content looks like a worksheet.
func (l *worksheetLayout) inferColumns(students []row, width int) bool {
	var timeColumns []int // columns of timestamps after the grade
	l.grade = noColumn
	for column := minColumnAfterStatus; column < width; column++ {
		if mostCellsMatch(students, column, timestampPattern.MatchString) {
			timeColumns = append(timeColumns, column)
		} else if looksLikeGradeColumn(students, column) {
			// The last candidate wins. Earlier pairs of numbers are from the user's profile.
			l.grade = column
			timeColumns = nil
		}
	}
	hasBothTimes := len(timeColumns) >= 2 // time submitted and time graded
	if hasBothTimes {
		l.timeGraded = timeColumns[len(timeColumns)-1]
	}

	// With anonymous grading, the status takes the place of the name. Unlike names, statuses
	// repeat.
	isMostlyUnique := 2*countDistinct(students, worksheetNameColumn) > len(students)
	if isMostlyUnique && l.grade != minColumnAfterStatus {
		l.name = worksheetNameColumn
	}
	return hasBothTimes || (l.grade != noColumn && len(timeColumns) > 0)
}

// looksLikeGradeColumn reports whether column holds numbers or blanks, and is followed by the
// columns that Moodle puts after the grade: the maximum grade, which repeats from row to row, then
// a word such as "Yes", and eventually a timestamp.
func looksLikeGradeColumn(students []row, column int) bool {
	isGrade := func(cell string) bool { return cell == "" || decimalPattern.MatchString(cell) }
	isMaximum := func(cell string) bool {
		return decimalPattern.MatchString(cell) && !timestampPattern.MatchString(cell)
	}
	isWord := func(cell string) bool { return !strings.ContainsFunc(cell, unicode.IsDigit) }
	hasExpectedCells := mostCellsMatch(students, column, isGrade) &&
		mostCellsMatch(students, column+1, isMaximum) &&
		mostCellsMatch(students, column+2, isWord)
	maximumRepeats := 2*countDistinct(students, column+1) <= len(students)+1
	if !hasExpectedCells || !maximumRepeats {
		return false
	}

	cells := students[0].cells
	return column < len(cells) && slices.ContainsFunc(cells[column:], timestampPattern.MatchString)
}

// mostCellsMatch reports whether more than half of the cells in column satisfy matches. A majority
// is enough, because a teacher may have edited some cells.
func mostCellsMatch(rows []row, column int, matches func(string) bool) bool {
	count := 0
	for _, row := range rows {
		if matches(row.cell(column)) {
			count++
		}
	}
	return 2*count > len(rows)
}

// participantRows returns the rows whose identifier in column has the most frequent label, such as
// "Participant".
func participantRows(rows []row, column int) []row {
	const minLabelLength = 3 // This excludes ordinary student IDs such as S1001.

	var largest []row
	byLabel := map[string][]row{}
	for _, row := range rows {
		label, _ := splitIdentifier(row.cell(column))
		if utf8.RuneCountInString(label) < minLabelLength {
			continue
		}
		byLabel[label] = append(byLabel[label], row)
		if len(byLabel[label]) > len(largest) {
			largest = byLabel[label]
		}
	}
	return largest
}

// countDistinct returns the number of different values in column.
func countDistinct(rows []row, column int) int {
	values := map[string]bool{}
	for _, row := range rows {
		values[row.cell(column)] = true
	}
	return len(values)
}
