// Package export writes grades in formats for other programs: CSV for spreadsheets, JUnit XML for
// CI systems, and HTML for browsers.
package export

// Each of these strings occurs near the beginning of one export format. They identify an existing
// file as an earlier export, which is safe to overwrite.
const (
	CSVMark   = "student,lab,points,of"
	JUnitMark = "<testsuites"
	PageMark  = "<title>Grades</title>"
)
