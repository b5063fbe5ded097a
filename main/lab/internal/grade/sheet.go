package grade

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/grade/handin"
)

// A Sheet is the table of one lab in a [Gradebook]. It has at least one report, and all its
// reports have the same parts.
type Sheet struct {
	Lab     string
	Reports []*Report

	book           Gradebook
	filesByStudent map[string][]string // file names of the submissions, by [Report.studentKey]
	hasMixedYears  bool                // whether the reports are from different years
}

// newSheet returns the sheet for the reports of one lab. It takes ownership of the slice.
func newSheet(book Gradebook, lab string, reports []*Report) Sheet {
	sheet := Sheet{Lab: lab, Reports: reports, book: book, filesByStudent: map[string][]string{}}
	for _, report := range reports {
		key := report.studentKey()
		file := filepath.Base(report.Submission)
		sheet.filesByStudent[key] = append(sheet.filesByStudent[key], file)
	}
	sheet.padParts()
	sheet.hasMixedYears = sheet.MixedYearsWarning() != ""
	return sheet
}

// padParts gives all reports the same parts. A report from an earlier release may lack the last
// part, and is then replaced by a copy in which that part is empty.
func (s Sheet) padParts() {
	mostParts := slices.MaxFunc(s.Reports, func(a, b *Report) int {
		return cmp.Compare(len(a.Parts), len(b.Parts))
	})
	for i, report := range s.Reports {
		missing := mostParts.Parts[len(report.Parts):]
		if len(missing) == 0 {
			continue
		}
		padded := *report
		padded.Parts = slices.Clone(report.Parts)
		for _, part := range missing {
			padded.Parts = append(padded.Parts, PartReport{
				Part:        part.Part,
				CourseName:  part.CourseName,
				Description: part.Description,
			})
		}
		s.Reports[i] = &padded
	}
}

// downloadSuffix matches the " (1)" that a browser appends when a file is downloaded again.
var downloadSuffix = regexp.MustCompile(` ?\(\d\)$`)

// studentKey returns the same key for submissions that appear to be from the same student, such
// as "Ann.zip" and "ann (1).zip".
func (r *Report) studentKey() string {
	return handin.FoldName(downloadSuffix.ReplaceAllString(handin.BaseName(r.Submission), ""))
}

// PartNames returns the column heading of each part. That is the part's name in the year of the
// submissions or, if their years disagree on the name, its name in the scheme.
func (s Sheet) PartNames() []string {
	var names []string
	for i, part := range s.Reports[0].Parts {
		var titles []string
		for _, report := range s.Reports {
			if report.Year != 0 || report.Parts[i].CourseName != "" {
				titles = append(titles, report.Parts[i].Title())
			}
		}
		titles = slices.Compact(titles)
		if len(titles) == 1 {
			names = append(names, titles[0])
		} else {
			names = append(names, part.Part)
		}
	}
	return names
}

// Remark returns a one-line note for the teacher, to be shown next to the report's points.
func (s Sheet) Remark(report *Report) string {
	var notes []string
	for _, name := range s.filesByStudent[report.studentKey()] {
		if name != filepath.Base(report.Submission) {
			notes = append(notes, "same name as "+name)
		}
	}
	if remark := report.remark(); remark != "" {
		notes = append(notes, remark)
	}
	if report.Year != 0 && s.hasMixedYears {
		notes = append(notes, fmt.Sprint("had the tests of ", report.Year))
	}
	if remark := s.book.AuthorOf(report.Submission).Remark; remark != "" {
		notes = append(notes, remark)
	}
	return strings.Join(notes, "; ")
}

// MixedYearsWarning returns a warning if the submissions were graded with the tests of different
// years, and otherwise "".
func (s Sheet) MixedYearsWarning() string {
	counts := map[int]int{}
	for _, report := range s.Graded() {
		// Code that could not be tested gets zero points regardless of the year.
		if report.Year != 0 && report.Problem == "" {
			counts[report.Year]++
		}
	}
	if len(counts) < 2 {
		return ""
	}
	return fmt.Sprintf("Warning: the submissions had the tests of different years: %s. "+
		"Pass -year to grade all alike.", formatYearCounts(counts))
}

// YearNote returns a note if the choice of the year may have affected grades, and otherwise "".
// That is the case if submissions were graded with different years' tests, or if code that lost
// points appears to be written for another year.
func (s Sheet) YearNote() string {
	if warning := s.MixedYearsWarning(); warning != "" {
		return warning
	}
	gradedYear := 0
	counts := map[int]int{}
	for _, report := range s.Graded() {
		if report.ApparentYear != 0 && report.Problem == "" && !report.HasFullMarks() {
			gradedYear = report.Year
			counts[report.ApparentYear]++
		}
	}
	if gradedYear == 0 {
		return ""
	}
	return fmt.Sprintf("The tests are those of %d (see -year). Some code that lost points looks "+
		"like %s.", gradedYear, formatYearCounts(counts))
}

// formatYearCounts formats numbers of submissions by year, as in "2022 (3), 2024 (17)".
func formatYearCounts(counts map[int]int) string {
	var years []string
	for _, year := range slices.Sorted(maps.Keys(counts)) {
		years = append(years, fmt.Sprintf("%d (%d)", year, counts[year]))
	}
	return strings.Join(years, ", ")
}

// Graded returns the reports that have a final grade.
func (s Sheet) Graded() []*Report {
	return slices.DeleteFunc(slices.Clone(s.Reports), func(report *Report) bool {
		return !report.IsFinal()
	})
}

// MaxPoints returns the number of points that can be earned in the lab. It takes the minimum over
// the reports, because the report of code that does not build also counts parts that did not exist
// in the graded year.
func (s Sheet) MaxPoints() float64 {
	points := s.Reports[0].MaxPoints
	for _, report := range s.Reports {
		points = min(points, report.MaxPoints)
	}
	return points
}

// Average returns a report with the mean points of the graded reports, in total and by part.
func (s Sheet) Average() Report {
	var mean Report
	for i, name := range s.PartNames() {
		part := s.Reports[0].Parts[i]
		mean.Parts = append(mean.Parts, PartReport{
			Part:        part.Part,
			CourseName:  name,
			Description: part.Description,
		})
	}

	graded := s.Graded()
	count := float64(len(graded))
	for _, report := range graded {
		mean.Points += report.Points / count
		mean.MaxPoints += report.MaxPoints / count
		for i := range min(len(report.Parts), len(mean.Parts)) {
			mean.Parts[i].Points += report.Parts[i].Points / count
			mean.Parts[i].MaxPoints += report.Parts[i].MaxPoints / count
		}
	}
	return mean
}
