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
	Text  string        // what was observed
	At    time.Duration // the virtual time of the failure
	Seq   int           // the number of the last event before the violation
	Last  []Event       // the last events before the violation
	Under []fault.Fault // the faults that were active at the time

	// Mistakes lists likely causes: RPCs that could never succeed, such as calls of an unknown
	// method, and labgob's warnings.
	Mistakes []string

	Blamed []*linear.Operation // the clients' operations that Text is about, if they are known

	Stalls string // where in the code the simulator delayed goroutines, or ""
	Locks  string // why a goroutine was blocked on a lock for a long time, or ""
	Code   string // the source lines that led to the failure, or "" if they are unknown

	// Earlier, if not nil, is a previous failure after which the run continued, because the MIT
	// course's own test does not make that check. The earlier failure is the probable cause of
	// this violation.
	Earlier *Violation

	// Failure is the structured, translatable form of the violation. Text, Stalls, Locks and Code
	// are English renderings of its fields.
	Failure contract.Failure
}

func (v *Violation) Error() string { return fmt.Sprintf("%s: %s", v.Check, v.Text) }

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

// syncWithFailure renders the messages of v.Failure into the English fields of v, and copies the
// mistakes and the event number back to v.Failure.
func (v *Violation) syncWithFailure() {
	f := &v.Failure
	v.Text = f.What.String()
	v.Code = f.CodeIn(nil)
	v.Stalls = f.Stalls.String()
	v.Locks = f.Locks.String()
	v.Mistakes = inEnglish(f.Mistakes)
	f.Errors = v.Mistakes
	f.Event = v.Seq
}
