package sim

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/bubble"
	"6.824/labrpc/labtest/linear"
)

// A checker is the part of a [World] that classifies failed checks and keeps the first one.
type checker struct {
	redeclared []Check    // the arguments of [World.Redeclare]
	failure    *Violation // the failure that ended the run, or nil

	histories   []*History          // checked for linearizability after the run
	finalChecks []func() *Violation // called after the run

	// blamed holds the clients' operations that the report on the next failure must show.
	blamed []*linear.Operation
	// overlooked holds the names of the checks that may fail without ending an interactive run.
	// The value is true once the check has failed.
	overlooked map[string]bool
}

// Redeclare replaces the declaration of a check in this run, as for a suite to which a shared
// check means something else. A failure keeps the citation with which it is reported. Call
// Redeclare before the check can fail.
func (w *World) Redeclare(check Check) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.checker.redeclared = append(w.checker.redeclared, check)
}

// classify returns check as it is declared in this run.
func (c *checker) classify(check Check) Check {
	for _, other := range c.redeclared {
		if other.Name == check.Name {
			check = other.Citing(check.Paper)
		}
	}
	if !slices.Contains(validKinds, check.Kind) {
		// The check has bypassed [CheckSet.Add]. A misspelt kind must not excuse its failures.
		check.Kind = contract.Safety
	}
	return check
}

// classify is [checker.classify] for a caller that does not hold w.mu.
func (w *World) classify(check Check) Check {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.checker.classify(check)
}

// Failed reports whether a failed check has ended the run.
func (w *World) Failed() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.checker.failure != nil
}

// fail records a failed check and ends the run, with these exceptions:
//
//   - The failure is ignored if the run has already ended, or if [Live.Overlook] names the check.
//   - If faults added by the user can cause the failure in correct code, only the scenario stops.
//   - If the run reproduces a test of the MIT course, and the original test does not make this
//     check, the failure is postponed until the end of the run.
//   - In a search for data races ([FreeRun]), only safety and setup checks count. Any other
//     failure makes the run inconclusive.
func (w *World) fail(check Check, b Breach) { w.recordFailure(check, b, untilEnd) }

// A validity says how long a failure may still become the verdict of its run.
type validity int

const (
	untilEnd     validity = iota
	evenAfterEnd          // for a failure that is known to have happened before the end
)

// recordFailure implements [World.fail].
func (w *World) recordFailure(check Check, b Breach, valid validity) {
	check = w.classify(check)
	if w.sched.freeRun && !countsInFreeRun(check) {
		check = CheckNotVacuous
		b = Breach{
			What:   contract.Say("the search for data races ended early: %s", b.What),
			Course: b.Course,
		}
	}
	blamed := w.takeBlamed()
	if w.tryOverlook(check.Name, b.What.String()) || w.tryExcuse(check, b) {
		return
	}
	if len(w.config.Faults) > 0 && !w.isOver() && w.isExcused(check, b) {
		b.What = contract.Say("%s\nThe file of faults may have upset the scenario's script. "+
			"To add faults without that risk, give the file to -lab.inject.", b.What)
	}
	v := w.violationNow(check, b)
	v.Blamed = blamed

	w.mu.Lock()
	defer w.mu.Unlock()
	postpone := w.grading.isCourseTest && !b.Course
	isTooLate := w.ending.ended && valid == untilEnd
	if isTooLate || (postpone && w.grading.postponed != nil) {
		return
	}
	w.addQuotes(v, check, w.journalMark(), b)
	w.addLocksAndStalls(v)
	if postpone {
		w.grading.postponed = v
		return
	}
	w.checker.failure = v
	w.ending.end()
}

