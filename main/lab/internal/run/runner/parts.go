package runner

import (
	"slices"

	"6.824/labrpc/labtest/contract"
)

// Missed returns the unwritten parts because of which some seeds have skipped a step. The parts
// that the job leaves out on purpose are not among them.
func (t *Tally) Missed() []contract.Part {
	return slices.DeleteFunc(contract.Parts(), func(part contract.Part) bool {
		return t.Happened[part.Missed()] == 0 || slices.Contains(t.Job.Binary.Without, part)
	})
}
