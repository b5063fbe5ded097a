package roster

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/grade/export"
	"6.824/main/lab/internal/grade/handin"
)

// An Upload is a roster with grades, in the form that Canvas, Moodle or a spreadsheet imports.
type Upload struct {
	Summary string // description for the teacher, such as "the grades of 28 of 30 students"

	rows     [][]string
	needsBOM bool // whether to write a byte order mark, by which Excel recognizes UTF-8
}

// A gradeColumn is the column that an upload fills in.
type gradeColumn struct {
	index  int // position in the roster, or [noColumn] for a new column
	title  string
	points map[*student]string // formatted points of the students who have a grade
}

// Upload returns the roster with the points from book filled in. The title selects the column for
// the points, as described at [Roster.GradeColumn]. If the roster states a maximum for that
// column, the points are scaled to it.
func (r *Roster) Upload(book grade.Gradebook, title string) (*Upload, error) {
	index, err := r.GradeColumn(title)
	if err != nil {
		return nil, err
	}
	sheet, err := singleSheet(book)
	if err != nil {
		return nil, err
	}
	rosterMax, err := r.pointsPossible(index)
	if err != nil {
		return nil, err
	}

	labMax := sheet.MaxPoints()
	scale := 1.0
	scaleNote := ""
	if rosterMax > 0 && labMax > 0 && rosterMax != labMax {
		scale = rosterMax / labMax
		scaleNote = fmt.Sprintf(", scaled from %s to %s points",
			grade.FormatPoints(labMax), grade.FormatPoints(rosterMax))
	}

	column := gradeColumn{index: index, title: r.header.rawCell(index)}
	if column.title == "" {
		// This is the only text in the upload that does not come from the roster.
		column.title = export.EscapeFormula(cmp.Or(title, sheet.Lab))
	}
	column.fill(sheet, r.matchAll(book), scale)

	summary := fmt.Sprintf("the grades of %d of %d students", len(column.points), len(r.students))
	upload := &Upload{Summary: summary + scaleNote + partialGradeWarning(sheet, column.title)}
	switch r.system {
	case handin.Canvas:
		upload.rows = r.canvasRows(column, labMax)
	case handin.Moodle:
		upload.rows = r.moodleRows(column)
	default:
		upload.rows = r.plainRows(column)
		upload.needsBOM = true
	}
	return upload, nil
}

// singleSheet returns the grades of the only lab in book. They must all be from the same year.
func singleSheet(book grade.Gradebook) (grade.Sheet, error) {
	sheets := slices.DeleteFunc(book.Sheets(), func(s grade.Sheet) bool { return s.Lab == "" })
	if len(sheets) != 1 {
		return grade.Sheet{}, fmt.Errorf("it needs the grades of one lab, not of %d", len(sheets))
	}
	if sheets[0].MixedYearsWarning() != "" {
		return grade.Sheet{}, errors.New(
			"the submissions had the tests of different years; pass -year")
	}
	return sheets[0], nil
}

// fill sets the scaled points of each student who was unambiguously identified as an author of a
// graded submission.
func (c *gradeColumn) fill(sheet grade.Sheet, matches map[string]match, scale float64) {
	const excused = "EX" // Canvas's mark for an excused student must not be overwritten.

	c.points = map[*student]string{}
	labMax := sheet.MaxPoints()
	for _, report := range sheet.Graded() {
		authors := matches[report.Submission]
		if !authors.isCertain {
			continue
		}
		for _, s := range authors.students {
			if !strings.EqualFold(s.cell(c.index), excused) {
				c.points[s] = grade.FormatPoints(scale * min(report.Points, labMax))
			}
		}
	}
}

func (c *gradeColumn) hasGrade(s *student) bool { return c.points[s] != "" }

