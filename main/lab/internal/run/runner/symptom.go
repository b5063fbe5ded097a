package runner

import (
	"fmt"
	"regexp"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// A Symptom is the fingerprint of a failure. Failures with equal symptoms count as duplicates.
type Symptom struct {
	// FirstCheck is the name of the first check that the run violated.
	FirstCheck string
	// Location is the source location that the report blames, or "". For a liveness failure it
	// names only the file and the function, without a line.
	Location string
	// Text is the failure's message, usually with its numbers masked. It is set only if the check
	// and the location are not enough to tell failures apart.
	Text string
	// SecondCheck is the name of a second check that failed later in the run, or "".
	SecondCheck string
}

// Symptom returns the failure's symptom. Once [GroupByCause] has seen the failure, the symptom
// stays the same even if the report is replaced.
func (f *Failure) Symptom() Symptom {
	if f.pinnedSymptom != nil {
		return *f.pinnedSymptom
	}
	report := f.Report()
	symptom := Symptom{FirstCheck: f.FirstCheck()}
	if report.Then != nil {
		symptom.SecondCheck = report.Then.Check
	}

	message := report.What.String()
	line, hasLine := BlamedLine(&report.Failure)
	switch {
	case isGenericCheck(symptom.FirstCheck):
		symptom.Text = maskNumbers(message)
	case hasLine && report.Kind == contract.Liveness:
		symptom.Location = line.File + " " + line.Func
	case hasLine:
		symptom.Location = BlamedLocation(&report.Failure)
	case f.Class == Race && raceLocation(message) != "":
		symptom.Location = raceLocation(message)
	case f.PanickedOrDied():
		symptom.Location = crashLocation(message)
		if symptom.Location == "" {
			symptom.Text = f.crashReason()
		}
	}
	return symptom
}

// isGenericCheck reports whether name is a check that many unrelated assertions share.
func isGenericCheck(name string) bool {
	return name == sim.CheckTestPasses.Name || name == sim.CheckAssertion.Name
}

// crashReason returns the text that identifies a crash without a useful stack trace.
func (f *Failure) crashReason() string {
	message := f.Report().What.String()
	lines := strings.Split(message, "\n")
	if f.ProcessDied() && len(lines) > 1 {
		return maskNumbers(lines[1]) // The first line gives only the exit status.
	}
	return message
}

var digits = regexp.MustCompile(`\d+`)

// maskNumbers replaces each number by 0, so that "term 3" and "term 12" become equal.
func maskNumbers(text string) string { return digits.ReplaceAllString(text, "0") }

// BlamedLine returns the source line that failure blames, which is the first line that it quotes.
// It returns false if the failure quotes no code.
func BlamedLine(failure *contract.Failure) (contract.SourceLine, bool) {
	for _, quote := range failure.Code {
		if len(quote.Lines) > 0 { // A quote may consist of only a heading.
			return quote.Lines[0], true
		}
	}
	return contract.SourceLine{}, false
}

// BlamedLocation returns the file, line and function of the [BlamedLine], as in "raft.go:120
// RequestVote". It returns "" if the failure quotes no code.
func BlamedLocation(failure *contract.Failure) string {
	if line, ok := BlamedLine(failure); ok {
		return fmt.Sprintf("%s:%d %s", line.File, line.Line, line.Func)
	}
	return ""
}
