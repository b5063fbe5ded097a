package workspace

import (
	"context"
	"errors"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/internal/killed"
	"6.824/main/internal/number"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/run/testbin"
)

// This file keeps track of the labs and scenarios that a run skips, so that the summary of a
// successful run can say what was not tested.

// Skip records that a lab can't be tested because of err. isStarted says whether the user has
// written any of the lab.
func (ws *Workspace) Skip(lab string, err error, isStarted bool) {
	ws.SkippedLabs = append(ws.SkippedLabs, lab)
	ws.SkipReasons = append(ws.SkipReasons, testbin.Skip{Reason: skipReason(lab, err)})

	if needsProcesses, ok := errors.AsType[*NeedsProcessesError](err); ok {
		// The lab is not broken: it builds, but it must run as real processes.
		ws.NeedsProcessesErr = needsProcesses
		ws.unsimulatedName = lab
		return
	}
	if isStarted {
		ws.BrokenLabs = append(ws.BrokenLabs, lab)
	}
}

// UnskipMapReduce removes the MapReduce that could not be simulated from the skipped labs. Call it
// after the MapReduce has been tested as real processes.
func (ws *Workspace) UnskipMapReduce() {
	i := slices.Index(ws.SkippedLabs, ws.unsimulatedName)
	ws.SkippedLabs = slices.Delete(ws.SkippedLabs, i, i+1)
	ws.SkipReasons = slices.Delete(ws.SkipReasons, i, i+1)
}

// skipReason describes in one line why a lab can't be tested.
func skipReason(lab string, err error) string {
	_, needsProcesses := errors.AsType[*NeedsProcessesError](err)
	if needsProcesses || errors.Is(err, course.ErrMissing) {
		return err.Error()
	}

	reason := err.Error()
	if buildErr, ok := errors.AsType[*gotool.BuildError](err); ok {
		reason = buildErr.FirstMessage()
	}
	return lab + " does not build: " + reason
}

// isAborted reports whether a build failed with err because it was canceled or killed. Such a
// failure says nothing about the code, so it is not a reason to skip a lab.
func isAborted(ctx context.Context, err error) bool {
	return ctx.Err() != nil || errors.Is(err, killed.Err)
}

// DescribeSkipped describes the important tests that a run skips, for the last line of its
// summary. An example is "skipped 5 scenarios of the course". untested names the labs that could
// not be built.
func DescribeSkipped(builds []*BuiltSuite, untested []string) []contract.Message {
	counts := countSkippedScenarios(builds)

	var messages []contract.Message
	if counts.course > 0 {
		messages = append(messages, contract.Say("skipped %s of the course",
			number.Scenarios(counts.course)))
	} else if counts.unwritten > 0 {
		messages = append(messages, contract.Say("skipped %s of unwritten parts",
			number.Scenarios(counts.unwritten)))
	}
	if counts.byzantine > 0 {
		messages = append(messages, contract.Say("skipped %s about proof of work and liars",
			number.Scenarios(counts.byzantine)))
	}
	if len(untested) > 0 {
		messages = append(messages,
			contract.Say("skipped all of %s", strings.Join(untested, ", ")))
	}
	return messages
}

// skipCounts holds the number of skipped scenarios in each category.
type skipCounts struct {
	course    int // scenarios that correspond to tests of MIT's course
	unwritten int // other scenarios that need a part of the lab that is not written yet

	// byzantine counts the scenarios of the lab pow in which nodes forge messages. They need a
	// wire format, which modules created by older releases of "lab new" don't declare.
	byzantine int
}

func countSkippedScenarios(builds []*BuiltSuite) skipCounts {
	var counts skipCounts
	for _, built := range builds {
		for _, scenario := range built.Scenarios {
			// Scenarios without a test function are reported separately, in the summary.
			if scenario.Skip == "" || scenario.Skip == testbin.NoTest {
				continue
			}
			switch {
			case scenario.Course:
				counts.course++
			case scenario.Cause == contract.Unwritten:
				counts.unwritten++
			case scenario.Ability == testbin.WireFormat &&
				syllabus.Of(built.skeletonLab()).Kind == syllabus.Ledger:
				counts.byzantine++
			}
		}
	}
	return counts
}
