package roster

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/export"
	"6.824/main/lab/internal/grade/handin"
)

// assignmentID matches what Canvas appends to the title of an assignment.
var assignmentID = regexp.MustCompile(` \(\d+\)$`)

// Column returns the index of the column that is to get the points, -1 for a new one. The title ""
// means Moodle's grade, and otherwise a new column.
func (r *Roster) Column(title string) (int, error) {
	if title == "" && r.system != handin.Moodle {
		return -1, nil
	}
	if r.system == handin.Moodle && r.sheet.grade < 0 {
		return 0, errors.New("it is Moodle's worksheet, but no column of grades is followed by " +
			"their maximum; the assignment must be graded by points")
	}
	if title == "" {
		return r.sheet.grade, r.checkColumn(r.sheet.grade)
	}
	var found []int
	var choices []string
	var refusal error
	for i, cell := range r.header.cells {
		err := r.checkColumn(i)
		if err == nil {
			choices = append(choices, cell)
		}
		switch {
		case !strings.EqualFold(cell, title) &&
			!strings.EqualFold(assignmentID.ReplaceAllString(cell, ""), title):
		case err == nil:
			found = append(found, i)
		default:
			refusal = err
		}
	}
	switch {
	case len(found) == 1:
		return found[0], nil
	case found != nil || (refusal == nil && r.system != ""):
		refusal = fmt.Errorf("%d columns of the roster are called %q", len(found), title)
	case refusal == nil:
		return -1, nil
	}
	if choices == nil {
		return 0, fmt.Errorf("%w; the roster has no column for points", refusal)
	}
	return 0, fmt.Errorf("%w; -column names one of %q", refusal, choices)
}

// checkColumn returns an error unless a column is for points.
func (r *Roster) checkColumn(column int) error {
	title := r.header.cell(column)
	identities := r.header.columns(slices.Concat(idHeaders, nameHeaders, firstHeaders, lastHeaders,
		groupHeaders, []string{"section", "identifier"})...)
	if slices.Contains(identities, column) {
		return fmt.Errorf("the column %q takes no points: it says who a student is", title)
	}
	possible, err := r.pointsPossible(column)
	forPoints := true
	switch r.system {
	case handin.Canvas: // not Notes, Integration ID or a total
		forPoints = possible > 0 || assignmentID.MatchString(title)
	case handin.Moodle:
		forPoints = column == r.sheet.grade
	}
	if err == nil && !forPoints {
		err = fmt.Errorf("the column %q takes no points: it has no assignment's grades", title)
	}
	return err
}

// An Upload is a roster with points, in the form that its system imports.
type Upload struct {
	rows    [][]string
	bom     bool
	Summary string // for the teacher
}

// Upload puts the points of a gradebook into the [Roster.Column] with a title.
func (r *Roster) Upload(b grade.Gradebook, title string) (*Upload, error) {
	column, err := r.Column(title)
	if err != nil {
		return nil, err
	}
	sheets := slices.DeleteFunc(b.Sheets(), func(s grade.Sheet) bool { return s.Lab == "" })
	switch {
	case len(sheets) != 1:
		return nil, fmt.Errorf("it needs the grades of one lab, not of %d", len(sheets))
	case sheets[0].MixedYears() != "":
		return nil, errors.New("the submissions had the tests of different years; pass -year")
	}
	of := sheets[0].Of()
	possible, err := r.pointsPossible(column)
	if err != nil {
		return nil, err
	}
	scale, scaled := 1.0, ""
	if possible > 0 && of > 0 && possible != of {
		scale = possible / of
		scaled = fmt.Sprintf(", scaled from %s to %s points", grade.Number(of),
			grade.Number(possible))
	}
	points := map[*student]string{}
	matches := r.match(b)
	for _, report := range sheets[0].Graded() {
		for _, s := range matches[report.Submission].students {
			// In Canvas, EX is a student who is excused.
			if matches[report.Submission].sure && !strings.EqualFold(s.cell(column), "EX") {
				points[s] = grade.Number(scale * min(report.Points, of))
			}
		}
	}
	u := &Upload{Summary: fmt.Sprintf("the grades of %d of %d students%s", len(points),
		len(r.students), scaled)}
	// Besides the points, a new column's title is the only cell that we write.
	title = cmp.Or(r.header.asGiven(column), export.NoFormula(cmp.Or(title, sheets[0].Lab)))
	if leftOut := sheets[0].Reports[0].LeftOut; leftOut != nil {
		u.Summary += fmt.Sprintf(".\nWarning: part %s alone makes the whole grade in %q, since "+
			"-part has left out %s", strings.Join(sheets[0].PartNames(), ", "), title,
			strings.Join(leftOut, ", "))
	}
	switch r.system {
	case handin.Canvas:
		u.rows = r.forCanvas(title, column < 0, of, points)
	case handin.Moodle:
		u.rows = r.forMoodle(column, points)
	default:
		u.rows = r.withColumn(column, title, points)
		u.bom = true
	}
	return u, nil
}

