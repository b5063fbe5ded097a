package syllabus

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Our parts and tests keep one name, such as 2B and TestBackup2B. A year may give their lab
// another number, and students then know them as 3B and TestBackup3B.

var (
	// partSuffix matches the part at the end of a name, and captures its letter.
	partSuffix = regexp.MustCompile(`\d([A-D])$`)
	// testAffixes matches the prefix "Test", and the part with any underscore before it.
	testAffixes = regexp.MustCompile(`^Test|_?\d[A-D]$`)
)

// PartOf returns the part in a test's name, such as "2B" for TestBackup2B, or "" if there is none.
func PartOf(test string) string { return partSuffix.FindString(test) }

// Stem returns what a test is called in all years, such as "Backup" for TestBackup2B.
func Stem(test string) string { return testAffixes.ReplaceAllString(test, "") }

// Renumbered returns the name of a test or a part with another number: "TestBackup2B" and "3" give
// "TestBackup3B". The name is unchanged if number is empty, or if it does not end in a part.
func Renumbered(name, number string) string {
	if number == "" {
		return name
	}
	return partSuffix.ReplaceAllString(name, number+"${1}")
}

// NumberIn returns the lab's number in a year, or "" if no year until then has changed it.
func (l Lab) NumberIn(year int) string {
	for _, edition := range slices.Backward(l.Renumberings()) {
		if edition.Year <= year {
			return edition.Numbers[l.Name]
		}
	}
	return ""
}

// Renumberings returns the years that have given the lab a new number.
func (l Lab) Renumberings() []Year {
	return slices.DeleteFunc(slices.Clone(Years), func(y Year) bool {
		return y.Numbers[l.Name] == ""
	})
}

// PartIn returns what a year calls one of the lab's parts. A part without the lab's number, such
// as "beyond", has one name.
func (l Lab) PartIn(year int, part string) string {
	if part == l.Number {
		return cmp.Or(l.NumberIn(year), part)
	}
	if part == PartOf(part) && strings.HasPrefix(part, l.Number) {
		return Renumbered(part, l.NumberIn(year))
	}
	return part
}
