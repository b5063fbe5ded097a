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

// FormatTotal formats the report's points. It returns "" if they are not a final grade.
func (r *Report) FormatTotal() string {
	return r.FormatPart(PartReport{Points: r.Points, UndecidedPoints: r.UndecidedPoints})
}

// FormatPart formats the points of one of the report's parts. It returns "" if the submission was
// refused (see [Report.Refused]), or if a teacher still has to decide on some of the part's
// points.
func (r *Report) FormatPart(part PartReport) string {
	if r.Refused || part.UndecidedPoints > 0 {
		return ""
	}
	return FormatPoints(part.Points)
}

// FormatRange returns a sentence, in the language lang, that gives the lowest and the highest
// possible grade. It is for reports with [Report.UndecidedPoints], which a teacher may award or
// not.
func (r *Report) FormatRange(lang contract.Translation) string {
	lowest := FormatPoints(r.Points)
	highest := FormatPoints(min(r.Points+r.UndecidedPoints, r.MaxPoints))
	return contract.Say("no grade, you decide: between %s and %s points", lowest, highest).In(lang)
}
