package labtest

import (
	"strings"
	"testing"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/trace"
)

// This file replays a case, which is a file that reproduces one failure. A case holds the seed,
// the faults and the client requests of a run, and the name of the check that failed.

// replay runs the case at path and reports the result to t. It skips t if the case does not belong
// to sc.
func (s *Suite) replay(t *testing.T, sc Scenario, path string) {
	t.Helper()
	c, err := shrink.LoadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.validateCase(c); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	if s.currentName(c.Scenario) != sc.Name {
		t.Skipf("%s is a case of %s", path, c.Scenario)
	}

	res := s.runCase(t, sc, c, path)
	if *flags.digest {
		printDigest(t, res)
	}
	switch {
	case !res.OK:
		t.Error(res.plainReport())
	case res.stoppedEarly && printsReports(): // A bare PASS would claim too much.
		printNow(t, res.Replayed)
	default:
		t.Log(res.Replayed)
	}
	writeResult(t, &res.Result)
}

// validateCase returns an error if the suite can't run c.
func (s *Suite) validateCase(c *shrink.Case) error {
	if c.Suite != s.Name {
		return c.Errorf("the case belongs to the suite %s, not to %s", c.Suite, s.Name)
	}
	i := s.indexOf(s.currentName(c.Scenario))
	if i < 0 {
		return c.Errorf("the suite %s has no scenario %q (any more)", s.Name, c.Scenario)
	}
	// A "played" case lists client requests, and replaying them requires Scenario.Play.
	if c.Played && s.Scenarios[i].Play == nil {
		return c.Errorf(`clients of %s can't be played, so the case can't be "played"`, c.Scenario)
	}
	return nil
}

// runCase runs c, which was read from path. The result has a report even if the run passes.
func (s *Suite) runCase(t *testing.T, sc Scenario, c *shrink.Case, path string) *result {
	if sc.ReplaysToEnd && !c.Played {
		c = c.Clone()
		c.Until = 0
	}
	r := &runner{
		t:              t,
		suite:          s,
		scenario:       sc.withDefaultLimit(),
		seed:           c.Seed,
		plan:           c.Planned(),
		unwrittenParts: c.Without,
		addedFaults:    c.Added,
		reproOverride:  replayCommand(t.Name(), path),
	}
	var res *result
	s.withWorldSlot(func() { res = r.runAttempts(c.Check) })
	res.stoppedEarly = res.endedCleanly() && c.Until > 0 && res.outcome.Ended >= c.Until
	r.reportCase(c, res)

	if sc.Breaks { // The scenario is expected to violate the check.
		res.OK = r.isExpectedViolation(res.violation) && res.violation.Check == c.Check
	} else {
		res.OK = res.endedCleanly()
	}
	if res.OK {
		return res
	}

	res.Failure = res.Replayed
	if res.isFrozen() {
		res.Class = contract.Freeze
		res.Check = freezeViolation(res).Check
	} else if res.violation != nil {
		res.Class = classOf(res.violation.Check)
		res.Check = res.violation.Check
	}
	return res
}

// runAttempts runs a case as often as [runner.retryUntilFailure] allows. The result is a passing
// one only if no attempt has failed, whichever the check.
func (r *runner) runAttempts(check string) *result {
	var verdict *result
	r.retryUntilFailure(check, func() *result {
		attempt := r.runOnce(*flags.traceDir, nil)
		if verdict == nil || verdict.endedCleanly() || !attempt.endedCleanly() {
			verdict = attempt
		}
		return attempt
	})
	return verdict
}

// reportCase builds the report for a run of c. It stores the report in res.Report, and its text in
// res.Replayed. The report of a failure includes a timeline of events. If that timeline is
// abridged, reportCase also stores the complete timeline in res.WholeStory.
func (r *runner) reportCase(c *shrink.Case, res *result) {
	title := contract.Say("%s seed=%d: %s", c.Name(), c.Seed, c.Summary())
	res.Report = &contract.Report{Title: title}
	if res.isFrozen() {
		res.Report.Code = res.outcome.FrozenAt
		res.Report.Add(contract.FrozenField, res.outcome.FrozenBy)
		res.Replayed = reportText(res.Report)
		return
	}

	var shortTimeline, wholeTimeline contract.Field
	switch {
	case res.stoppedEarly:
		res.Report.Check = c.Check
		res.Report.Remark = contract.Say("holds until %s, where the case ends;\n"+
			"the whole seed may still fail", trace.ShortStamp(res.outcome.Ended))
	case res.violation == nil:
		res.Report.Check = c.Check
		res.Report.Remark = contract.Say("holds")
	default:
		if *flags.breakAt == 0 { // A second run would stop at the debugger's breakpoints again.
			shortTimeline, wholeTimeline = r.rerunForTimeline(c, res)
		}
		res.Report = newReport(title, res.violation)
		if !failedCheck(res.violation, c.Check) {
			res.Report.Remark = contract.Say("(the file says %s)", contract.Term(c.Check))
		}
	}
	res.Report.Add(contract.DigestField, r.compareDigests(c, res))

	command := contract.NewField(contract.AgainField, contract.Verbatim(r.reproOverride))
	if wholeTimeline.Text(nil) != shortTimeline.Text(nil) {
		res.WholeStory = wholeTimeline.Lines
	}
	res.Report.More = append(res.Report.More, shortTimeline, command)
	if res.stoppedEarly {
		res.Report.Add(contract.WholeField, contract.Verbatim(r.wholeSeedCommand(c)))
	}
	res.Replayed = reportText(res.Report)
}

