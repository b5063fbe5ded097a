package grader

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
)

// testResults converts the tallies of a run into test results. The run's context, ctx, determines
// whether unfinished tests are reported as interrupted or as past the deadline.
func testResults(ctx context.Context, tallies []*runner.Tally) []grade.Test {
	stopReason := contract.Say("interrupted")
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		stopReason = contract.Say(grade.PastDeadline)
	}
	var results []grade.Test
	for _, tally := range tallies {
		results = append(results, testResult(tally, stopReason))
	}
	return results
}

// testResult returns the verdict on one test, given the tally of its seeds. It reports stopReason
// if the test stopped before its last seed without failing.
func testResult(tally *runner.Tally, stopReason contract.Message) grade.Test {
	scenario := tally.Job.Scenario
	test := grade.Test{Name: scenario.Name, Seeds: tally.Done, InCourse: scenario.Course}
	if scenario.Races && !tally.HasRace() {
		// A search for data races checks little else. It can cost points, but never earns any.
		test.SetResult(grade.Skipped, "%s", describeRaceSearch(tally, stopReason))
		return test
	}

	test.Failed = tally.Failed
	test.BeyondCourse = tally.IsBeyondCourse()
	failures := tally.CountedFailures()
	switch {
	case tally.FirstFailure != nil && tally.FirstFailure.Class == runner.Timeout:
		test.SetResult(grade.Unfinished, "%s", tally.FirstFailure.Report().What)
	case failures > 0 && failures < tally.Done:
		test.Result = grade.Flaky
	case failures > 0:
		test.Result = grade.Failed
	case tally.Done < tally.Job.Seeds:
		test.SetResult(grade.Unfinished, "%s", stopReason)
	default:
		setResultByCoverage(&test, tally)
	}

	if failures > 0 && tally.MayBeSpurious() {
		test.SetResult(grade.Unchecked,
			"it fails, but here the servers share package-level variables")
	}

	if first := tally.FirstFailure; first != nil {
		test.Class = first.Class
		test.Check = first.Check
		test.ReproCommand = first.Command
	}
	return test
}

// describeRaceSearch explains why a search for data races ended without finding one.
func describeRaceSearch(tally *runner.Tally, stopReason contract.Message) contract.Message {
	if tally.Failed == 0 && tally.Done < tally.Job.Seeds {
		return stopReason
	}
	if tally.Failed == 0 && tally.TestedNothing() {
		return contract.Say("too little happens with this code to test anything")
	}
	return contract.Say("no data race was found")
}

// setResultByCoverage sets the result of a test whose seeds all passed. The test passes only if
// the seeds skipped no feature, reached the situation to be tested, and could make the required
// checks.
func setResultByCoverage(test *grade.Test, tally *runner.Tally) {
	if missing := tally.MissingFeatures(); len(missing) > 0 {
		// If this counted as a pass, a student could gain points by deleting a faulty feature.
		test.SetResult(grade.Unwritten,
			"it ran only in part, without the unwritten %s", missing[0])
		return
	}

	testedNothing := tally.TestedNothing()
	if testedNothing {
		test.Class = contract.Untried
	}
	// The protocol rules are our additional checks on messages and saved state. They do not affect
	// the points of a course test, which can therefore pass even if they could not be checked.
	rulesMatter := testedNothing || !test.InCourse
	unreadable := describeUnreadable(tally)
	switch {
	case rulesMatter && !unreadable.IsZero():
		test.SetResult(grade.Unchecked, "the rules can't read %s", unreadable)
	case testedNothing:
		test.SetResult(grade.Unchecked, "too little happens with this code to test anything")
	default:
		test.Result = grade.Passed
	}
}

// describeUnreadable lists the student's data, such as vote messages, that the protocol rules
// could not decode in any seed. The message is zero if there is no such data.
func describeUnreadable(tally *runner.Tally) contract.Message {
	var list contract.Message
	for _, counter := range slices.Sorted(maps.Keys(tally.Counters)) {
		name, ok := strings.CutPrefix(counter, contract.Unread)
		if !ok || tally.Counters[counter] < int64(tally.Done) {
			continue
		}
		if list.IsZero() {
			list = contract.Term(name)
		} else {
			list = contract.Say("%s, nor %s", list, contract.Term(name))
		}
	}
	return list
}

// blockedResults returns the results of a part that does not run, because nothing works in its
// prerequisite. The arguments jobs and notRun come from [attempt.planPart].
func blockedResults(prerequisite string, jobs []runner.Job, notRun []grade.Test) []grade.Test {
	tests := notRun
	for _, job := range jobs {
		tests = append(tests, grade.Test{
			Name:     job.Scenario.Name,
			Result:   grade.Blocked,
			InCourse: job.Scenario.Course,
		})
	}
	for i, test := range tests {
		if test.Result == grade.Blocked || test.Result == grade.Unchecked {
			tests[i].SetResult(grade.Blocked,
				grade.NotRunPrefix+"nothing of part %s works", prerequisite)
		}
	}
	return tests
}

// downgradeResults marks undeserved results among the tests of one part as [grade.Unwritten], in
// place. If the code is the unmodified starter code, that applies to every passed or unchecked
// test. If nothing in the part works, it applies to the tests that found nothing to check.
func (a *attempt) downgradeResults(tests []grade.Test) []grade.Test {
	isStarterCode := a.repo != nil && a.repo.CheckStarted(a.lab) != nil
	for i, test := range tests {
		mayEarnPoints := test.Result == grade.Passed || test.Result == grade.Unchecked
		if isStarterCode && mayEarnPoints {
			tests[i].SetResult(grade.Unwritten, "the lab is not begun yet")
		} else if test.Class == contract.Untried && nothingWorks(tests) {
			tests[i].SetResult(grade.Unwritten, "too little works for it to test anything")
		}
	}
	return tests
}

// nothingWorks reports whether some test failed and none passed a meaningful seed.
func nothingWorks(tests []grade.Test) bool {
	anyFailed := false
	for _, test := range tests {
		switch test.Result {
		case grade.Passed, grade.Flaky:
			return false
		case grade.Unchecked:
			if test.Class != contract.Untried {
				return false
			}
		case grade.Failed, grade.Unfinished:
			anyFailed = true
		}
	}
	return anyFailed
}
