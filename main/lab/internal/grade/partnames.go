package grade

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
)

// The default scheme has our names of the parts, such as 2A. This file translates them for a year
// of the course, as package syllabus says. The year 0 means that the year is unknown.

// PartName identifies a part of a lab, together with its name in a particular year.
type PartName struct {
	Lab        string
	Part       string // name in the scheme, such as "2A"
	CourseName string // name in the year, such as "3A"
}

var partNumberPattern = regexp.MustCompile(`^\d[A-Za-z]?$`)

// IsPartNumber reports whether name looks like a part number of the course, such as 1, 2A or 2a.
func IsPartNumber(name string) bool { return partNumberPattern.MatchString(name) }

// PartNames returns the parts of lab with their names in year. If lab is "", it returns the
// numbered parts of all labs that the course had in year, or of all labs if the year is unknown.
func (s Scheme) PartNames(lab string, year int) []PartName {
	var names []PartName
	for _, candidate := range slices.Sorted(maps.Keys(s)) {
		isInYear := year == 0 || syllabus.Of(candidate).IsIn(year)
		for _, part := range s[candidate] {
			isCoursePart := isInYear && IsPartNumber(part.Name)
			if candidate == lab || (lab == "" && isCoursePart) {
				names = append(names, PartName{
					Lab:        candidate,
					Part:       part.Name,
					CourseName: syllabus.Of(candidate).PartIn(year, part.Name),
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
		hasName := func(edition syllabus.Year) bool {
			return strings.EqualFold(syllabus.Of(part.Lab).PartIn(edition.Year, part.Part), name)
		}
		if !slices.ContainsFunc(syllabus.Years, hasName) {
			continue
		}
		rank := 0
		if !strings.EqualFold(part.CourseName, name) {
			rank += otherYearPenalty
		}
		if year == 0 && syllabus.Of(part.Lab).IsNested() {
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
	title := syllabus.Of(lab).PartIn(year, part)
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
