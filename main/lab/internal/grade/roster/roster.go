// Package roster reads the list of a class's students, finds the author of each submission in it,
// and writes it back with their points.
//
// A roster is a plain table, the export of Canvas's gradebook (lib/gradebook_exporter.rb and
// gradebook_importer.rb of instructure/canvas-lms), or Moodle's grading worksheet
// (mod/assign/gradingtable.php and feedback/offline of moodle/moodle).
package roster

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"6.824/main/lab/internal/grade/handin"
)

// A Roster lists the students of a class.
type Roster struct {
	system   string // [handin.Canvas], [handin.Moodle], or "" for a plain table
	header   row
	possible row       // Canvas's "Points Possible"
	sheet    worksheet // of Moodle
	rows     []row     // below the header
	students []*student
}

type student struct {
	row
	id, name string
	systemID string   // in the names of the system's export
	keys     []string // IDs and user names, as [plain] returns them
	again    []int    // the lines of further rows that list the student
}

// The headers of columns, as [plain] returns them. Of IDs, the first is the one that is shown.
var (
	idHeaders = []string{"sisuserid", "studentid", "studentnumber", "studentno", "idnumber", "sid",
		"学号", "matrikelnummer", "id", "userid", "sisloginid", "loginid", "login", "username",
		"netid", "用户名", "email", "emailaddress", "邮箱", "电子邮件地址"}
	nameHeaders = []string{"name", "fullname", "student", "studentname", "姓名", "学生姓名",
		"全名"}
	firstHeaders = []string{"firstname", "givenname", "vorname", "名"}
	lastHeaders  = []string{"lastname", "surname", "familyname", "nachname", "姓"}
	groupHeaders = []string{"group", "小组"}
)

// columns returns the columns that have one of some headers, in the order of those.
func (r row) columns(headers ...string) (found []int) {
	for _, header := range headers {
		for i, cell := range r.cells {
			if plain(cell) == header {
				found = append(found, i)
			}
		}
	}
	return found
}

// column returns the first of [row.columns], -1 if there is none.
func (r row) column(headers ...string) int { return append(r.columns(headers...), -1)[0] }

// Read reads a roster.
func Read(path string) (*Roster, error) {
	text, err := readText(path)
	if err != nil {
		return nil, err
	}
	var best []row // from the header on
	bestErr := errors.New("no row is a header with a column ID, Student ID, Name or 学号")
	most := 0
	for _, separator := range ",;\t|" {
		rows, err := split(text, separator)
		for i := range min(len(rows), maxTitleRows) {
			if n := headerCells(rows[i:]); n > most {
				best = rows[i:]
				most = n
				bestErr = err
			}
		}
	}
	if bestErr != nil {
		return nil, bestErr
	}
	r := &Roster{header: best[0], rows: best[1:], system: systemOf(best)}
	r.sheet, _ = worksheetOf(best)
	return r, r.addStudents(best[1:])
}

// maxTitleRows is how far down the header may be.
const maxTitleRows = 20

// headerCells returns how many cells of the first row are known as headers.
func headerCells(rows []row) int {
	n := len(rows[0].columns(slices.Concat(idHeaders, nameHeaders, firstHeaders, lastHeaders)...))
	if systemOf(rows) == handin.Moodle {
		n++
	}
	return n
}

// systemOf returns the system that has exported a table. Canvas's headers are always English, but
// Moodle's worksheet may be known only by its form.
func systemOf(rows []row) string {
	has := func(headers ...string) bool { return rows[0].column(headers...) >= 0 }
	_, isWorksheet := worksheetOf(rows)
	switch {
	case has("student", "lastname") && has("id") && has("section") &&
		(has("sisloginid") || slices.ContainsFunc(rows, row.hasPointsPossible)):
		return handin.Canvas
	case isWorksheet:
		return handin.Moodle
	}
	return ""
}

func (r row) hasPointsPossible() bool { return r.column("pointspossible") >= 0 }

// identifier returns the cell by which Moodle knows the student in a row.
func (r *Roster) identifier(row row) string { return row.cell(r.sheet.identifier) }

