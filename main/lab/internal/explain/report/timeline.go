package report

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

// AddTimeline gives a report that has no timeline the last events before the failure. A test
// binary usually reports a timeline only for a run that it has shrunk. The events come from the
// run's trace, which is in English, only if the binary has not sent them, as after a panic.
func AddTimeline(f *runner.Failure, run *trace.Trace) {
	report := f.Report()
	if slices.ContainsFunc(report.More, hasLabel(contract.StoryField)) {
		return
	}
	lines := f.LeadUp
	if lines == nil {
		lines = beforeFailure(report, timelineLines(report, run))
		lines = lines[max(0, len(lines)-trace.Screenful):]
	}
	report.More = append(report.More, contract.Field{Label: contract.StoryField, Lines: lines})
}

// beforeFailure returns the lines of a timeline that precede the first broken rule.
func beforeFailure(report *contract.Report, lines []contract.Line) []contract.Line {
	isBrokenRule := func(line contract.Line) bool { return subjectOf(line) == brokenRuleSubject }
	if i := slices.IndexFunc(lines, isBrokenRule); i >= 0 {
		// If the run went on, the broken rule may be listed after events that happened later.
		brokenAt := lines[i].At
		isLater := func(line contract.Line) bool { return line.At > brokenAt }
		lines = slices.DeleteFunc(slices.Clone(lines[:i]), isLater)
	}
	// Linearizability is checked at the end of the run, long after the wrong answer.
	if report.Check == sim.CheckLinearizable.Name {
		for i, line := range slices.Backward(lines) {
			if line.Blamed {
				return lines[:i+1]
			}
		}
	}
	return lines
}

// timelineExcerpt returns an excerpt of a run's events. It prefers the events that the report
// blames, then the faults and the last event of a responsible node, then those nodes' other
// events, and then the latest events. What the code under test has printed comes last.
func timelineExcerpt(out screen.Screen, report *contract.Report, lines []contract.Line) *excerpt {
	const indent = "           " // past the column of times

	e := &excerpt{fromEnd: true}
	lines = beforeFailure(report, lines)
	isOfResponsible := func(line contract.Line) bool {
		return slices.Contains(report.Nodes, subjectOf(line)) && !says(line, printedMark)
	}
	for i, line := range lines {
		if line.Gap {
			continue
		}

		// Without its end, a fault would seem to have lasted until the failure.
		isFault := line.Fault || line.FaultEnd || says(line, "crashes") || says(line, "restarts")
		rank := ordinary
		switch {
		case line.Blamed:
			rank = essential
		case isFault:
			rank = relevant
		case says(line, printedMark):
			rank = least
		case isOfResponsible(line) && !slices.ContainsFunc(lines[i+1:], isOfResponsible):
			rank = relevant // faults alone would not show the moment of the failure
		case isOfResponsible(line):
			rank = useful
		}
		for row := range strings.SplitSeq(line.In(out.Words), "\n") {
			row = wrapIndented(row, textWidth(out), indent)
			e.lines = append(e.lines, excerptLine{text: row, importance: rank})
		}
	}
	return e
}

// An event's line in a timeline, as built by trace.Lines, has three format arguments: the time,
// the subject and the text.
const (
	subjectArg = 1
	textArg    = 2
	eventArgs  = 3
)

// brokenRuleSubject is the subject of the lines of a timeline that name a broken rule.
const brokenRuleSubject = "BROKEN"

// subjectOf returns the untranslated subject of a line of a timeline, or "" if it is not an event.
func subjectOf(line contract.Line) string {
	if len(line.Args) != eventArgs {
		return ""
	}
	return strings.TrimSpace(line.Args[subjectArg].String())
}

// printedMark begins the text of a line that the code under test has printed.
const printedMark = "» "

// says reports whether the untranslated text of a line of a timeline begins with prefix.
func says(line contract.Line, prefix string) bool {
	return len(line.Args) == eventArgs && strings.HasPrefix(line.Args[textArg].String(), prefix)
}
