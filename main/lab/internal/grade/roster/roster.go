// Package roster reads the list of a class's students, matches submissions to these students, and
// writes the list back with their points.
//
// A roster is a CSV file in one of three formats:
//
//   - a plain table with a column of names or IDs;
//   - an export of the Canvas gradebook, as defined by lib/gradebook_exporter.rb and
//     gradebook_importer.rb in instructure/canvas-lms;
//   - a Moodle grading worksheet, as defined by mod/assign/gradingtable.php and feedback/offline
//     in moodle/moodle.
package roster

import (
	"errors"
	"slices"

	"6.824/main/internal/charset"
	"6.824/main/lab/internal/grade/handin"
)

// A Roster lists the students of a class.
type Roster struct {
	system   string // [handin.Canvas], [handin.Moodle], or "" for a plain table
	header   row
	rows     []row // all rows below the header
	students []*student

	pointsPossibleRow row             // Canvas only: the row with each assignment's maximum
	worksheet         worksheetLayout // Moodle only: the positions of the columns
}

// The recognized column headers, in the form that [normalize] returns. If a roster has several ID
// columns, the order of idHeaders decides which ID is displayed.
var (
	idHeaders = []string{"sisuserid", "studentid", "studentnumber", "studentno", "idnumber", "sid",
		"学号", "matrikelnummer", "id", "userid", "sisloginid", "loginid", "login", "username",
		"netid", "用户名", "email", "emailaddress", "邮箱", "电子邮件地址"}
	nameHeaders = []string{"name", "fullname", "student", "studentname", "姓名", "学生姓名",
		"全名"}
	firstNameHeaders = []string{"firstname", "givenname", "vorname", "名"}
	lastNameHeaders  = []string{"lastname", "surname", "familyname", "nachname", "姓"}
	groupHeaders     = []string{"group", "小组"}

	identityHeaders = slices.Concat(idHeaders, nameHeaders, firstNameHeaders, lastNameHeaders)
)

// Read reads a roster, which is in the given encoding unless it has a byte order mark. It detects
// the file's separator and format.
func Read(path string, encoding charset.Encoding) (*Roster, error) {
	text, err := readText(path, encoding)
	if err != nil {
		return nil, err
	}
	table, err := findTable(text)
	if err != nil {
		return nil, err
	}
	table, err = withoutMarkdown(table)
	if err != nil {
		return nil, err
	}

	roster := &Roster{header: table[0], rows: table[1:], system: detectSystem(table)}
	roster.worksheet, _ = detectWorksheet(table)
	err = roster.parseStudents()
	return roster, err
}

// headerSearchRows is the number of rows that are searched for the header. Titles may precede it.
const headerSearchRows = 20

// findTable returns the rows of text from the header on. It tries each common separator and each
// candidate for the header row, and chooses the combination with the most recognized headers.
func findTable(text string) ([]row, error) {
	var best []row
	bestScore := 0
	bestErr := errors.New("no row is a header with a column ID, Student ID, Name or 学号")
	for _, separator := range ",;\t|" {
		// A syntax error matters only if this separator turns out to be the right one.
		rows, err := parseRows(text, separator)
		for i := range min(len(rows), headerSearchRows) {
			if score := scoreHeader(rows[i:]); score > bestScore {
				best = rows[i:]
				bestScore = score
				bestErr = err
			}
		}
	}
	return best, bestErr
}

// scoreHeader counts the recognized headers in the first row of table. It adds one for a Moodle
// worksheet, because all its headers may be in a language that is not recognized.
func scoreHeader(table []row) int {
	score := len(table[0].columns(identityHeaders...))
	if detectSystem(table) == handin.Moodle {
		score++
	}
	return score
}

// detectSystem returns the system that exported table, or "" for a plain table.
func detectSystem(table []row) string {
	if isCanvasExport(table) {
		return handin.Canvas
	}
	if _, ok := detectWorksheet(table); ok {
		return handin.Moodle
	}
	return ""
}

// isCanvasExport reports whether table is a Canvas gradebook, whose headers are always English.
func isCanvasExport(table []row) bool {
	header := table[0]
	if !header.hasAny("student", "lastname") || !header.hasAny("id") || !header.hasAny("section") {
		return false
	}
	return header.hasAny("sisloginid") || slices.ContainsFunc(table, isPointsPossibleRow)
}

// isPointsPossibleRow reports whether r is the row in which Canvas gives the maximum points.
func isPointsPossibleRow(r row) bool { return r.hasAny("pointspossible") }
