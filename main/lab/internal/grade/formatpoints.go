package grade

import (
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// FormatPoints formats points with at most two decimals and no trailing zeros, as in "15", "7.5"
// and "14.29".
func FormatPoints(points float64) string {
	text := strconv.FormatFloat(points, 'f', 2, 64)
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}

// Total formats the report's points. It returns "" if they are not a final grade.
func (r *Report) Total() string {
	return r.Shown(PartReport{Points: r.Points, Undecided: r.Undecided})
}

// Shown formats the points of one of the report's parts. It returns "" if the submission was
// refused, or if a teacher still has to decide on some of the part's points.
func (r *Report) Shown(part PartReport) string {
	if r.Refused || part.Undecided > 0 {
		return ""
	}
	return FormatPoints(part.Points)
}

// Range returns a sentence with the lowest and the highest possible grade of a report in which a
// teacher still has to decide on some points.
func (r *Report) Range(lang contract.Translation) string {
	lowest := FormatPoints(r.Points)
	highest := FormatPoints(min(r.Points+r.Undecided, r.Of))
	return contract.Say("no grade, you decide: between %s and %s points", lowest, highest).In(lang)
}
