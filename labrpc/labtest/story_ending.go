package labtest

import (
	"slices"
	"sort"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// This file ends a [story], the timeline in a failure report: it adds the violation, highlights
// possible causes, and cuts the story to the size of a report.

// conclude adds the outcome of the run to the story. Call it once, after the last event.
func (s *story) conclude(res *result) {
	if res.violation != nil {
		for _, op := range firstViolation(res.violation).Blamed {
			s.markOperation(op)
		}
		s.markCauses(res)
		s.addViolation(res.violation)
	}
	if s.panicErr != nil {
		text := contract.Say("(The story is incomplete, since Suite.Tell has failed: %v)",
			s.panicErr)
		s.addLine(withText(trace.Told{At: res.Virtual(), Seq: res.Events - 1}, text))
	}
}

// markCauses highlights the possible causes of the failure, such as a late message (one that a
// newer message overtook). It does nothing if the run did not track late messages.
func (s *story) markCauses(res *result) {
	if res.lateMessages == nil {
		return
	}
	if answer := res.wrongAnswer(); answer != nil {
		s.markWrongAnswer(answer, res.lateMessages)
		return
	}
	message := res.lateMessages.causeOfFailure(firstViolation(res.violation))
	if message != nil {
		const repliesSince = 0 // Replies are counted only for a wrong answer.
		const isSuspect = true
		s.insertInEventOrder(message.timelineLine(repliesSince, isSuspect))
		s.showsCause = true
	}
}

// markWrongAnswer highlights an answer that is not linearizable, and two possible causes: a crash
// and a late message.
func (s *story) markWrongAnswer(answer *linear.Operation, late *lateTracker) {
	s.markOperation(answer)
	repliedAt := late.replyTime(answer)

	lostAppends := false
	if s.crashes != nil {
		lostAppends = s.crashes.markLastCrash(s.lines, repliedAt)
	}

	// Lost disk appends are the likelier cause. If there are any, show a late message only if it
	// changed its receiver's state.
	message, isSuspect := late.causeOfAnswer(answer.Output, repliedAt, lostAppends)
	if message != nil {
		repliesSince := late.repliesBetween(message, repliedAt)
		s.insertInEventOrder(message.timelineLine(repliesSince, isSuspect))
	}
}

// insertInEventOrder inserts line so that the lines stay sorted by event number.
func (s *story) insertInEventOrder(line trace.Told) {
	i := sort.Search(len(s.lines), func(i int) bool { return s.lines[i].Seq >= line.Seq })
	s.lines = slices.Insert(s.lines, i, line)
}

// addViolation appends a line for the event that triggered v, if there is one, and a line with the
// name of the failed check. If the run continued after an earlier violation, that violation gets a
// line at its own time.
func (s *story) addViolation(v *sim.Violation) {
	if earlier := v.Earlier; earlier != nil {
		text := contract.Say("%s, but the run goes on", contract.Term(earlier.Check))
		i := sort.Search(len(s.lines), func(i int) bool { return s.lines[i].At > earlier.At })
		s.lines = slices.Insert(s.lines, i, violationLine(earlier, text))
	}
	if e, ok := triggeringEvent(v); ok {
		s.addLastStep(e)
	}
	s.lines = append(s.lines, violationLine(v, contract.Term(v.Check)))
}

// addLastStep adds a line for e, the event that triggered a violation, if e is an event of the
// network or of a disk. Faults and the clients' operations have their lines already.
func (s *story) addLastStep(e sim.Event) {
	step := wording.Step(trace.Event{Kind: e.Kind, Node: e.Node, To: e.To, Method: e.Method})
	if !step.IsZero() {
		text := contract.Say("last step: %s", step)
		s.addLine(withText(trace.Told{At: e.At, Seq: e.Seq}, text))
	}
}

func violationLine(v *sim.Violation, text contract.Message) trace.Told {
	return withText(trace.Told{At: v.At, Who: labelViolation, Seq: v.Seq}, text)
}

// triggeringEvent returns the last event at the instant of v, ignoring state reports. It returns
// false if nothing happened at that instant, as when a timeout expired.
func triggeringEvent(v *sim.Violation) (sim.Event, bool) {
	for _, e := range slices.Backward(v.Last) {
		if e.At < v.At {
			break
		}
		if e.Kind != trace.KindReport {
			return e, true
		}
	}
	return sim.Event{}, false
}

// screenful removes irrelevant lines from a concluded story, and returns as much of the rest as
// fits on a screen.
func (s *story) screenful(res *result) contract.Field {
	if s.scenarioDescribesFaults {
		// The scenario writes its own account of the run, so omit what the code under test
		// printed.
		s.lines = slices.DeleteFunc(s.lines, func(line trace.Told) bool { return line.Printed })
	}
	if answer := res.wrongAnswer(); answer != nil {
		// Events after the wrong answer would crowd out the events that led to it.
		s.lines = slices.DeleteFunc(s.lines, func(line trace.Told) bool {
			return line.At > answer.Return.At && line.Who != labelViolation
		})
	}
	return s.reportField(res, trace.Screenful)
}

// storyTailLines is the number of lines that [story.tail] keeps.
const storyTailLines = 10

// tail returns the highlighted lines and the last lines of a concluded story.
func (s *story) tail(res *result) contract.Field {
	unranked := story{lines: withoutRanks(s.lines)}
	return unranked.reportField(res, storyTailLines)
}

// withoutRanks returns a copy of lines in which none is Minor. That flag would make routine lines
// give way to lines about faults. A run that has not been minimized has so many faults that they
// would take all the room.
func withoutRanks(lines []trace.Told) []trace.Told {
	lines = slices.Clone(lines)
	for i := range lines {
		lines[i].Minor = false
	}
	return lines
}

// leadUp returns a screenful of the lines before the first broken rule: the highlighted ones, and
// the last ones. It leaves out minor stalls, of which a run may have thousands.
func (s *story) leadUp() []contract.Line {
	isMinorStall := map[*contract.Message]bool{}
	for _, text := range s.minorStalls {
		isMinorStall[text] = true
	}
	var lines []trace.Told
	for _, line := range s.lines {
		if line.Who == labelViolation {
			// If the run went on, the broken rule may be listed after events that happened later.
			lines = slices.DeleteFunc(lines, func(l trace.Told) bool { return l.At > line.At })
			break
		}
		if !isMinorStall[line.Words] {
			lines = append(lines, line)
		}
	}
	return trace.Lines(withoutRanks(lines), trace.Screenful)
}

// reportField returns at most maxLines lines of a concluded story, as a field of a report. If the
// run did not reproduce the failure, it appends a line that says so.
func (s *story) reportField(res *result, maxLines int) contract.Field {
	field := contract.Field{Label: contract.StoryField, Lines: trace.Lines(s.lines, maxLines)}
	if res.violation == nil {
		field.Lines = append(field.Lines, contract.Line{Message: contract.Say(
			"%9s  (this time the check held: runs of this implementation differ)", "")})
	}
	return field
}
