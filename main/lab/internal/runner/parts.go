package runner

import (
	"slices"

	"6.824/labrpc/labtest/contract"
)

// Missed returns the unwritten parts because of which some seeds have skipped a step.
func (s *Sums) Missed() []contract.Part {
	return slices.DeleteFunc(contract.Parts(),
		func(part contract.Part) bool { return s.Happened[part.Missed()] == 0 })
}
