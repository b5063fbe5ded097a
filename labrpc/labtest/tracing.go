package labtest

import (
	"os"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/repeat"
	"6.824/labrpc/labtest/trace"
)

// A trace is a file with all events of a run. Recording it is slow, so a seed normally runs
// without a trace. If the seed fails, it runs a second time with tracing on. With -lab.trace, the
// first run is traced already.

// startTrace creates the run's trace file in dir.
func (r *runner) startTrace(dir string) (*traceFile, error) {
	header := trace.Header{
		Suite:    r.suite.Name,
		Scenario: r.scenario.Name,
		Seed:     r.seed,
		Doc:      r.scenario.Doc,
		Paper:    r.scenario.Paper,
		Again:    reproCommand(r),
		Setting:  faultSetting(),
	}
	replaysRequests := r.plan != nil && r.plan.Played
	return newTrace(r.tracePath(dir), header, r.newStory(replaysRequests))
}

// finishTrace completes and closes a run's trace. After a violation it also sets res.timeline, the
// list of noteworthy events for the failure report.
//
// The report gets a full screen of the timeline if the suite writes its own entries about faults,
// or if a client got a wrong answer. Otherwise the report gets only the last lines. When results
// go to another program (-lab.results), the report has those lines only if they show a possible
// cause. If not, they go into res.LeadUp, so that the program can translate and show them.
func (r *runner) finishTrace(recording *traceFile, res *result) error {
	recording.story.conclude(res)
	failed := res.violation != nil
	likelyToBeViewed := failed || userChoseOneSeed() || *flags.pageDir != ""
	if likelyToBeViewed {
		recording.writeDetails(res.outcome.Orders())
	}

	if failed {
		if r.suite.TellsFaults || res.wrongAnswer() != nil {
			res.timeline = recording.story.screenful(res)
		} else if printsReports() || recording.story.showsCause {
			res.timeline = recording.story.tail(res)
		} else {
			res.LeadUp = recording.story.leadUp()
		}
	}
	return recording.close(newFooter(res.Digest, res.violation))
}

// failWithTrace records a trace of a run that violated a check, and marks the run as failed. The
// failure report includes the trace's path.
func (r *runner) failWithTrace(res *result) {
	began := time.Now()
	files := r.collectEvidence(res)
	res.traceTime = time.Since(began)

	res.fail(r, res.violation, files)
	res.replaceEventsWithTimeline()
}

// collectEvidence writes the trace of a failed run and, where applicable, its fault schedule and
// web page. It writes nothing if traces are turned off. Any problem with the trace is appended to
// the description of the violation.
func (r *runner) collectEvidence(failed *result) evidence {
	dir := traceDir()
	if dir == os.DevNull {
		return evidence{}
	}

	failure := &failed.violation.Failure
	wasTraced := *flags.traceDir != ""
	if !wasTraced {
		remark := r.traceFailure(dir, failed)
		failure.What = contract.Join("\n", failure.What, remark)
	}
	if failed.traceErr != nil {
		if failed.outcome.Violation != nil { // Otherwise traceErr is itself the failure.
			failure.What = contract.Say("%s\n(There is no trace: %v.)",
				failure.What, failed.traceErr)
		}
		return evidence{}
	}

	files := evidence{tracePath: r.tracePath(dir)}
	// A saved schedule would include the faults of -lab.inject, which a rerun would add again.
	if r.addedFaults.IsZero() {
		files.schedulePath = failed.saveSchedule(files.tracePath)
	}
	if wasTraced {
		files.pagePath = renderPage(files.tracePath)
	}
	return files
}

// maxEventsAfterViolation limits the tracing of a run that continues after its first violation. If
// more events than this follow, the trace stops at the violation. A bug may set off a storm of
// retries that would take minutes to trace.
const maxEventsAfterViolation = 100_000

// traceFailure runs a failed seed again to write its trace to dir. Details that only a traced run
// collects, such as the timeline, are copied into the result of the failed run. It returns a
// remark for the report if the trace differs from the first run.
func (r *runner) traceFailure(dir string, failed *result) contract.Message {
	tracer := *r
	tracer.linearizabilityTimeout = 0 // Use the simulator's default.
	if failed.isUndecided() {
		// The linearizability check timed out and would do so again, so give it little time.
		tracer.linearizabilityTimeout = timing.firstCheckTimeout
	}

	first := firstViolation(failed.violation)
	if failed.Events-first.Seq > maxEventsAfterViolation {
		shortTracer := tracer
		shortTracer.stopAtFirstViolation = true
		rerun := shortTracer.runOnce(dir, nil)
		v := rerun.violation
		isSameViolation := v != nil && v.Check == first.Check && v.Seq == first.Seq
		if isSameViolation {
			copyTracedDetails(first, v)
			failed.traceErr = rerun.traceErr
			failed.LeadUp = rerun.LeadUp
			return contract.Say("(The trace ends with the first rule that broke.)")
		}
	}

	rerun := r.retryUntilFailure(failed.violation.Check, func() *result {
		return tracer.runOnce(dir, nil)
	})
	failed.traceErr = rerun.traceErr
	if rerun.Digest == failed.Digest {
		copyTracedDetails(failed.violation, rerun.violation)
		failed.timeline = rerun.timeline
		failed.LeadUp = rerun.LeadUp
	}
	if rerun.traceErr != nil {
		return contract.Message{}
	}
	return r.describeRerun(failed, rerun)
}

// describeRerun says how the traced rerun differs from the failed run. The message is empty if
// there is no difference worth mentioning.
func (r *runner) describeRerun(failed, rerun *result) contract.Message {
	// Even nondeterministic code repeats exactly if the binary was built with the patched, seeded
	// Go runtime.
	shouldBeIdentical := !r.suite.MayDiffer || repeat.Seeded()
	switch {
	case rerun.outcome.OverBudget:
		return contract.Say("(The trace is of a second run, which was cut off.)")
	case rerun.isFrozen():
		return contract.Say("(The trace is of a second run, in which virtual time stopped.)")
	case rerun.violation == nil:
		return contract.Say("(The trace is of a second run of this seed, which did not fail.)")
	case rerun.violation.Check != failed.violation.Check:
		return contract.Say("(The trace is of a second run of this seed, "+
			"which failed another check: %s.)", contract.Term(rerun.violation.Check))
	case shouldBeIdentical && rerun.Digest != failed.Digest:
		return contract.Say("(The trace is of a second run of this seed with another history: "+
			"digests %s and %s.)", failed.Digest, rerun.Digest)
	}
	return contract.Message{}
}