// violationNow returns the violation for a check that has just failed, without quoted source
// lines.
func (w *World) violationNow(check Check, b Breach) *Violation {
	v := w.newViolation(check, contract.Join("", b.What, w.describeStuckBoots()))
	v.At = w.Now()
	v.Failure.Finding = b.Finding
	v.Failure.Mistakes = w.relevantMistakes(check.Name)
	if b.Server != "" {
		v.Failure.Nodes = []string{b.Server}
	}
	if !w.sched.freeRun { // A [FreeRun] records no events.
		v.Last = w.rec.last()
		v.Under = w.faults.active.List()
	}
	if len(v.Last) > 0 {
		v.Seq = v.Last[len(v.Last)-1].Seq
	}
	return v
}

// describeStuckBoots says where in the code each booting process is waiting. The message is empty
// unless some process has been booting for a long time.
func (w *World) describeStuckBoots() contract.Message {
	const maxBootTime = 10 * time.Second
	for p, began := range w.cluster.booting.Range {
		if p.(*Process).Alive() && w.Now()-began.(time.Duration) >= maxBootTime {
			return w.bubble.DescribeStarting("sim.(*Machine).start")
		}
	}
	return contract.Message{}
}

// addFinalCheck registers a check that runs after the simulation, outside of its synctest bubble,
// and so can use real timeouts. check returns nil if it passes.
func (w *World) addFinalCheck(check func() *Violation) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.checker.finalChecks = append(w.checker.finalChecks, check)
}

// finalVerdict makes the final checks of a run that has ended. It returns the violation to report,
// or nil if the run passed. end describes the goroutines that are still blocked.
func (w *World) finalVerdict(end bubble.Outcome) *Violation {
	if v := w.checker.failure; v != nil {
		v.Earlier = w.grading.postponed
		return v
	}
	for _, check := range w.checker.finalChecks {
		if v := check(); v != nil {
			return w.completeFinalViolation(v)
		}
	}
	if w.grading.postponed != nil {
		w.Count(contract.BeyondCourse)
		return w.grading.postponed
	}
	if v := w.possibleDeadlock(); v != nil {
		return v
	}
	if name := w.unknownSize(); name != "" {
		return w.violationAtEnd(CheckValidCase, "the scenario has no size %q", name)
	}
	if end.Leaked != "" && !w.ending.cutShort { // A run that was cut short is expected to leak.
		return w.violationAtEnd(checkNothingLeft,
			"%v after every process was stopped these goroutines still wait. Let them end, or "+
				"use the option labtest.MayLeak().%s", shutdownTime, end.Leaked)
	}
	if !end.Unchecked.IsZero() && !w.ending.cutShort {
		return w.violationAtEnd(CheckModelled, "%s", end.Unchecked)
	}
	return w.checkQuotas()
}

// checkQuotas returns a violation if a counter is below the minimum set by [World.AtLeast], or
// nil. The minimums apply only to the unmodified scenario, with its own faults and all its steps.
func (w *World) checkQuotas() *Violation {
	counts := w.counters.all()
	w.waiveQuotaOfStalls()
	quota, unmet := w.counters.unmetQuota()
	if !unmet {
		return nil
	}
	scenarioWasModified := w.faults.override != nil || w.hasSkippedSteps() ||
		w.addedFaultsBegun() || (w.added != nil && w.added.stoppedEarly.Load())
	if scenarioWasModified {
		return nil
	}
	return w.violationAtEnd(CheckNotVacuous,
		"%q happened %d times, but the scenario tests what it claims only if it "+
			"happens at least %d times", quota.Counter, counts[quota.Counter], quota.N)
}

// violationAtEnd returns the violation of a check that is made after the run.
func (w *World) violationAtEnd(check Check, format string, args ...any) *Violation {
	return w.completeFinalViolation(w.newViolation(check, contract.Say(format, args...)))
}

// completeFinalViolation sets the time of v to the end of the run, and returns v. It also adds the
// likely causes: a postponed failure, misused RPCs, lock waits and goroutine delays.
func (w *World) completeFinalViolation(v *Violation) *Violation {
	v.At = w.ending.at
	v.Seq = w.rec.seq - 1
	v.Earlier = w.grading.postponed
	v.Failure.Mistakes = w.relevantMistakes(v.Check)
	w.addLocksAndStalls(v)
	return v
}