// decimal matches a number with points or commas. A last group of three digits is no fraction.
var decimal = regexp.MustCompile(`^(\d[\d.,]*?)(?:[.,](\d{1,2}|\d{4,}))?$`)

// pointsPossible returns what the roster says that a column is worth, 0 if it does not say.
func (r *Roster) pointsPossible(column int) (float64, error) {
	text := r.possible.cell(column)
	if r.system == handin.Moodle {
		text = r.students[0].cell(append(r.header.columns("maximumgrade"), column+1)[0])
		// Moodle shows up to five decimals and never groups thousands, so 20,000 is 20.
		n, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
		if err == nil && decimal.MatchString(text) {
			return n, nil
		}
	} else if text == "" {
		return 0, nil
	}
	m := decimal.FindStringSubmatch(text)
	if m == nil {
		return 0, fmt.Errorf("the column %q takes no points: its maximum is %q",
			r.header.cell(column), text)
	}
	return strconv.ParseFloat(strings.NewReplacer(".", "", ",", "").Replace(m[1])+"."+m[2], 64)
}

// canvasHeader is the beginning of the header of an upload for Canvas.
var canvasHeader = []string{"Student", "ID", "Section"}

// UploadMark returns the beginning of the header of the roster's uploads, by which an earlier one
// is recognized.
func (r *Roster) UploadMark() string {
	cells := r.header.given[:min(2, len(r.header.given))]
	if r.system == handin.Canvas {
		cells = canvasHeader
	}
	return csvLine(cells)
}

// forCanvas leaves out other assignments, and students without a grade: an empty cell would erase
// the grade that they have.
func (r *Roster) forCanvas(title string, isNew bool, of float64,
	points map[*student]string) [][]string {
	rows := [][]string{append(slices.Clone(canvasHeader), title)}
	if isNew {
		rows = append(rows, []string{"Points Possible", "", "", grade.Number(of)})
	}
	for _, s := range r.where(func(s *student) bool { return points[s] != "" }) {
		rows = append(rows, []string{cmp.Or(s.asGiven(r.header.column("student")), s.name),
			s.systemID, s.asGiven(r.header.column("section")), points[s]})
	}
	return rows
}

// forMoodle leaves out the columns of feedback, so that the import keeps what Moodle has.
func (r *Roster) forMoodle(column int, points map[*student]string) (rows [][]string) {
	width := cmp.Or(r.sheet.timeGraded+1, len(r.header.cells))
	width = max(width, column+1, r.sheet.identifier+1)
	rows = append(rows, r.header.given[:width])
	for _, s := range r.where(func(s *student) bool { return points[s] != "" }) {
		cells := s.with(width, column, points[s])
		cells[r.sheet.identifier] = r.identifier(s.row) // the import allows no space around it
		rows = append(rows, cells)
	}
	return rows
}

// withColumn returns a plain roster with the points in a column, or in a new one for -1.
func (r *Roster) withColumn(column int, title string, points map[*student]string) [][]string {
	width := len(r.header.cells)
	if column < 0 {
		column = width
		width = width + 1
	}
	rows := [][]string{r.header.with(width, column, title)}
	byLine := map[int]string{}
	for _, s := range r.students {
		for _, line := range append([]int{s.line}, s.again...) {
			byLine[line] = points[s]
		}
	}
	for _, row := range r.rows {
		rows = append(rows, row.with(width, column, cmp.Or(byLine[row.line], row.asGiven(column))))
	}
	return rows
}

// with returns some cells of a row, with another text in a column.
func (r row) with(width, column int, text string) []string {
	cells := make([]string, width)
	copy(cells, r.given)
	cells[column] = text
	return cells
}

// Write writes the upload as CSV in UTF-8. It changes no cell: what a spreadsheet would compute in
// one was in the roster already.
func (u *Upload) Write(w io.Writer) error {
	if u.bom { // for Excel
		if _, err := io.WriteString(w, "\uFEFF"); err != nil {
			return err
		}
	}
	for _, row := range u.rows {
		// UseCRLF would also change the line breaks within cells.
		if _, err := io.WriteString(w, csvLine(row)+"\r\n"); err != nil {
			return err
		}
	}
	return nil
}

// csvLine returns a row as CSV, without a line ending.
func csvLine(row []string) string {
	var line strings.Builder
	_ = csv.NewWriter(&line).WriteAll([][]string{row}) // a builder does not fail
	return strings.TrimSuffix(line.String(), "\n")
}
