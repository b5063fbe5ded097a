package course

import (
	"regexp"
	"strings"
)

// The names of the course's tests end with the part of the lab that they belong to. The lab
// numbers vary by year: TestBackup2B of 2023 is TestBackup3B in 2024.

var (
	// partSuffix matches the part at the end of a test's name.
	partSuffix = regexp.MustCompile(`\d[A-D]$`)

	// testAffixes matches the prefix "Test" and the part, with any underscore before the part.
	testAffixes = regexp.MustCompile(`^Test|_?\d[A-D]$`)
)

// PartOf returns the part in a test's name, such as "2B" for TestBackup2B, or "" if there is none.
func PartOf(test string) string { return partSuffix.FindString(test) }

// PartLetter returns the letter of the part in a test's name, such as "B" for TestBackup2B, or ""
// if there is none.
func PartLetter(test string) string {
	return strings.TrimLeft(PartOf(test), "0123456789")
}

// SameTest reports whether a and b name the same test, possibly in different years.
func SameTest(a, b string) bool { return baseTestName(a) == baseTestName(b) }

// baseTestName returns a test's name without its prefix and its part, such as "Backup" for
// TestBackup2B.
func baseTestName(test string) string { return testAffixes.ReplaceAllString(test, "") }
