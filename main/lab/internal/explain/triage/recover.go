package triage

import (
	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/runner"
)

// runRecovering runs one step of the investigation of f. If the step panics, the panic becomes a
// note in the report of f. A bug in lab's analysis must not prevent the test results from being
// printed.
func runRecovering(f runner.FailedSeed, step func()) {
	defer recoverIntoReport(f)
	step()
}

// recoverIntoReport recovers from a panic, and notes in the report of f that the report is
// incomplete. It must be called directly by a defer statement.
func recoverIntoReport(f runner.FailedSeed) {
	if value := recover(); value != nil {
		note := contract.Say("a part of this report is missing, because of a bug in lab: %v",
			value)
		f.MissingNote = contract.Join("\n", f.MissingNote, note)
	}
}
