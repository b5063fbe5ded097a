package skeleton

import "regexp"

// The Raft lab exists in two versions, from the courses of 2022 and 2025. They have different Go
// types, but share one test suite, assignment and tour. The shared texts and the grading rubric use
// the part names of 2022, which are 2A to 2D. In 2025, the same parts are called 3A to 3D.
const (
	raft2022 = "raft"
	raft2025 = "raft1"
)

// SuiteOf returns the name of the lab that provides the test suite, assignment and tour for lab.
// This is lab itself, except for the Raft lab of 2025.
func SuiteOf(lab string) string {
	if lab == raft2025 {
		return raft2022
	}
	return lab
}

// raftPartName matches a part name of 2022, either alone or at the end of a test name.
var raftPartName = regexp.MustCompile(`2([A-D])\b`)

// Renumber converts the names of parts and tests in text to the numbering of lab. For the Raft lab
// of 2025, "TestBasicAgree2B" becomes "TestBasicAgree3B". For other labs, text is unchanged.
func Renumber(lab, text string) string {
	if lab != raft2025 {
		return text
	}
	return raftPartName.ReplaceAllString(text, "3$1")
}

// YearOf returns the course year whose numbering the student's module in moduleDir uses. It returns
// 0 if the module uses the same numbering as the grading rubric.
func YearOf(moduleDir string) int {
	if LabOf(moduleDir) == raft2025 {
		return 2025
	}
	return 0
}
