package roster

import (
	"html"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"6.824/main/lab/internal/grade/handin"
)

// Moodle translates every word of a worksheet, but keeps the order of its columns. Those in
// brackets depend on settings:
//
//	identifier [name, e-mail, …] status [three dates] [group] [marker] grade [maximum or scale]
//	[workflow] can-be-changed [time-submitted [online text]] time-graded [feedback]

// A worksheet says where the columns of Moodle's grading worksheet are, -1 for those not found.
type worksheet struct {
	identifier, name, grade int
	timeGraded              int // the last column that the import needs
}

var (
	// participant matches an identifier: a word such as Teilnehmer/in, and a number.
	participant = regexp.MustCompile(`^(\D*\pL\D*?)\pZ?(\d+)$`)
	// moment matches Moodle's sign for no time, a spreadsheet's count of days, and a time in any
	// calendar and digits.
	moment = regexp.MustCompile(
		`^-$|^[45]\d{4}[.,]\d+$|^\P{Nd}*(\p{Nd}+\P{Nd}+){3,6}\p{Nd}+\P{Nd}*$`)
)

// worksheetOf returns the columns of a table, and reports whether it is a worksheet.
func worksheetOf(rows []row) (w worksheet, ok bool) {
	const leastColumns = 7
	header := rows[0]
	w = worksheet{identifier: max(0, header.column("identifier")), name: -1,
		grade: header.column("grade"), timeGraded: header.column("lastmodifiedgrade")}
	if header.column("identifier") >= 0 && w.grade >= 0 {
		return w, true
	}
	if header.cell(leastColumns-1) == "" || participant.MatchString(header.cell(w.identifier)) {
		return w, false
	}
	// The caller refuses the few rows that are no participants.
	students := participants(rows[1:], w.identifier)
	if 2*len(students) < len(rows[1:]) || students == nil {
		return w, false
	}
	var times []int // the columns of times behind the grade
	w.grade = -1
	for i := 2; i < len(header.cells); i++ {
		switch {
		case mostHave(students, i, moment.MatchString):
			times = append(times, i)
		case mayBeGrade(students, i):
			w.grade, times = i, nil // an earlier pair of numbers was of a user's profile
		}
	}
	if len(times) >= 2 {
		w.timeGraded = times[len(times)-1]
	}
	// Anonymous students have no name, so the second column is their status, which repeats.
	if w.grade != 2 && 2*len(distinct(students, 1)) > len(students) {
		w.name = 1
	}
	return w, (w.grade >= 0 && times != nil) || len(times) >= 2
}

// mostHave reports whether a condition holds for most cells of a column. It need not hold for all,
// since a teacher may have typed into some.
func mostHave(rows []row, column int, holds func(string) bool) bool {
	others := slices.DeleteFunc(slices.Clone(rows),
		func(r row) bool { return holds(r.cell(column)) })
	return 2*len(others) < len(rows)
}

// mayBeGrade reports whether a column has numbers or nothing, and is followed by a maximum, by a
// word such as Yes, and later by a time.
func mayBeGrade(students []row, column int) bool {
	isGrade := func(s string) bool { return s == "" || decimal.MatchString(s) }
	isMaximum := func(s string) bool { return decimal.MatchString(s) && !moment.MatchString(s) }
	isWord := func(s string) bool { return !strings.ContainsFunc(s, unicode.IsDigit) }
	maximumRepeats := 2*len(distinct(students, column+1)) <= len(students)+1
	rest := students[0].cells[min(column, len(students[0].cells)):]
	return mostHave(students, column, isGrade) && mostHave(students, column+1, isMaximum) &&
		maximumRepeats && mostHave(students, column+2, isWord) &&
		slices.ContainsFunc(rest, moment.MatchString)
}

// participants returns the rows whose identifiers have the word that most have.
func participants(rows []row, column int) (most []row) {
	const shortestWord = 3 // letters: the S of S1001 is none
	byWord := map[string][]row{}
	for _, r := range rows {
		m := participant.FindStringSubmatch(r.cell(column))
		if m != nil && utf8.RuneCountInString(m[1]) >= shortestWord {
			byWord[m[1]] = append(byWord[m[1]], r)
			if len(byWord[m[1]]) > len(most) {
				most = byWord[m[1]]
			}
		}
	}
	return most
}

// distinct returns the different cells of a column.
func distinct(rows []row, column int) map[string]bool {
	cells := map[string]bool{}
	for _, r := range rows {
		cells[r.cell(column)] = true
	}
	return cells
}

// unsafeInNames matches what Moodle removes from a file's name, or what is left of an & in HTML.
var unsafeInNames = regexp.MustCompile("amp;|[&<>\"`|':\\\\/\\pC]")

// fileName returns a group's name as an export has it.
func fileName(group string) string {
	group = unsafeInNames.ReplaceAllString(html.UnescapeString(group), "")
	return norm.NFC.String(strings.Join(strings.Fields(strings.ReplaceAll(group, "_", " ")), " "))
}

// members returns the students who have a group's name in a column. Names that differ only in case
// or punctuation, as C++ and C# do, are told apart as far as the export has kept that.
func (r *Roster) members(column int, group string) match {
	for _, form := range []func(string) string{fileName, plain} {
		name := form(group)
		found := r.where(func(s *student) bool { return form(s.cell(column)) == name })
		if name != "" && found != nil {
			return match{students: found, sure: !slices.ContainsFunc(found,
				func(s *student) bool { return s.cell(column) != found[0].cell(column) })}
		}
	}
	return match{}
}

// An assignment is what all uploads to Moodle show together.
type assignment struct {
	// anonymous says that they have one name, such as Participant, whose translation need not be
	// the word in the worksheet.
	anonymous  bool
	individual bool // most are of single students
}

func (r *Roster) assignmentOf(senders map[string]handin.Sender) assignment {
	const least = 3 // two students may have one name
	names := map[string]bool{}
	uploads := 0
	single := 0
	for _, from := range senders {
		if from.System == handin.Moodle && r.system == handin.Moodle {
			names[from.Name] = true
			uploads = uploads + 1
			if r.participant(from, false) != nil {
				single++
			}
		}
	}
	return assignment{len(names) == 1 && uploads >= least, 2*single > uploads}
}

// participant returns the student who has the number and the name of an upload, if there is one.
func (r *Roster) participant(from handin.Sender, anonymous bool) []*student {
	return r.where(func(s *student) bool {
		return s.systemID == from.ID && (anonymous || s.isNamedIn(from.Name) ||
			strings.HasSuffix(plain(from.Name+from.ID), plain(r.identifier(s.row))))
	})
}

// inWorksheet returns whose an upload to Moodle is.
func (r *Roster) inWorksheet(from handin.Sender, a assignment) match {
	columns := r.header.columns(groupHeaders...)
	if columns == nil && !a.individual { // the group is before the grade, or before the marker
		columns = slices.DeleteFunc([]int{r.sheet.grade - 1, r.sheet.grade - 2},
			func(column int) bool { return column < 2 })
	}
	// The number of a group's upload is the group's, and may also be some student's.
	for _, column := range columns {
		if m := r.members(column, from.Name); m.students != nil {
			return m
		}
	}
	found := r.participant(from, a.anonymous)
	return match{students: found, sure: found != nil}
}
