package export

// Texts near the beginning of each export, by which an earlier one is recognized.
const (
	CSVMark   = "student,lab,points,of"
	JUnitMark = "<testsuites"
	PageMark  = "<title>Grades</title>"
)
