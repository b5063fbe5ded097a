package sim

import (
	"fmt"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/linear"
)

// A Violation describes the failed check that ended a run. Later failures are not recorded, since
// they are usually its consequences.
type Violation struct {
	Check string        // the name of the failed check
	Paper string        // the section of a paper that states the property, or ""
	At    time.Duration // the virtual time of the failure
	Seq   int           // the number of the last event before the violation
	Last  []Event       // the last events before the violation
	Under []fault.Fault // the faults that were active at the time

	Blamed []*linear.Operation // the clients' operations that it is about, if they are known

	// Earlier, if not nil, is a previous failure after which the run continued, because the MIT
	// course's own test does not make that check. The earlier failure is the probable cause of
	// this violation.
	Earlier *Violation

	// Failure says what was observed, and what is known about the cause.
	Failure contract.Failure
}

func (v *Violation) Error() string { return fmt.Sprintf("%s: %s", v.Check, v.Failure.What) }

// newViolation returns a violation of check with the given description, and no other details yet.
func (w *World) newViolation(check Check, description contract.Message) *Violation {
	failure := contract.Failure{
		Check: check.Name,
		Kind:  w.classify(check).Kind,
		Paper: check.Paper,
		What:  description,
	}
	return &Violation{Check: check.Name, Paper: check.Paper, Failure: failure}
}

// fillFailure sets those fields of v.Failure that follow from others.
func (v *Violation) fillFailure() {
	v.Failure.Errors = inEnglish(v.Failure.Mistakes)
	v.Failure.Event = v.Seq
}
