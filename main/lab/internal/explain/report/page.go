package report

import (
	"cmp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/learn/playpage"
	"6.824/main/lab/internal/run/runner"
)

// noEvent is the event number of a failure that cannot be attributed to a single event.
const noEvent = -1

// maxPageTimelineLines is the maximum length of the timeline on a failure's page.
const maxPageTimelineLines = 400

// ForPage converts a failure's report to the data of its HTML page. run is the trace of the
// failing run.
func ForPage(out screen.Screen, f *runner.Failure, run *trace.Trace) *playpage.Failure {
	report := f.Report()
	page := &playpage.Failure{
		Headline:    cmp.Or(f.Headline, out.Words.Of(f.FirstCheck())),
		BlamedNodes: report.Nodes,
		EventSeq:    findViolatingEvent(report, run),
		Timeline:    pageTimeline(out, report, run),
	}
	page.Summary, page.Details = pageFields(out, *f)
	for _, quote := range report.Code {
		page.Quotes = append(page.Quotes, pageQuote(out, quote))
	}
	return page
}

// pageFields splits the report's text fields into the primary fields, which describe the failure,
// and the secondary fields with further details.
func pageFields(out screen.Screen, f runner.Failure) (primary, secondary []playpage.Paragraph) {
	// The page shows no hints, so the report itself must show the evidence from the trace.
	f.ObservedInHints = false

	// reportFields wraps these two fields for the terminal, but a browser wraps text itself.
	unwrapped := map[contract.Label]string{
		evidenceField: f.Observations.In(out.Words),
		harmField:     f.Impact,
	}

	for _, field := range reportFields(out, &f) {
		converted := playpage.Paragraph{
			Label: out.Words.Of(string(field.Label)),
			Text:  cmp.Or(unwrapped[field.Label], field.Text(out.Words)),
		}
		switch field.Label {
		case contract.WhatField, contract.ErrorField, evidenceField, harmField:
			primary = append(primary, converted)
		case contract.CodeField, contract.StoryField, contract.EventsField, contract.PageField:
			// The page has its own views of code and events, and needs no link to itself.
		default:
			secondary = append(secondary, converted)
		}
	}
	return primary, secondary
}

// pageQuote converts quoted source lines for the page.
func pageQuote(out screen.Screen, quote contract.Quote) playpage.CodeQuote {
	lines := make([]playpage.SourceLine, len(quote.Lines))
	for i, line := range quote.Lines {
		lines[i] = playpage.SourceLine{
			File:   line.File,
			Number: line.Line,
			Func:   line.Func,
			Code:   line.Code,
			Remark: line.Remark.In(out.Words),
		}
	}
	return playpage.CodeQuote{Node: quote.Node, Heading: quote.Heading.In(out.Words), Lines: lines}
}

// findViolatingEvent returns the number of the event that violated the report's check, or
// [noEvent]. Only a safety check can be violated by a single event.
func findViolatingEvent(report *contract.Report, run *trace.Trace) int {
	if run.Footer == nil || run.Footer.Failure == nil {
		return noEvent
	}
	firstFailure := run.Footer.Failure
	isSafety := report.Kind == "" || report.Kind == contract.Safety // an empty Kind means safety
	if firstFailure.Check != report.Check || !isSafety {
		return noEvent
	}
	if firstFailure.Check != run.Footer.Check {
		return firstFailure.Event // The run continued, and ended with a different check.
	}

	// A wrong reply to a client is detected either immediately, or at the end of the run by the
	// linearizability checker. Unexplained matches the events that return such a reply.
	for _, event := range run.Events {
		couldBeCause := event.At == run.Footer.At || report.Check == sim.CheckLinearizable.Name
		if couldBeCause && run.Unexplained(event) {
			return event.Seq
		}
	}
	return findTriggeringEvent(report, run)
}

// findTriggeringEvent returns the number of the last event before the check failed, or [noEvent]
// if the check may have detected the effect of an older event.
func findTriggeringEvent(report *contract.Report, run *trace.Trace) int {
	for _, event := range slices.Backward(run.Events) {
		// Skip the events after the failure, and display-only annotations.
		if event.Seq > run.Footer.Failure.Event || event.Kind == trace.Shown {
			continue
		}
		failedImmediately := event.At >= run.Footer.At
		blamesNodeOrReply := report.Nodes != nil || event.Kind == trace.KindReturn
		if failedImmediately && blamesNodeOrReply {
			return event.Seq
		}
		break // Only the last event is a candidate.
	}
	return noEvent
}

// pageTimeline returns the last lines of the run's timeline, translated and sorted by time.
func pageTimeline(out screen.Screen, report *contract.Report,
	run *trace.Trace) []playpage.TimelineEntry {
	var timeline []playpage.TimelineEntry
	for _, line := range timelineLines(report, run) {
		if len(line.Args) != eventArgs {
			continue
		}
		timeline = append(timeline, playpage.TimelineEntry{
			At:          line.At,
			Node:        strings.TrimSpace(line.Args[subjectArg].In(out.Words)),
			Text:        line.Args[textArg].In(out.Words),
			StartsFault: line.Fault,
		})
	}
	slices.SortStableFunc(timeline, func(a, b playpage.TimelineEntry) int {
		return cmp.Compare(a.At, b.At)
	})
	return timeline[max(0, len(timeline)-maxPageTimelineLines):]
}

// timelineLines returns the timeline of the run. It prefers the report's timeline, which can be
// translated, over the trace's, which is in English.
func timelineLines(report *contract.Report, run *trace.Trace) []contract.Line {
	// In the reports of earlier releases, lines have no timestamps.
	hasTimestamp := func(line contract.Line) bool { return line.At > 0 }
	i := slices.IndexFunc(report.More, hasLabel(contract.StoryField))
	if i >= 0 && slices.ContainsFunc(report.More[i].Lines, hasTimestamp) {
		return report.More[i].Lines
	}

	// Omit the injected goroutine delays (stalls). A run that was not minimized has thousands of
	// them.
	isStall := map[string]bool{}
	for _, event := range run.Events {
		if event.Text == trace.Stalled && event.Words != nil {
			isStall[event.Words.String()] = true
		}
	}
	lines := slices.DeleteFunc(slices.Clone(run.Story), func(line trace.Told) bool {
		return line.Minor && isStall[line.Text]
	})
	return trace.Lines(lines, len(run.Story))
}
