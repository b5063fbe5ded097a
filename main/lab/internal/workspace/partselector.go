package workspace

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/grade"
)

// A partSelector is a command-line argument, such as "2A", that selects a graded part of a lab.
//
// The course has renumbered its labs over the years, so a name can be ambiguous: 3A is a part of
// kvraft in 2023, and a part of raft in 2024.
type partSelector struct {
	scheme grade.Scheme // the grading scheme, which defines the parts
	name   string       // the name as the user typed it
	year   int          // the year whose numbering applies, or 0 if it is unknown

	// candidates lists the possible interpretations of name, the most likely first. It is nil
	// until resolve has been called. An interpretation has several entries if the part spans
	// several labs. In each entry, Part is the name in the grading scheme, and CourseName is the
	// name in the selected year.
	candidates [][]grade.PartName
}

// resolve looks up the name among the parts of lab, or of all labs if lab is "".
func (p *partSelector) resolve(lab string) error {
	p.candidates = p.scheme.Resolve(p.name, lab, p.year)
	if len(p.candidates) > 0 {
		return nil
	}

	known := formatParts(p.scheme.PartNames(lab, p.year))
	if known == "" {
		return fmt.Errorf("unknown part %q: %s has no parts", p.name, lab)
	}
	if p.year != 0 {
		return fmt.Errorf("unknown part %q; known in the course of %d: %s", p.name, p.year, known)
	}
	return fmt.Errorf("unknown part %q; known: %s", p.name, known)
}

func (p *partSelector) isResolved() bool { return p.candidates != nil }

// selected returns the most likely interpretation. The selector must be resolved.
func (p *partSelector) selected() []grade.PartName { return p.candidates[0] }

// selectedIn returns the selected part of lab, and reports whether there is one.
func (p *partSelector) selectedIn(lab string) (grade.PartName, bool) {
	for _, part := range p.selected() {
		if part.Lab == lab {
			return part, true
		}
	}
	return grade.PartName{}, false
}

// containsTest reports whether a test of lab belongs to the selected part. The test is normally
// looked up in the grading scheme. But for a test from the student's repository (isRepoTest), a
// suffix such as 2A in the test's name takes precedence.
func (p *partSelector) containsTest(lab, test string, isRepoTest bool) bool {
	suffix := syllabus.PartOf(test)
	partInScheme, _ := p.scheme.PartOf(lab, test)

	return slices.ContainsFunc(p.selected(), func(part grade.PartName) bool {
		if isRepoTest && suffix != "" && grade.IsPartNumber(part.CourseName) {
			// The suffix may use either the year's numbering or the scheme's.
			return suffix == part.CourseName || (part.Lab == lab && suffix == part.Part)
		}
		return part.Lab == lab && part.Part == partInScheme.Name
	})
}

// String describes the selection, as in "raft, part 3A (2A in other years)".
func (p *partSelector) String() string {
	typedName := strings.ToUpper(p.name)
	if !p.isResolved() {
		return "part " + typedName
	}

	var labs []string
	for _, part := range p.selected() {
		labs = append(labs, part.Lab)
	}
	name := p.selected()[0].CourseName
	if !strings.EqualFold(name, typedName) {
		name += fmt.Sprintf(" (%s in other years)", typedName)
	}
	return strings.Join(labs, " and ") + ", part " + name
}

// formatParts lists parts by lab, as in "raft 2A 2B, kvraft 3A". The labs are sorted by the names
// of their first parts.
func formatParts(parts []grade.PartName) string {
	var labs []string
	namesByLab := map[string][]string{}
	for _, part := range parts {
		if !slices.Contains(labs, part.Lab) {
			labs = append(labs, part.Lab)
		}
		namesByLab[part.Lab] = append(namesByLab[part.Lab], part.CourseName)
	}
	slices.SortStableFunc(labs, func(a, b string) int {
		return cmp.Compare(namesByLab[a][0], namesByLab[b][0])
	})

	var groups []string
	for _, lab := range labs {
		groups = append(groups, lab+" "+strings.Join(namesByLab[lab], " "))
	}
	return strings.Join(groups, ", ")
}
