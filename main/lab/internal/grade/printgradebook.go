package grade

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"6.824/main/internal/screen"
	"6.824/main/internal/table"
)

// Print prints the gradebook for the teacher: a table of points for each lab, followed by the
// output of [Gradebook.PrintUnmatched].
func (b Gradebook) Print(out screen.Screen) {
	for i, sheet := range b.Sheets() {
		if i > 0 {
			fmt.Fprintln(out)
		}
		sheet.print(out)
	}
	b.PrintUnmatched(out)
}

// PrintUnmatched prints the mismatches between the submissions and the roster, and the entries of
// the class's folder that were ignored.
func (b Gradebook) PrintUnmatched(out io.Writer) {
	for _, name := range b.Submissions() {
		if author := b.Authors[name]; author.Remark != "" {
			fmt.Fprintf(out, "roster: %s: %s\n", name, author.Remark)
		}
	}
	for _, student := range b.Absent {
		name := strings.TrimSpace(student.Name + " " + student.ID)
		fmt.Fprintf(out, "roster: %s: %s\n", name, student.Remark)
	}
	for _, entry := range b.Ignored {
		fmt.Fprintf(out, "ignored %s: %s\n", entry.Name, entry.Reason)
	}
}

// print prints a table with one row per submission and one column per part, followed by the
// average and by any note on which year's tests were used.
func (s Sheet) print(out screen.Screen) {
	columns := []table.Column{{Header: s.Lab, MinWidth: 20}, {Header: "points", AlignRight: true}}
	for _, name := range s.PartNames() {
		columns = append(columns, table.Column{Header: name, AlignRight: true})
	}
	remarkColumn := table.Column{Header: "", MinWidth: 30}
	grades := table.New(append(columns, remarkColumn)...)

	const noGrade = "-"
	for _, report := range s.Reports {
		cells := []any{report.Submission, cmp.Or(report.FormatTotal(), noGrade)}
		for _, part := range report.Parts {
			cells = append(cells, cmp.Or(report.FormatPart(part), noGrade))
		}
		cells = append(cells, table.Cell{Text: s.Remark(report), Style: screen.Faint})
		grades.AddRow(cells...)
	}
	grades.Print(out)

	if count := len(s.Graded()); count > 1 {
		mean := s.Average()
		fmt.Fprintf(out, "%d submissions, %s of %s points on average\n",
			count, FormatPoints(mean.Points), FormatPoints(mean.MaxPoints))
	}
	if note := s.YearNote(); note != "" {
		fmt.Fprintln(out, note)
	}
}
