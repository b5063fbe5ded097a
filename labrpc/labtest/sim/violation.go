package sim

import (
	"fmt"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/linear"
)

// Violation is the first thing that went wrong in a run. The rest would be its consequences.
type Violation struct {
	Check string        // the invariant or condition that does not hold
	Paper string        // the section that states the check, "" if none does
	Text  string        // what was observed
	At    time.Duration // virtual time
	Seq   int           // the number of the last event before the violation
	Last  []Event       // the last events before the violation
	Under []fault.Fault // the faults that were active

	// Mistakes are a likely cause: calls that could never succeed, such as those of an unknown
	// method, and labgob's warnings.
	Mistakes []string

	Blamed []*linear.Operation // the clients' operations that Text is about, if they are known

	Stalls string // between which lines goroutines stalled, "" if none did
	Locks  string // why a goroutine has long been waiting for a lock, "" if none is known to
	Code   string // the lines of the code under test that led there, "" if none are known

	// Earlier is a check beyond the course that failed before this one, or nil: see
	// [World.ViolateBeyond]. This violation probably follows from that one.
	Earlier *Violation

	// Failure is the violation as a value. Text, Stalls, Locks and Code are its parts in English.
	Failure contract.Failure
}

func (v *Violation) Error() string { return fmt.Sprintf("%s: %s", v.Check, v.Text) }

// newViolation returns a violation that has only its check and what was observed.
func (w *World) newViolation(check Check, what contract.Message) *Violation {
	failure := contract.Failure{
		Check: check.Name,
		Kind:  w.classify(check).Kind,
		Paper: check.Paper,
		What:  what,
	}
	return &Violation{Check: check.Name, Paper: check.Paper, Failure: failure}
}

// complete fills in the fields that v and v.Failure have in common, such as the English texts.
func (v *Violation) complete() {
	f := &v.Failure
	v.Text = f.What.String()
	v.Code = f.CodeIn(nil)
	v.Stalls = f.Stalls.String()
	v.Locks = f.Locks.String()
	v.Mistakes = inEnglish(f.Mistakes)
	f.Errors = v.Mistakes
	f.Event = v.Seq
}
