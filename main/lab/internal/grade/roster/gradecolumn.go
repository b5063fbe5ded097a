package roster

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"6.824/main/lab/internal/grade/handin"
)

// canvasAssignmentID matches the suffix that Canvas adds to a title, as in "Lab 2 (4711)".
var canvasAssignmentID = regexp.MustCompile(` \(\d+\)$`)

// GradeColumn returns the index of the column that is to receive the grades, or -1 if a new column
// must be added. An empty title selects the grade column of a Moodle worksheet, and a new column
// in other rosters. An unknown title is allowed only in a plain table (one not exported by Canvas
// or Moodle), where it names a new column.
func (r *Roster) GradeColumn(title string) (int, error) {
	if r.system == handin.Moodle && r.worksheet.grade == noColumn {
		return 0, errors.New("it is Moodle's worksheet, but no column of grades is followed by " +
			"their maximum; the assignment must be graded by points")
	}
	if title == "" && r.system == handin.Moodle {
		return r.worksheet.grade, r.checkGradeColumn(r.worksheet.grade)
	}
	if title == "" {
		return noColumn, nil
	}

	column, err := r.findGradeColumn(title)
	if err != nil {
		return 0, r.suggestColumns(err)
	}
	return column, nil
}

// findGradeColumn returns the index of the one column that has the given title and can hold
// grades. It returns [noColumn] if a plain table has no column with that title.
func (r *Roster) findGradeColumn(title string) (int, error) {
	var usable []int
	var unusableErr error
	for column, header := range r.header.cells {
		withoutID := canvasAssignmentID.ReplaceAllString(header, "")
		if !strings.EqualFold(header, title) && !strings.EqualFold(withoutID, title) {
			continue
		}
		if err := r.checkGradeColumn(column); err != nil {
			unusableErr = err
			continue
		}
		usable = append(usable, column)
	}

	switch {
	case len(usable) == 1:
		return usable[0], nil
	case len(usable) == 0 && unusableErr != nil:
		return 0, unusableErr
	case len(usable) == 0 && r.system == "":
		return noColumn, nil
	default:
		return 0, fmt.Errorf("%d columns of the roster are called %q", len(usable), title)
	}
}

// suggestColumns adds to err the titles of all columns that can hold grades.
func (r *Roster) suggestColumns(err error) error {
	var titles []string
	for column, title := range r.header.cells {
		if r.checkGradeColumn(column) == nil {
			titles = append(titles, title)
		}
	}
	if len(titles) == 0 {
		return fmt.Errorf("%w; the roster has no column for points", err)
	}
	return fmt.Errorf("%w; -column names one of %q", err, titles)
}

// checkGradeColumn returns an error unless grades may be written into column.
func (r *Roster) checkGradeColumn(column int) error {
	title := r.header.cell(column)
	reserved := slices.Concat(identityHeaders, groupHeaders, []string{"section", "identifier"})
	if slices.Contains(reserved, normalize(title)) {
		return fmt.Errorf("the column %q takes no points: it says who a student is", title)
	}
	maximum, err := r.pointsPossible(column)
	if err != nil {
		return err
	}

	isAssignment := true
	switch r.system {
	case handin.Canvas: // Other columns hold notes, integration IDs or totals.
		isAssignment = maximum > 0 || canvasAssignmentID.MatchString(title)
	case handin.Moodle:
		isAssignment = column == r.worksheet.grade
	}
	if !isAssignment {
		return fmt.Errorf("the column %q takes no points: it has no assignment's grades", title)
	}
	return nil
}

// decimalPattern matches a number in any locale, such as "1,000.50" or "1.000,50". It captures the
// integer part and the fraction. A final group of exactly three digits is part of the integer.
var decimalPattern = regexp.MustCompile(`^(\d[\d.,]*?)(?:[.,](\d{1,2}|\d{4,}))?$`)

// pointsPossible returns the maximum points of column, or 0 if the roster does not state them.
func (r *Roster) pointsPossible(column int) (float64, error) {
	text := r.maximumCell(column)
	if text == "" && r.system != handin.Moodle {
		return 0, nil
	}
	groups := decimalPattern.FindStringSubmatch(text)
	if groups == nil {
		return 0, fmt.Errorf("the column %q takes no points: its maximum is %q",
			r.header.cell(column), text)
	}

	if r.system == handin.Moodle {
		// Moodle shows up to five decimals and never groups thousands, so 20,000 means 20.
		if points, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64); err == nil {
			return points, nil
		}
	}
	integer := strings.NewReplacer(".", "", ",", "").Replace(groups[1])
	fraction := groups[2]
	return strconv.ParseFloat(integer+"."+fraction, 64)
}

// maximumCell returns the cell that states the maximum points of column. Canvas has a row for the
// maxima, while Moodle repeats the maximum after each student's grade.
func (r *Roster) maximumCell(column int) string {
	if r.system != handin.Moodle {
		return r.pointsPossibleRow.cell(column)
	}
	maximumColumn := r.header.column("maximumgrade")
	if maximumColumn == noColumn {
		maximumColumn = column + 1
	}
	return r.students[0].cell(maximumColumn)
}
