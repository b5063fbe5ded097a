package quote

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// A Span is what a machine has run in a period. It mirrors sim.Span.
type Span struct {
	Node      string
	Goroutine int
	From, To  time.Duration
}

// A Lead says where the suite would begin to look. It mirrors sim.Lead.
type Lead struct {
	Heading    contract.Message
	Span, Twin Span
	Line       contract.SourceLine
	AtEnd      bool
	IsMinor    bool
}

// leadRule quotes from where the suite says, which knows more than the journal if a failure
// involves files and processes. If a coordinator gives a worker no task, for example:
//
//	the coordinator answered Ask of worker/1:
//	  if i := pick(c.tasks); i >= 0 {    // -1 >= 0: false; but true (3 >= 0) when it went well
//	  t.state = running                  // last write to state: 0 → 1, in pick
var leadRule = rule{
	name:    "lead",
	applies: func(q *quoter) bool { return q.Leads != nil },
	quote:   (*quoter).quoteLeads,
}

// quoteLeads implements [leadRule].
func (q *quoter) quoteLeads() {
	var findings []finding
	for _, lead := range q.Leads {
		f := q.follow(lead)
		f.heading = lead.Heading
		if lead.IsMinor {
			f = f.brief()
		}
		findings = append(findings, f)
	}
	if q.Kind == contract.Liveness {
		findings = append(findings, q.blockedGoroutines()...)
	}
	q.quoteFindings(findings...)
}

// follow returns the finding for a lead, without its heading.
func (j *journal) follow(lead Lead) finding {
	steps := j.stepsIn(lead.Span)
	latest := func(match func(step) bool) step {
		for _, s := range slices.Backward(steps) {
			if match(s) {
				return s
			}
		}
		return step{}
	}
	switch line := lead.Line; {
	case line.Code != "":
		s := latest(func(s step) bool { return s.File == line.File && s.Line == line.Line })
		if !s.exists() {
			return j.unrecordedLine(lead, latest(step.isCondition))
		}
		return j.whereItIs(s, lead.Heading)
	case lead.AtEnd:
		return finding{step: cmp.Or(latest(func(s step) bool {
			return !s.isEntry() && (s.isDecision() || !j.callSite(j.entryOf(s)).exists())
		}), latest(step.exists))}
	}

	twin := j.stepsIn(lead.Twin)
	bad, good := parting(steps, twin)
	f := finding{step: bad, remark: describeTwin(good, setOnlyByTwin(good, steps, twin)...)}
	for _, s := range []step{latest(step.changesState), latest(step.isDecision),
		first(slices.Values(steps), step.changesState), latest(step.setsField)} {
		setIfEmpty(&f.step, s)
		f.pin(s, guardDistance)
	}
	setIfEmpty(&f.step, latest(step.exists))
	return f
}

// unrecordedLine returns a finding for a lead's line that has no step, such as a log.Fatal.
// guard is the last condition before it.
func (j *journal) unrecordedLine(lead Lead, guard step) finding {
	line := lead.Line
	note := &stalls.Note{Func: line.Func,
		Place: stalls.Place{File: line.File, Line: line.Line, Code: line.Code}}
	f := finding{step: step{operands: new(operands), Step: stalls.Step{Note: note,
		Owner: &stalls.Owner{Name: lead.Span.Node}, At: lead.Span.To}}}
	if guard.exists() && guard.Func == line.Func {
		f.addRelated(guard, guardDistance)
	}
	return f
}

// stepsIn returns the steps of a span, in order. A handler may pass its request to another
// goroutine, so the steps of all goroutines count in the span's last instant.
func (j *journal) stepsIn(span Span) (steps []step) {
	const mostSteps = 20_000
	from, _ := j.indexRangeAt(span.From)
	_, to := j.indexRangeAt(span.To)
	for s := range j.between(from, to) {
		isByGoroutine := span.Goroutine == 0 || int(s.Task) == span.Goroutine || s.At == span.To
		if s.node() == span.Node && isByGoroutine {
			steps = append(steps, s)
		}
		if len(steps) == mostSteps {
			break
		}
	}
	slices.Reverse(steps)
	return steps
}

// EffectOf reports whether a span has changed a field, or has woken another goroutine after a
// decision. known is false if it has done neither, and has made no decision either.
func EffectOf(journal []stalls.Step, span Span) (hasEffect, known bool) {
	for _, s := range newJournal(journal).stepsIn(span) {
		wakes := s.isChannelSend() || s.is(stalls.Signal) || s.calls("Done")
		if s.changesState() || known && wakes {
			return true, true
		}
		known = known || s.isDecision()
	}
	return false, known
}
