package runner

import (
	"slices"

	"6.824/labrpc/labtest/contract"
)

// Missed returns the unwritten parts for lack of which some seeds have left something out.
func (s *Sums) Missed() []contract.Part {
	return slices.DeleteFunc(contract.Parts(),
		func(part contract.Part) bool { return s.Happened[part.Missed()] == 0 })
}
