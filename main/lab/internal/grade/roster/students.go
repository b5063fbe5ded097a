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

// A student is a person on the roster. The embedded row is the first one that lists the student.
type student struct {
	row
	id, name       string   // ID and name to display; one of them may be ""
	systemID       string   // number that Canvas or Moodle puts into the names of exported files
	searchIDs      []string // all IDs and user names, in the form that [normalizeID] returns
	duplicateLines []int    // line numbers of further rows that list the student
}

// String formats the student as "Jane Doe (1001)".
func (s *student) String() string {
	if s.name == "" || s.id == "" {
		return s.name + s.id
	}
	return fmt.Sprintf("%s (%s)", s.name, s.id)
}

// filterStudents returns the students for whom keep returns true, or nil if there are none.
func (r *Roster) filterStudents(keep func(*student) bool) []*student {
	var kept []*student
	for _, s := range r.students {
		if keep(s) {
			kept = append(kept, s)
		}
	}
	return kept
}

// parseStudents fills r.students from r.rows.
func (r *Roster) parseStudents() error {
	byID := map[string]*student{}
	for _, row := range r.rows {
		s, err := r.parseRow(row)
		if err != nil {
			return err
		}
		if s == nil {
			continue
		}

		id := cmp.Or(s.systemID, normalizeID(s.id))
		if earlier := byID[id]; earlier != nil {
			if earlier.name != s.name {
				return fmt.Errorf("lines %d and %d have the same ID %s", earlier.line, s.line,
					s.id)
			}
			// A student who is enrolled in two sections is listed twice.
			earlier.duplicateLines = append(earlier.duplicateLines, s.line)
			continue
		}
		r.students = append(r.students, s)
		if id != "" {
			byID[id] = s
		}
	}
	if len(r.students) == 0 {
		return errors.New("it lists no students")
	}
	return nil
}

// scientificNotation matches a long ID that a spreadsheet has rounded, such as 2.02101E+11.
var scientificNotation = regexp.MustCompile(`^\d([.,]\d+)?E\+\d+$`)

// parseRow returns the student in row. It returns nil for a valid row without a student, such as
// a repeated header or a total.
func (r *Roster) parseRow(row row) (*student, error) {
	if slices.Equal(row.cells, r.header.cells) {
		return nil, nil
	}
	if r.system == handin.Canvas && r.cellUnder(row, "id") == "" {
		return nil, r.parseCanvasMetadata(row)
	}
	if err := r.checkRow(row); err != nil {
		return nil, err
	}

	s := r.newStudent(row)
	isBlank := s.id == "" && s.name == ""
	isSummary := r.system == "" && s.isSummaryRow()
	if isBlank || isSummary {
		return nil, nil
	}
	if id := cmp.Or(s.systemID, s.id); scientificNotation.MatchString(id) {
		return nil, fmt.Errorf(
			"line %d: a spreadsheet has rounded the ID %s; export the roster again", row.line, id)
	}
	return s, nil
}

// parseCanvasMetadata handles a Canvas row without an ID. It keeps the row "Points Possible", and
// ignores the nameless row that marks manually posted assignments.
func (r *Roster) parseCanvasMetadata(row row) error {
	if isPointsPossibleRow(row) {
		r.pointsPossibleRow = row
		return nil
	}
	if name := r.fullName(row); name != "" {
		return fmt.Errorf("line %d: %s has no ID", row.line, name)
	}
	return nil
}

// checkRow returns an error if row does not fit the format of the roster.
func (r *Roster) checkRow(row row) error {
	id := r.moodleIdentifier(row)
	if r.system == handin.Moodle && !participantPattern.MatchString(id) {
		return fmt.Errorf("line %d: %q is no participant of Moodle", row.line, id)
	}
	width := len(r.header.cells)
	if len(row.cells) > width && !allEmpty(row.cells[width:]) {
		return fmt.Errorf(
			"line %d has more cells than the header; a name with a comma needs quotes", row.line)
	}
	return nil
}

// newStudent extracts the name and the IDs from a row that has passed [Roster.checkRow].
func (r *Roster) newStudent(row row) *student {
	s := &student{row: row, name: r.fullName(row)}
	for _, column := range r.header.columns(idHeaders...) {
		cell := row.cell(column)
		isMoodleIdentifier := r.system == handin.Moodle && cell == r.moodleIdentifier(row)
		if cell == "" || isMoodleIdentifier {
			continue
		}
		if s.id == "" {
			s.id = cell
		}
		withoutDomain, _, _ := strings.Cut(cell, "@")
		s.searchIDs = append(s.searchIDs, normalizeID(withoutDomain))
	}

	switch r.system {
	case handin.Canvas:
		s.systemID = r.cellUnder(row, "id")
	case handin.Moodle:
		r.addMoodleFields(s)
	}
	return s
}

// addMoodleFields fills in the IDs and the name of a student from a Moodle worksheet. The headers
// may be in any language, so it finds the name by its position, and e-mail addresses by their
// form.
func (r *Roster) addMoodleFields(s *student) {
	identifier := r.moodleIdentifier(s.row)
	_, s.systemID = splitIdentifier(identifier)
	if s.id == "" {
		s.id = identifier
	}
	if s.name == "" {
		s.name = s.cell(r.worksheet.name)
	}
	for column := 0; column < r.worksheet.grade; column++ {
		if user, _, isAddress := strings.Cut(s.cell(column), "@"); isAddress {
			s.searchIDs = append(s.searchIDs, normalizeID(user))
		}
	}
}

// fullName returns the student's name in row, which may be spread over two columns.
func (r *Roster) fullName(row row) string {
	lastName := r.cellUnder(row, lastNameHeaders...)
	if !r.header.hasAny(firstNameHeaders...) {
		return cmp.Or(r.cellUnder(row, nameHeaders...), lastName)
	}
	if lastName == "" { // Next to a column of first names, "Name" means the last name.
		lastName = r.cellUnder(row, "name")
	}
	return strings.TrimSpace(r.cellUnder(row, firstNameHeaders...) + " " + lastName)
}

// cellUnder returns the cell of row under the first of headers that the roster has, or "".
func (r *Roster) cellUnder(row row, headers ...string) string {
	return row.cell(r.header.column(headers...))
}

// summaryLabels are the normalized labels of rows that sum up a table. "Sum" and "Mean" are not
// included, because they are also people's names.
var summaryLabels = []string{"total", "totals", "grandtotal", "average", "classaverage", "median",
	"summe", "gesamt", "合计", "总计", "平均", "平均分"}

// isSummaryRow reports whether s is not a person, but a row such as "Total". If the label is in
// the ID column, the name column may hold a number.
func (s *student) isSummaryRow() bool {
	if s.id == "" {
		return slices.Contains(summaryLabels, normalize(s.name))
	}
	hasName := strings.ContainsFunc(s.name, unicode.IsLetter)
	return !hasName && slices.Contains(summaryLabels, normalize(s.id))
}
