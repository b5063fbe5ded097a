package skeleton

// YearOf returns the year whose names of parts and tests the assignment of a module has, 0 if they
// are those of the rubric: see [Renumber].
func YearOf(module string) int {
	if LabOf(module) == "raft1" {
		return 2025
	}
	return 0
}
