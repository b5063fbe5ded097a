package triage

import (
	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/runner"
)

// attempt calls a step that explains a failure. If it panics, the report gets a line that says so,
// and the verdict is printed all the same.
func attempt(f runner.FailedSeed, step func()) {
	defer survive(f)
	step()
}

// survive, deferred, does the same for the calling function.
func survive(f runner.FailedSeed) {
	if p := recover(); p != nil {
		f.Missing = contract.Join("\n", f.Missing,
			contract.Say("a part of this report is missing, because of a bug in lab: %v", p))
	}
}
