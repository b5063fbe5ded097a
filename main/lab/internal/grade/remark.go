package grade

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/runner"
)

// classDescriptions describes the classes of failure for a teacher. The bare names could mislead:
// in a gradebook, "late" would be read as a late submission.
var classDescriptions = map[contract.Class]string{
	runner.Timeout:   "runs out of processor time",
	runner.Exit:      "exits its process",
	runner.Memory:    "runs out of memory",
	runner.Race:      "has a data race",
	contract.Panic:   "panics",
	contract.Freeze:  "hangs or spins",
	contract.Leak:    "leaves goroutines behind",
	contract.Differs: "differs from run to run",
}

// remark summarizes in one English line what a teacher should know besides the points, as in
// "panics; flaky: TestBackup2B".
func (r *Report) remark() string {
	if r.Problem != "" {
		firstLine, _, _ := strings.Cut(strings.TrimSpace(r.Problem), "\n")
		if r.Refused {
			firstLine = "refused: " + firstLine
		}
		return strings.Join(append([]string{firstLine}, r.Remarks...), "; ")
	}

	var phrases []string
	if r.UndecidedPoints > 0 {
		phrases = append(phrases, r.FormatRange(nil))
	}
	for _, group := range r.groupByReason(nil, Unchecked) {
		phrases = append(phrases, group.describe(nil, "%s could not check the code (%s)"))
	}
	phrases = append(phrases, r.describeFailures()...)
	for _, group := range r.groupByReason(nil, Unwritten, Blocked) {
		format := "%s did not run and earned nothing (%s)"
		if group.hasRun {
			format = "%s earned nothing (%s)"
		}
		phrases = append(phrases, group.describe(nil, format))
	}
	return strings.Join(append(phrases, r.Remarks...), "; ")
}

// describeFailures returns a phrase for each class of failure, and one that lists the flaky tests.
func (r *Report) describeFailures() []string {
	var phrases, flaky []string
	for _, part := range r.Parts {
		for _, test := range part.Tests {
			if test.Result == Flaky {
				flaky = append(flaky, test.Name)
				continue
			}
			description, ok := classDescriptions[test.Class]
			if ok && !slices.Contains(phrases, description) {
				phrases = append(phrases, description)
			}
		}
	}
	if len(flaky) > 0 {
		phrases = append(phrases, "flaky: "+strings.Join(flaky, ", "))
	}
	return phrases
}

// SkippedNote explains which tests were skipped and so do not count toward the grade. It returns
// "" if there are none.
func (r *Report) SkippedNote(lang contract.Translation) string {
	var phrases []string
	for _, group := range r.groupByReason(lang, Skipped) {
		format := "%s did not run and did not count (%s)"
		if group.hasRun {
			format = "%s did not count (%s)"
		}
		phrases = append(phrases, group.describe(lang, format))
	}
	return strings.Join(phrases, "; ")
}

// skippedNoteForStudent is like [Report.SkippedNote]. If the assignment is one of this project's
// rather than MIT's, it omits the tests skipped as [BeyondAPI], because the assignment does not
// mention them.
func (r *Report) skippedNoteForStudent(lang contract.Translation) string {
	var filtered Report
	for _, part := range r.Parts {
		part.Tests = slices.DeleteFunc(slices.Clone(part.Tests),
			func(test Test) bool { return r.IsOwnAssignment && test.Reason == BeyondAPI })
		filtered.Parts = append(filtered.Parts, part)
	}
	return filtered.SkippedNote(lang)
}

// A reasonGroup is a set of tests that neither passed nor failed, all for the same reason.
type reasonGroup struct {
	reason string
	tests  []string // names of the tests
	parts  []string // titles of the parts that contain the tests
	hasRun bool     // whether any of the tests has run a seed
}

// groupByReason groups the tests that have one of the given results by their reason in lang.
func (r *Report) groupByReason(lang contract.Translation, results ...Result) []*reasonGroup {
	var groups []*reasonGroup
	byReason := map[string]*reasonGroup{}
	for _, part := range r.Parts {
		for _, test := range part.Tests {
			if !slices.Contains(results, test.Result) {
				continue
			}
			reason := strings.TrimPrefix(test.reasonIn(lang), NotRunPrefix)
			if reason == "" {
				reason = string(test.Result)
			}

			group := byReason[reason]
			if group == nil {
				group = &reasonGroup{reason: reason}
				byReason[reason] = group
				groups = append(groups, group)
			}
			group.tests = append(group.tests, test.Name)
			group.parts = slices.Compact(append(group.parts, part.Title()))
			group.hasRun = group.hasRun || test.Seeds > 0
		}
	}
	return groups
}

// describe formats the group in the language lang, or in English if lang is nil. The format has
// two %s verbs, for the tests and the reason. A long list of tests is summarized, as in "9 tests
// of 2C, 2D".
func (g *reasonGroup) describe(lang contract.Translation, format string) string {
	tests := strings.Join(g.tests, ", ")
	if len(g.tests) > maxListedTests {
		tests = contract.Say("%d tests of %s", len(g.tests), strings.Join(g.parts, ", ")).In(lang)
	}
	return contract.Say(format, tests, g.reason).In(lang)
}
