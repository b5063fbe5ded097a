// Package export writes grades for gradebooks, CI systems and browsers.
package export

import (
	"encoding/csv"
	"io"
	"regexp"
	"slices"

	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/handin"
)

// CSV writes a row per submission and lab. Where there is no grade, the points are empty.
func CSV(w io.Writer, b grade.Gradebook) error {
	var parts []string
	for _, r := range b.Reports {
		for _, p := range r.Parts {
			if !slices.Contains(parts, text(p.Part)) {
				parts = append(parts, text(p.Part))
			}
		}
	}
	rows := [][]string{slices.Concat([]string{"student", "lab", "points", "of"}, parts,
		[]string{"remark", "submission"})}
	for _, s := range b.Sheets() {
		for _, r := range s.Reports {
			points := make([]string, len(parts))
			for _, p := range r.Parts {
				points[slices.Index(parts, text(p.Part))] = r.Shown(p.Points)
			}
			rows = append(rows, slices.Concat(
				[]string{text(r.Student()), text(r.Lab), r.Shown(r.Points), grade.Number(r.Of)},
				points, []string{text(s.Remark(r)), text(r.Submission)}))
		}
	}
	for _, m := range b.Missing {
		rows = append(rows, slices.Concat([]string{text(handin.Student(m.Name))},
			make([]string, 3+len(parts)), []string{text(m.Why), text(m.Name)}))
	}
	// Without a byte order mark, Excel reads the file in the system's legacy encoding.
	if _, err := io.WriteString(w, "\uFEFF"); err != nil {
		return err
	}
	out := csv.NewWriter(w)
	out.UseCRLF = true
	return out.WriteAll(rows)
}

var (
	// In many countries Excel splits at semicolons, so a cell may begin behind one.
	formula = regexp.MustCompile(`(^|[;\t\r\n])([\s"]*[-=+@＝＋－＠])`)
	// A spreadsheet drops leading zeros, and digits after the fifteenth.
	longNumber = regexp.MustCompile(`^(0\d+|\d{16,})$`)
)

// text keeps a spreadsheet from computing a cell.
func text(cell string) string {
	if longNumber.MatchString(cell) {
		return "'" + cell
	}
	return formula.ReplaceAllString(cell, "$1'$2")
}