// rounded matches a long number that a spreadsheet has saved in scientific notation.
var rounded = regexp.MustCompile(`^\d([.,]\d+)?E\+\d+$`)

func (r *Roster) addStudents(rows []row) error {
	byID := map[string]*student{}
	for _, row := range rows {
		if slices.Equal(row.cells, r.header.cells) {
			continue
		}
		if r.system == handin.Canvas && row.cell(r.header.column("id")) == "" {
			if row.hasPointsPossible() {
				r.possible = row
				continue
			} else if name := r.studentIn(row).name; name != "" {
				return fmt.Errorf("line %d: %s has no ID", row.line, name)
			}
			continue // it says which assignments are posted manually
		}
		if id := r.identifier(row); r.system == handin.Moodle && !participant.MatchString(id) {
			return fmt.Errorf("line %d: %q is no participant of Moodle", row.line, id)
		}
		if len(row.cells) > len(r.header.cells) &&
			strings.Join(row.cells[len(r.header.cells):], "") != "" {
			return fmt.Errorf("line %d has more cells than the header; a name with a comma needs "+
				"quotes", row.line)
		}
		s := r.studentIn(row)
		id := cmp.Or(s.systemID, key(s.id))
		switch other := byID[id]; {
		case s.id == "" && s.name == "", r.system == "" && s.isTotal():
		case rounded.MatchString(cmp.Or(s.systemID, s.id)):
			return fmt.Errorf("line %d: a spreadsheet has rounded the ID %s; export the roster "+
				"again", row.line, cmp.Or(s.systemID, s.id))
		case other != nil && other.name != s.name:
			return fmt.Errorf("lines %d and %d have the same ID %s", other.line, row.line, s.id)
		case other != nil: // a student of two sections is listed twice
			other.again = append(other.again, row.line)
		default:
			r.students = append(r.students, s)
			if id != "" {
				byID[id] = s
			}
		}
	}
	if r.students == nil {
		return errors.New("it lists no students")
	}
	return nil
}

func (r *Roster) studentIn(row row) *student {
	h := r.header
	s := &student{row: row, name: row.cell(h.column(nameHeaders...))}
	if first := h.column(firstHeaders...); first >= 0 {
		last := cmp.Or(row.cell(h.column(lastHeaders...)), row.cell(h.column("name")))
		s.name = strings.TrimSpace(row.cell(first) + " " + last)
	} else if s.name == "" {
		s.name = row.cell(h.column(lastHeaders...))
	}
	for _, column := range h.columns(idHeaders...) {
		if cell := row.cell(column); cell != "" &&
			(r.system != handin.Moodle || cell != r.identifier(row)) {
			user, _, _ := strings.Cut(cell, "@")
			s.id, s.keys = cmp.Or(s.id, cell), append(s.keys, key(user))
		}
	}
	switch r.system {
	case handin.Canvas:
		s.systemID = row.cell(h.column("id"))
	case handin.Moodle:
		s.systemID = participant.FindStringSubmatch(r.identifier(row))[2]
		s.id = cmp.Or(s.id, r.identifier(row))
		if s.name == "" {
			s.name = row.cell(r.sheet.name) // under a header in another language
		}
		for _, cell := range row.cells[:max(0, min(r.sheet.grade, len(row.cells)))] {
			if user, _, isAddress := strings.Cut(cell, "@"); isAddress {
				s.keys = append(s.keys, key(user))
			}
		}
	}
	return s
}

// totals are the labels of rows that sum up a table, as [plain] returns them. Sum and Mean are
// left out, since they are also people's names.
var totals = []string{"total", "totals", "grandtotal", "average", "classaverage", "median",
	"summe", "gesamt", "合计", "总计", "平均", "平均分"}

// isTotal reports whether the row has such a label, and no ID or name beside it.
func (s *student) isTotal() bool {
	return slices.Contains(totals, plain(cmp.Or(s.id, s.name))) &&
		(s.id == "" || !strings.ContainsFunc(s.name, unicode.IsLetter))
}

// String returns the name and the ID.
func (s *student) String() string {
	if s.name == "" || s.id == "" {
		return s.name + s.id
	}
	return fmt.Sprintf("%s (%s)", s.name, s.id)
}
