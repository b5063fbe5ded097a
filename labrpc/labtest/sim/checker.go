package sim

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/linear"
)

// A checker is the part of a [World] that classifies failed checks and keeps the first one.
type checker struct {
	declared []Kinds    // the arguments of [World.Declare], in order
	failure  *Violation // the failure that has ended the run, or nil

	histories   []*History
	finalChecks []func() *Violation // see [World.addFinalCheck]

	// blamed has the operations that the next failure is about: see [World.Blame].
	blamed []*linear.Operation
	// overlooked has the checks of [Live.Overlook]. The value is true once the check has failed.
	overlooked map[string]bool
}

// Declare classifies checks by name, for this run. It is needed for checks that are reported by
// name and are not about safety. It can also give a declared [Check] another class than safety,
// or, under [contract.Safety], make it count under any faults. Call it before one of these checks
// can fail.
func (w *World) Declare(kinds Kinds) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.checker.declared = append(w.checker.declared, kinds)
}

// classify returns the check with the class that it has in this run. If several calls of
// [World.Declare] give it a kind, the first one wins.
func (c *checker) classify(check Check) Check {
	if check.Kind == "" {
		check.Kind = contract.Safety
	}
	for _, kinds := range slices.Backward(c.declared) {
		for kind, names := range kinds {
			if !slices.Contains(names, check.Name) {
				continue
			}
			switch kind {
			case contract.Scripted:
				check.Scripted = true
			case contract.Safety:
				check.UnderAnyFaults = true
			default:
				check.Kind = kind
			}
		}
	}
	return check
}

// classify is [checker.classify] for a caller that does not hold w.mu.
func (w *World) classify(check Check) Check {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.checker.classify(check)
}

// Failed reports whether there is a violation.
func (w *World) Failed() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.checker.failure != nil
}

// fail handles a failed check. Usually that ends the run. But the failure is dropped if the check
// is overlooked, if added faults can cause it in correct code, or if the run has already ended.
// And the run goes on if it decides about a test of the course that does not make this check.
func (w *World) fail(check Check, b Breach) {
	check = w.classify(check)
	if w.sched.free && !countsInFreeRun(check) {
		check = CheckNotVacuous
		b = Breach{
			What:   contract.Say("the search for data races ended early: %s", b.What),
			Course: b.Course,
		}
	}
	blamed := w.takeBlamed()
	if w.overlooks(check.Name, b.What.String()) || w.excuse(check, b) {
		return
	}
	v := w.violationNow(check, b)
	v.Blamed = blamed

	w.mu.Lock()
	defer w.mu.Unlock()
	postpone := w.grading.course && !b.Course
	if w.ending.ended || (postpone && w.grading.postponed != nil) {
		return
	}
	w.addQuotes(v, check, w.mark(), b)
	w.explain(v)
	if postpone {
		w.grading.postponed = v
		return
	}
	w.checker.failure = v
	w.ending.end()
}

// violationNow returns the violation for a check that has just failed, without its quotes.
func (w *World) violationNow(check Check, b Breach) *Violation {
	v := w.newViolation(check, contract.Join("", b.What, w.stuckBoots()))
	v.At = w.Now()
	v.Failure.Finding = b.Finding
	v.Failure.Mistakes = w.mistakesBehind(check.Name)
	if b.Server != "" {
		v.Failure.Nodes = []string{b.Server}
	}
	if !w.sched.free { // a free run records no events
		v.Last = w.rec.last()
		v.Under = w.faults.active.List()
	}
	if len(v.Last) > 0 {
		v.Seq = v.Last[len(v.Last)-1].Seq
	}
	return v
}

// stuckBoots returns a line for each process that has been booting for a long time, with the place
// in the code where the process waits.
func (w *World) stuckBoots() contract.Message {
	const long = 10 * time.Second
	for p, began := range w.cluster.booting.Range {
		if p.(*Process).Alive() && w.Now()-began.(time.Duration) >= long {
			return w.bubble.Starting("sim.(*Machine).start")
		}
	}
	return contract.Message{}
}

// addFinalCheck registers a check that runs after the bubble has ended, and so can use real
// goroutines and timeouts. It returns nil if all is well.
func (w *World) addFinalCheck(check func() *Violation) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.checker.finalChecks = append(w.checker.finalChecks, check)
}

// judge returns the violation of a run that has ended, or nil if it has passed. leaked describes
// the goroutines that are still blocked.
func (w *World) judge(leaked string) *Violation {
	if v := w.checker.failure; v != nil {
		v.Earlier = w.grading.postponed
		return v
	}
	for _, check := range w.checker.finalChecks {
		if v := check(); v != nil {
			return w.placeAtEnd(v)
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
	if leaked != "" && !w.ending.cutShort { // a run that is cut short stops goroutines anywhere
		return w.violationAtEnd(checkNothingLeft,
			"%v after every process was stopped these goroutines still wait. Let them end, or "+
				"use the option labtest.MayLeak().%s", shutdownTime, leaked)
	}
	return w.checkQuotas()
}

// checkQuotas returns a violation if a counter has stayed below its [World.AtLeast], or nil. The
// quotas apply only to the scenario as it is written, with its own faults and all its steps.
func (w *World) checkQuotas() *Violation {
	counts := w.counters.all()
	quota, unmet := w.counters.unmetQuota()
	if !unmet || w.faults.override != nil || w.skippedAPart() || w.addedFaultsBegun() {
		return nil
	}
	return w.violationAtEnd(CheckNotVacuous,
		"%q happened %d times, but the scenario tests what it claims only if it "+
			"happens at least %d times", quota.Counter, counts[quota.Counter], quota.N)
}

// violationAtEnd returns the violation of a check that is made after the run.
func (w *World) violationAtEnd(check Check, format string, args ...any) *Violation {
	return w.placeAtEnd(w.newViolation(check, contract.Say(format, args...)))
}

// placeAtEnd gives a violation the time at which the run has ended, and completes it.
func (w *World) placeAtEnd(v *Violation) *Violation {
	v.At = w.ending.at
	v.Seq = w.rec.seq - 1
	v.Earlier = w.grading.postponed
	v.Failure.Mistakes = w.mistakesBehind(v.Check)
	w.explain(v)
	return v
}