// wholeSeedCommand returns the command that runs the seed from which c was made.
func (r *runner) wholeSeedCommand(c *shrink.Case) string {
	seedRunner := *r
	seedRunner.reproOverride = ""
	command := reproCommand(&seedRunner)

	// The flags that the case has brought along are still missing.
	if *flags.reproCommand == "" {
		for _, part := range c.Without {
			command += " -lab.unwritten=" + string(part)
		}
		return command
	}
	if !c.Added.IsZero() {
		command += " -inject " + shell.Quote(c.Added.String())
	}
	for _, part := range c.Without {
		command += " -without " + string(part)
	}
	return command
}

// reportText returns report in English, without the final newline.
func reportText(report *contract.Report) string { return strings.TrimSuffix(report.In(nil), "\n") }

// rerunForTimeline runs a failed case again, and returns an abridged and a complete version of its
// timeline. The second run collects extra details, such as quoted code. If both runs had the same
// events, these details are copied to failed.violation.
func (r *runner) rerunForTimeline(c *shrink.Case, failed *result) (short, whole contract.Field) {
	timeline, rerun := r.runWithTimeline(c, "")
	short = timeline.screenful(rerun)
	whole = timeline.reportField(rerun, len(timeline.lines))

	isRegressionTest := *flags.replay == ""
	if isRegressionTest && printsReports() {
		short = timeline.tail(rerun)
	}
	if rerun.Digest == failed.Digest {
		copyTracedDetails(failed.violation, rerun.violation)
	}
	return short, whole
}

// runWithTimeline runs c, and returns its finished timeline and its result. It writes a trace to
// traceDir, unless traceDir is empty.
func (r *runner) runWithTimeline(c *shrink.Case, traceDir string) (*story, *result) {
	var timeline *story
	res := r.retryUntilFailure(c.Check, func() *result {
		// The run may have no trace, so it needs a timeline of its own.
		timeline = r.newStory(c.Played)

		replayer := *r
		replayer.plan = c.Planned()
		replayer.displaySink = timeline.addEvent
		return replayer.runOnce(traceDir, timeline.addEvent)
	})
	timeline.conclude(res)
	return timeline, res
}

// compareDigests returns a message that compares a replay's digest (the hash of its events) with
// the digest saved in c.
func (r *runner) compareDigests(c *shrink.Case, res *result) contract.Message {
	digest := res.Digest
	failed := res.violation != nil
	switch {
	case c.Digest == "":
		return contract.Say("%s (the file has none)", digest)
	case c.Digest == digest && !r.hasRecordedHistory(res):
		return contract.Say("%s, as in the file; but no message was recorded,\n"+
			"so the history may differ", digest)
	case c.Digest == digest:
		return contract.Say("%s, as in the file: this is the same history", digest)
	case c.Release != contract.Release && failed:
		return contract.Say("%s, not %s as in the file", digest, c.Digest)
	case c.Release != contract.Release:
		return contract.Say("%s, not %s as in the file:\n"+
			"the library has changed since another release of it saved the case.\n"+
			"Run the scenario again to look for the failure.", digest, c.Digest)
	}
	return contract.Say("%s, not %s as in the file: the file or the code has changed, "+
		"and so has the history", digest, c.Digest)
}

// hasRecordedHistory reports whether the digest of res covers what the code did. A test of the
// course may run its servers on a network of its own. Then only its log lines are events.
func (r *runner) hasRecordedHistory(res *result) bool {
	if r.suite.isCourseCode && res.serverCount == 0 {
		return res.Counters[trace.KindSent] > 0
	}
	return res.Events > 0
}
