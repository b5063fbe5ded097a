// Package export writes grades for gradebooks, CI systems and browsers.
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

// CSV writes a row per submission and lab, and one per student without a submission. Where there
// is no grade, the points are empty.
func CSV(w io.Writer, b grade.Gradebook) error {
	var parts []string
	for _, r := range b.Reports {
		for _, p := range r.Parts {
			if !slices.Contains(parts, text(p.Part)) {
				parts = append(parts, text(p.Part))
			}
		}
	}
	header := slices.Concat([]string{"student", "lab", "points", "of"}, parts,
		[]string{"remark", "submission"})
	if len(b.Senders) > 0 || b.Authors != nil {
		header = append(header, "id", "name")
	}
	rows := [][]string{header}
	renamed := map[int]string{}
	add := func(student string, results []string, submission string, author grade.Author,
		remarks ...string) {
		remark := strings.Join(slices.DeleteFunc(remarks, func(s string) bool { return s == "" }),
			"; ")
		rows = append(rows, slices.Concat([]string{text(student)}, results, []string{text(remark),
			text(submission), text(author.ID), text(author.Name)})[:len(header)])
	}
	for _, s := range b.Sheets() {
		for _, r := range s.Reports {
			points := make([]string, len(parts))
			for _, p := range r.Parts {
				points[slices.Index(parts, text(p.Part))] = r.Shown(p)
			}
			total := []string{text(r.Lab), r.Total(), grade.Number(r.Of)}
			add(b.Student(r.Submission), append(total, points...), r.Submission,
				b.AuthorOf(r.Submission), s.Remark(r), r.Uncounted(nil))
			if names := r.Renamed(); names != "" {
				renamed[len(rows)-1] = names
			}
		}
	}
	none := make([]string, 3+len(parts))
	for _, m := range b.Missing {
		author := b.AuthorOf(m.Name)
		add(b.Student(m.Name), none, m.Name, author, m.Why, author.Remark)
	}
	for _, s := range b.Absent {
		add(cmp.Or(s.Name, s.ID), none, "", s, s.Remark)
	}
	if len(renamed) > 0 { // scripts find a part's column by a name that is the same in every year
		renamed[0] = "part names"
		for i := range rows {
			rows[i] = append(rows[i], text(renamed[i]))
		}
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

// text keeps a spreadsheet from computing or shortening a cell.
func text(cell string) string {
	if longNumber.MatchString(cell) {
		return "'" + cell
	}
	return NoFormula(cell)
}

// NoFormula returns a cell that no spreadsheet takes for a formula.
func NoFormula(cell string) string { return formula.ReplaceAllString(cell, "$1'$2") }
