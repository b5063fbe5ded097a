package play

import (
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/sim"
)

// The values of [Verdict.State]. Any state other than VerdictOK ends the run.
const (
	VerdictOK      = "ok"     // no check has failed so far
	VerdictBroken  = "broken" // a check has failed
	VerdictWon     = "won"    // the user has solved the challenge
	VerdictAtLimit = "full"   // the run has become too long to continue or to check
)

// A Verdict is the outcome of a run so far.
type Verdict struct {
	State string        `json:"state"`
	Check string        `json:"check,omitempty"` // name of the failed check
	Paper string        `json:"paper,omitempty"` // the section of a paper that states the rule
	Text  string        `json:"text,omitempty"`  // description of the failure
	Code  string        `json:"code,omitempty"`  // the lines of the user's code that caused it
	At    time.Duration `json:"at,omitempty"`    // virtual time of the decision
	Seq   int           `json:"seq,omitempty"`   // sequence number of the deciding event
}

// updateVerdict evaluates the checks, the goal and the limits. The world must not be running.
func (r *run) updateVerdict() {
	if r.hasExited() { // the world only exits on its own if it hangs
		r.setVerdict(Verdict{State: VerdictBroken, Check: sim.TimeGoesOn, Text: r.hangReport})
		return
	}
	if r.hasUncheckedReturns() {
		r.checkLinearizability()
	}
	r.callInWorld(func() {
		if violation := r.world.live.Violation(); violation != nil {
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

// checkLinearizability checks the clients' operations so far, and sets the verdict on failure.
func (r *run) checkLinearizability() {
	r.numReturnsChecked = r.recorder.numReturns
	failure, orders := r.world.live.Linearize(realTimeLimit)
	r.unreportedOrders = orders

	if strings.HasPrefix(failure, "undecided") {
		// The checker has timed out on too many concurrent operations, which is not a bug.
		r.setVerdict(Verdict{State: VerdictAtLimit, Text: failure})
	} else if failure != "" && !r.isFinalPause {
		r.setVerdict(Verdict{State: VerdictBroken, Check: sim.CheckLinearizable.Name,
			Text: failure})
	}
}

// verdictFor converts a failed check of the simulator to a verdict.
func verdictFor(violation *sim.Violation) Verdict {
	lines := append([]string{violation.Text, violation.Locks}, violation.Mistakes...)
	verdict := Verdict{
		State: VerdictBroken,
		Check: violation.Check,
		Paper: violation.Paper,
		Text:  strings.TrimSpace(strings.Join(lines, "\n")),
		Code:  violation.Code,
		Seq:   violation.Seq,
	}

	// A client that receives a wrong answer fails its check before the answer's arrival is
	// recorded. The violation then points at an older event, so let setVerdict choose the latest.
	events := violation.Last
	if len(events) > 0 && events[len(events)-1].At < violation.At {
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
