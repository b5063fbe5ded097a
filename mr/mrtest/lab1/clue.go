package lab1

import (
	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/system"
)

// A clue is an observation that may explain a failure. It becomes one line of the report, such as
//
//	at 12.3s, worker/1 empties mr-3-7, which worker/0 has written (worker.go:60)
//
// The rules that produce clues are in the files explain_*.go. Each rule returns its clues with the
// most likely cause first, and returns nil if it does not apply.
type clue struct {
	// Action says which process did what, and when. It is zero for a clue about the whole job.
	system.Action
	// text describes the action without naming the process, as in "removes mr-3-7". For a clue
	// about the whole job, it is a complete sentence.
	text      contract.Message
	fact      contract.Fact // selects a hint for the user; may be zero
	inputFile string        // the input of the map task that the clue is about, if known

	// quote adds the source lines behind the clue to the report. If quote is nil, the report
	// quotes the line of the action's step.
	quote func(*quoter)

	isInTimeline  bool // the report's timeline already shows the action
	textHasPlace  bool // text already names the step's source line
	textHasRPC    bool // text already names the relevant RPC, so the report adds no other
	isKill        bool // the clue says that the process was killed
	isWorkerState bool // the clue is a result of [job.describeWorkers]
}

// quoteNothing is the quote function of a clue that only gives context, and blames no code.
func quoteNothing(*quoter) {}

// textWithPlace returns the text and its source line, as in "removes mr-3-7 (worker.go:60)".
func (c clue) textWithPlace() contract.Message {
	if c.textHasPlace || c.Step.Line().File == "" {
		return c.text
	}
	return contract.Say("%s (%v)", c.text, c.Step.Line())
}

// sentence returns the whole clue, as in "worker/1 removes mr-3-7 (worker.go:60)".
func (c clue) sentence() contract.Message {
	if c.By == nil {
		return c.text
	}
	return contract.Join(" ", contract.Verbatim(c.By.Name), c.textWithPlace())
}

// duplicates reports whether c is about the same action as an earlier clue, or only says that a
// worker has exited at the same line.
func (c clue) duplicates(earlier clue) bool {
	if c.By == nil {
		return false
	}
	isSameExit := c.isWorkerState && c.Step.Op == system.Exiting && c.Step == earlier.Step
	return isSameExit || c.Action == earlier.Action
}
