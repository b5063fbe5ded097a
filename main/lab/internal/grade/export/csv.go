package export

import (
	"cmp"
	"encoding/csv"
	"io"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/grade"
)

// A csvRow holds the content of one row of the CSV export.
type csvRow struct {
	student    string
	submission string        // path of the submission, or "" if the student has none
	report     *grade.Report // nil if nothing was graded
	author     grade.Author
	remarks    []string // notes for the teacher; empty strings are omitted
}

// A csvLayout describes the columns that depend on the gradebook.
type csvLayout struct {
	// parts holds the escaped heading of each part's column. Scripts look columns up by heading,
	// so the headings are the names in the grading scheme. Unlike the course's names (2A later
	// became 3A), these are the same in every year.
	parts []string
	// hasAuthors adds the columns "id" and "name".
	hasAuthors bool
	// hasRenamedParts adds a column that gives the parts' names in the student's year.
	hasRenamedParts bool
}

// CSV writes one row per submission and lab, and one per student without a submission. Where there
// is no grade, the cells for points are empty.
func CSV(w io.Writer, book grade.Gradebook) error {
	layout := newCSVLayout(book)
	records := [][]string{layout.header()}
	for _, row := range csvRows(book) {
		records = append(records, layout.record(row))
	}

	// Without a byte order mark, Excel reads the file in the system's legacy encoding.
	if _, err := io.WriteString(w, "\uFEFF"); err != nil {
		return err
	}
	out := csv.NewWriter(w)
	out.UseCRLF = true
	return out.WriteAll(records)
}

// csvRows returns the rows for the reports, the ungraded submissions and the students without a
// submission.
func csvRows(book grade.Gradebook) []csvRow {
	var rows []csvRow
	for _, sheet := range book.Sheets() {
		for _, report := range sheet.Reports {
			rows = append(rows, csvRow{
				student:    book.Student(report.Submission),
				submission: report.Submission,
				report:     report,
				author:     book.AuthorOf(report.Submission),
				remarks:    []string{sheet.Remark(report), report.SkippedNote(nil)},
			})
		}
	}
	for _, missing := range book.Missing {
		author := book.AuthorOf(missing.Name)
		rows = append(rows, csvRow{
			student:    book.Student(missing.Name),
			submission: missing.Name,
			author:     author,
			remarks:    []string{missing.Reason, author.Remark},
		})
	}
	for _, absent := range book.Absent {
		rows = append(rows, csvRow{
			student: cmp.Or(absent.Name, absent.ID),
			author:  absent,
			remarks: []string{absent.Remark},
		})
	}
	return rows
}

// newCSVLayout returns the columns that the reports of book need.
func newCSVLayout(book grade.Gradebook) csvLayout {
	layout := csvLayout{hasAuthors: len(book.Senders) > 0 || book.Authors != nil}
	for _, report := range book.Reports {
		if report.RenamedPartsNote() != "" {
			layout.hasRenamedParts = true
		}
		for _, part := range report.Parts {
			if heading := escapeCell(part.Part); !slices.Contains(layout.parts, heading) {
				layout.parts = append(layout.parts, heading)
			}
		}
	}
	return layout
}

// header returns the column headings.
func (l csvLayout) header() []string {
	cells := []string{"student", "lab", "points", "of"}
	cells = append(cells, l.parts...)
	cells = append(cells, "remark", "submission")
	if l.hasAuthors {
		cells = append(cells, "id", "name")
	}
	if l.hasRenamedParts {
		cells = append(cells, "part names")
	}
	return cells
}

// record returns the cells of row, in the order of the header.
func (l csvLayout) record(row csvRow) []string {
	var lab, points, maxPoints, renamedParts string
	partPoints := make([]string, len(l.parts))
	if report := row.report; report != nil {
		lab = report.Lab
		points = report.FormatTotal()
		maxPoints = grade.FormatPoints(report.MaxPoints)
		renamedParts = report.RenamedPartsNote()
		for _, part := range report.Parts {
			column := slices.Index(l.parts, escapeCell(part.Part))
			partPoints[column] = report.FormatPart(part)
		}
	}
	remarks := slices.DeleteFunc(row.remarks, func(remark string) bool { return remark == "" })

	cells := []string{escapeCell(row.student), escapeCell(lab), points, maxPoints}
	cells = append(cells, partPoints...)
	cells = append(cells, escapeCell(strings.Join(remarks, "; ")), escapeCell(row.submission))
	if l.hasAuthors {
		cells = append(cells, escapeCell(row.author.ID), escapeCell(row.author.Name))
	}
	if l.hasRenamedParts {
		cells = append(cells, escapeCell(renamedParts))
	}
	return cells
}

var (
	// formulaStart matches a character such as "=" wherever a spreadsheet may begin a cell. That
	// includes the position after a semicolon, which is Excel's separator in many countries.
	formulaStart = regexp.MustCompile(`(^|[;\t\r\n])([\s"]*[-=+@＝＋－＠])`)
	// lossyNumber matches the numbers that a spreadsheet would alter, since it drops leading
	// zeros and keeps only 15 digits.
	lossyNumber = regexp.MustCompile(`^(0\d+|\d{16,})$`)
)

// escapeCell keeps a spreadsheet from evaluating cell as a formula or altering it as a number.
func escapeCell(cell string) string {
	if lossyNumber.MatchString(cell) {
		return "'" + cell
	}
	return EscapeFormula(cell)
}

// EscapeFormula inserts an apostrophe wherever a spreadsheet could see the start of a formula. For
// example, "=1+1" becomes "'=1+1".
func EscapeFormula(cell string) string { return formulaStart.ReplaceAllString(cell, "$1'$2") }
