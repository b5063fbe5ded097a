package grade

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/course"
)

// The course renumbered its labs in the year [course.RenumberingYear]: Raft's part 2A became 3A,
// and so on. The default scheme uses the old numbers, and this file translates them for a given
// year. Throughout the file, the year 0 means that the year is unknown.

// PartName identifies a part of a lab, together with its name in a particular year.
type PartName struct {
	Lab        string
	Part       string // name in the scheme, such as "2A"
	CourseName string // name in the year, such as "3A"
}

var partNumberPattern = regexp.MustCompile(`^\d[A-Za-z]?$`)

// IsPartNumber reports whether name looks like a part number of the course, such as 1, 2A or 2a.
func IsPartNumber(name string) bool { return partNumberPattern.MatchString(name) }

// newPartNumbers maps old part numbers to new ones. The mapping is not in parts.yaml, because
// result files depend on the checksum of the scheme.
var newPartNumbers = map[string]string{
	"2A": "3A", "2B": "3B", "2C": "3C", "2D": "3D",
	"3A": "4A", "3B": "4B",
	"4A": "5A", "4B": "5B",
}

// partNameInYear returns the name that a part of lab has in year. Labs introduced with or after
// the renumbering already have the new numbers in the scheme.
func partNameInYear(year int, lab, part string) string {
	newNumber, ok := newPartNumbers[part]
	if ok && year >= course.RenumberingYear && !course.IsLabSince2024(lab) {
		return newNumber
	}
	return part
}

// LabNumberIn returns the number of lab in year, such as "3" for Raft in 2024. It returns "" if
// the number is the same as in the default scheme.
func LabNumberIn(year int, lab string) string {
	parts := defaultScheme()[lab]
	if parts == nil {
		return ""
	}
	name := partNameInYear(year, lab, parts[0].Name)
	if name == parts[0].Name {
		return ""
	}
	return name[:1]
}

// PartNames returns the parts of lab with their names in year. If lab is "", it returns the
// numbered parts of all labs that the course had in year, or of all labs if the year is unknown.
func (s Scheme) PartNames(lab string, year int) []PartName {
	var names []PartName
	for _, candidate := range slices.Sorted(maps.Keys(s)) {
		isInYear := year == 0 || course.YearHasLab(year, candidate)
		for _, part := range s[candidate] {
			isCoursePart := isInYear && IsPartNumber(part.Name)
			if candidate == lab || (lab == "" && isCoursePart) {
				names = append(names, PartName{
					Lab:        candidate,
					Part:       part.Name,
					CourseName: partNameInYear(year, candidate, part.Name),
				})
			}
		}
	}
	return names
}

// Resolve returns the possible interpretations of a part name such as "3A", the most likely first.
// The arguments lab and year limit the candidates, as in [Scheme.PartNames]. Parts that have the
// name in year come before parts that have it only in other years. If the year is unknown, older
// labs come before newer ones.
//
// An interpretation is a list, because one number can span several labs, as 4C does since 2025.
func (s Scheme) Resolve(name, lab string, year int) [][]PartName {
	// A lower rank is more likely.
	const (
		newerLabPenalty  = 1
		otherYearPenalty = 2
	)
	byRank := map[int][]PartName{}
	for _, part := range s.PartNames(lab, year) {
		newName := partNameInYear(course.RenumberingYear, part.Lab, part.Part)
		if !strings.EqualFold(part.Part, name) && !strings.EqualFold(newName, name) {
			continue
		}
		rank := 0
		if !strings.EqualFold(part.CourseName, name) {
			rank += otherYearPenalty
		}
		if year == 0 && course.IsLabSince2024(part.Lab) {
			rank += newerLabPenalty
		}
		byRank[rank] = append(byRank[rank], part)
	}

	var interpretations [][]PartName
	for _, rank := range slices.Sorted(maps.Keys(byRank)) {
		interpretations = append(interpretations, byRank[rank])
	}
	return interpretations
}

// Title returns the name to display for a part of lab in year. A part defined by a teacher keeps
// its name, and so does a part whose new number is already taken in the scheme.
func (s Scheme) Title(lab, part string, year int) string {
	title := partNameInYear(year, lab, part)
	if defaultScheme().hasPart(lab, part) && !s.hasPart(lab, title) {
		return title
	}
	return part
}

func (s Scheme) hasPart(lab, name string) bool {
	return slices.ContainsFunc(s[lab], func(part Part) bool { return part.Name == name })
}

// LabelParts fills in [PartReport.CourseName] and [Report.ExcludedParts] with the part names of
// year.
func (s Scheme) LabelParts(report *Report, year int) {
	for i, part := range report.Parts {
		if title := s.Title(report.Lab, part.Part, year); title != part.Part {
			report.Parts[i].CourseName = title
		}
	}
	for _, part := range s[report.Lab] {
		if part.deselected && part.Points > 0 {
			report.ExcludedParts = append(report.ExcludedParts,
				s.Title(report.Lab, part.Name, year))
		}
	}
}

// RenamedPartsNote describes the parts that have another name in the report's year, as in
// "2A is your 3A, 2B is your 3B". It returns "" if there are none.
func (r *Report) RenamedPartsNote() string {
	var phrases []string
	for _, part := range r.Parts {
		if part.CourseName != "" {
			phrases = append(phrases, part.Part+" is your "+part.CourseName)
		}
	}
	return strings.Join(phrases, ", ")
}

// testNameInYear renumbers a test whose name ends in the part's name. For example, TestBackup2B
// becomes TestBackup3B in a report for 2024.
func (p *PartReport) testNameInYear(test string) string {
	if stem, ok := strings.CutSuffix(test, p.Part); ok {
		return stem + p.Title()
	}
	return test
}

// testNamesInYear returns a copy of tests with each name renumbered for the report's year.
func (r *Report) testNamesInYear(tests []string) []string {
	names := slices.Clone(tests)
	for i := range names {
		for _, part := range r.Parts {
			names[i] = part.testNameInYear(names[i])
		}
	}
	return names
}