// partialGradeWarning returns a suffix for the summary if only some parts of the lab were graded.
func partialGradeWarning(sheet grade.Sheet, title string) string {
	excluded := sheet.Reports[0].ExcludedParts
	if excluded == nil {
		return ""
	}
	return fmt.Sprintf(
		".\nWarning: part %s alone makes the whole grade in %q, since -part has left out %s",
		strings.Join(sheet.PartNames(), ", "), title, strings.Join(excluded, ", "))
}

// canvasHeader names the columns that precede the grades in an upload for Canvas.
var canvasHeader = []string{"Student", "ID", "Section"}

// UploadMark returns the text with which every upload of this roster begins. It identifies an
// existing file as an earlier upload, which is safe to overwrite.
func (r *Roster) UploadMark() string {
	const markColumns = 2
	if r.system == handin.Canvas {
		return csvLine(canvasHeader)
	}
	headers := r.header.rawCells
	return csvLine(headers[:min(markColumns, len(headers))])
}

// canvasRows returns the table for Canvas. It omits other assignments, and also students without
// a grade, because an empty cell would erase the grade that they already have.
func (r *Roster) canvasRows(column gradeColumn, maxPoints float64) [][]string {
	rows := [][]string{append(slices.Clone(canvasHeader), column.title)}
	if column.index == noColumn {
		rows = append(rows, []string{"Points Possible", "", "", grade.FormatPoints(maxPoints)})
	}
	for _, s := range r.filterStudents(column.hasGrade) {
		name := cmp.Or(s.rawCell(r.header.column("student")), s.name)
		section := s.rawCell(r.header.column("section"))
		rows = append(rows, []string{name, s.systemID, section, column.points[s]})
	}
	return rows
}

// moodleRows returns the table for Moodle. It omits the trailing feedback columns, so that the
// import does not overwrite the feedback in Moodle.
func (r *Roster) moodleRows(column gradeColumn) [][]string {
	width := len(r.header.cells)
	if r.worksheet.timeGraded != noColumn {
		lastNeeded := max(r.worksheet.timeGraded, r.worksheet.identifier, column.index)
		width = lastNeeded + 1
	}

	rows := [][]string{r.header.rawCells[:width]}
	for _, s := range r.filterStudents(column.hasGrade) {
		cells := s.withCell(width, column.index, column.points[s])
		// Use the trimmed identifier, because the import allows no space around it.
		cells[r.worksheet.identifier] = r.moodleIdentifier(s.row)
		rows = append(rows, cells)
	}
	return rows
}

// plainRows returns the whole roster with the grades filled in. All other cells are unchanged.
func (r *Roster) plainRows(column gradeColumn) [][]string {
	width := len(r.header.cells)
	if column.index == noColumn {
		column.index = width
		width++
	}

	pointsByLine := map[int]string{}
	for s, points := range column.points {
		pointsByLine[s.line] = points
		for _, line := range s.duplicateLines {
			pointsByLine[line] = points
		}
	}

	rows := [][]string{r.header.withCell(width, column.index, column.title)}
	for _, row := range r.rows {
		cell, ok := pointsByLine[row.line]
		if !ok {
			cell = row.rawCell(column.index)
		}
		rows = append(rows, row.withCell(width, column.index, cell))
	}
	return rows
}

// Write writes the upload as CSV in UTF-8. It does not escape formulas, since any formula was
// already in the teacher's roster.
func (u *Upload) Write(w io.Writer) error {
	if u.needsBOM {
		if _, err := io.WriteString(w, "\uFEFF"); err != nil {
			return err
		}
	}
	for _, row := range u.rows {
		// csv.Writer.UseCRLF is unsuitable, because it also changes line breaks within cells.
		if _, err := io.WriteString(w, csvLine(row)+"\r\n"); err != nil {
			return err
		}
	}
	return nil
}

// csvLine formats cells as one CSV record, without a line ending.
func csvLine(cells []string) string {
	var line strings.Builder
	_ = csv.NewWriter(&line).WriteAll([][]string{cells}) // Writing to a Builder cannot fail.
	return strings.TrimSuffix(line.String(), "\n")
}
