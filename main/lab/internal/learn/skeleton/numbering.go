package skeleton

import (
	"regexp"

	"6.824/labrpc/labtest/syllabus"
)

// A variant of a lab, such as raft1, has other Go types, but shares the suite, the assignment and
// the tour of its base. Those texts have our names of the parts, such as 2A. The variant's module
// has the names of its own year, such as 3A.

// namingYear returns the year whose names a lab's module has, or 0 if it has ours.
func namingYear(lab string) int {
	if variant := syllabus.Of(lab); variant.VariantOf != "" {
		return variant.From
	}
	return 0
}

// YearOf returns the year whose names the student's module in moduleDir has, or 0 if it has ours.
func YearOf(moduleDir string) int { return namingYear(LabOf(moduleDir)) }

// partName matches the name of a part, alone or at the end of a test's name.
var partName = regexp.MustCompile(`\d[A-D]\b`)

// Renumber converts the names of parts and tests in text to those of lab's module. For raft1,
// "TestBasicAgree2B" becomes "TestBasicAgree3B".
func Renumber(lab, text string) string {
	base, year := syllabus.Of(syllabus.Base(lab)), namingYear(lab)
	return partName.ReplaceAllStringFunc(text, func(part string) string {
		return base.PartIn(year, part)
	})
}
