package play

import (
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/sim"
)

// A VerdictState classifies the outcome of a run.
type VerdictState string

// The states of a verdict. Any state other than VerdictOK ends the run.
const (
	VerdictOK      VerdictState = "ok"     // no check has failed so far
	VerdictBroken  VerdictState = "broken" // a check has failed
	VerdictWon     VerdictState = "won"    // the user has solved the challenge
	VerdictAtLimit VerdictState = "full"   // the run has become too long to continue or to check
)

// A Verdict is the outcome of a run so far.
type Verdict struct {
	State    VerdictState  `json:"state"`
	Check    string        `json:"check,omitempty"` // name of the failed check
	Citation string        `json:"paper,omitempty"` // the section of a paper that states the rule
	Text     string        `json:"text,omitempty"`  // description of the failure
	Code     string        `json:"code,omitempty"`  // the source lines that caused the failure
	At       time.Duration `json:"at,omitempty"`    // virtual time of the decision
	Seq      int           `json:"seq,omitempty"`   // sequence number of the deciding event
}

// updateVerdict ends the run if a check failed, the challenge's goal was reached, or the run hit
// its limit on time or events. The simulation must be paused or have exited.
func (r *run) updateVerdict() {
	if r.hasExited() { // the simulator exits early only if the simulated code hangs
		r.setVerdict(Verdict{State: VerdictBroken, Check: sim.TimeGoesOn, Text: r.hangReport})
		return
	}
	if r.hasUncheckedReturns() {
		r.checkLinearizability()
	}
	r.callInWorld(func() {
		if violation := r.world.simControl.Violation(); violation != nil {
			r.setVerdict(verdictFor(violation))
		} else if r.goalReached {
			r.setVerdict(Verdict{State: VerdictWon})
		}
	})
	if r.isAtLimit() {
		r.setVerdict(Verdict{State: VerdictAtLimit})
	}
}

// hasUncheckedReturns reports whether a client operation has returned since the last
// linearizability check.
func (r *run) hasUncheckedReturns() bool { return r.numReturnsChecked < r.recorder.numReturns }

// checkLinearizability checks the clients' operations so far, and saves their linearizations for
// the web page. A failure sets the verdict, unless the simulation already ended for another
// reason.
func (r *run) checkLinearizability() {
	r.numReturnsChecked = r.recorder.numReturns
	failure, orders := r.world.simControl.Linearize(realTimeLimit)
	r.newLinearizations = orders

	if strings.HasPrefix(failure, "undecided") {
		// The checker timed out on too many concurrent operations, which is not a bug.
		r.setVerdict(Verdict{State: VerdictAtLimit, Text: failure})
	} else if failure != "" && !r.isFinalPause {
		r.setVerdict(Verdict{State: VerdictBroken, Check: sim.CheckLinearizable.Name,
			Text: failure})
	}
}

// verdictFor converts a failed check of the simulator to a verdict.
func verdictFor(violation *sim.Violation) Verdict {
	failure := &violation.Failure
	lines := append([]string{failure.What.String(), failure.Locks.String()}, failure.Errors...)
	verdict := Verdict{
		State:    VerdictBroken,
		Check:    violation.Check,
		Citation: violation.Paper,
		Text:     strings.TrimSpace(strings.Join(lines, "\n")),
		Code:     failure.CodeIn(nil),
		Seq:      violation.Seq,
	}

	// A client checks a reply before the reply's arrival is recorded. If that check fails,
	// violation.Seq refers to an older, unrelated event. Clear Seq, so that setVerdict uses the
	// latest event.
	recentEvents := violation.Last
	if len(recentEvents) > 0 && recentEvents[len(recentEvents)-1].At < violation.At {
		verdict.Seq = 0
	}
	return verdict
}

// setVerdict ends the run with verdict, unless the run has ended already. A failed check counts as
// a win if the challenge was to break it. A zero verdict.Seq stands for the latest event.
func (r *run) setVerdict(verdict Verdict) {
	if r.verdict.State != VerdictOK {
		return
	}
	if slices.Contains(r.setup.TargetChecks, verdict.Check) {
		verdict.State = VerdictWon
	}
	if verdict.Seq == 0 {
		verdict.Seq = r.recorder.historyLen - 1
	}
	verdict.At = r.now
	r.verdict = verdict
}
