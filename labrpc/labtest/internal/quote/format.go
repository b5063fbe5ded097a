package quote

import (
	"fmt"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// This file formats a finding (the executed line at which a failure became visible) and its deps
// (the earlier lines that it depends on) as a quote:
//
//	kv/1 handled Add of client/0, at 2.500s:
//	  reply.Err = ErrFull               // in Add
//	  if len(kv.rows) >= kv.limit {     // 2 >= 2
//	  kv.rows = append(kv.rows, row)    // last write to rows: len 1 → len 2, in insert, at 1.200s

// addQuote appends to q.quotes a quote that shows the line of f, followed by the lines of deps.
// The heading includes the time, unless f happened just before the failure.
func (q *quoter) addQuote(f finding, deps []dep) {
	heading := f.heading
	if at := f.lastStep().At; q.At-at > maxSimultaneousGap {
		heading = contract.Say("%s, at %s", heading, fmt.Sprintf("%.3fs", at.Seconds()))
	}
	quote := contract.Quote{Node: f.node(), Heading: contract.Say("%s:", heading)}
	q.addLines(&quote, f, append([]dep{{step: f.step, remark: f.remark}}, deps...))
	q.quotes = append(q.quotes, quote)
}

// lastStep returns the step that completed the finding's action.
func (f finding) lastStep() step {
	if f.end.exists() {
		return f.end
	}
	return f.step
}

// addLines appends a source line to quote for each of deps, and records the steps in
// q.quotedSteps. f is the finding that the quote explains. The remark beside a line names the
// function and the time only if they differ from those of the line above.
func (q *quoter) addLines(quote *contract.Quote, f finding, deps []dep) {
	shownTime := f.lastStep().At
	for _, d := range q.inSameRounds(deps) {
		remarks := []contract.Message{q.remarkOn(d, f)}
		continuesFunc := len(quote.Lines) > 0 && quote.Lines[len(quote.Lines)-1].Func == d.Func
		declaresFunc := d.isEntry() && !d.isClosureEntry()
		if !continuesFunc && !declaresFunc {
			remarks = append(remarks, contract.Say("in %s", d.Func))
		}
		if (shownTime - d.At).Abs() > maxSimultaneousGap {
			remarks = append(remarks, contract.Say("at %.3fs", d.At.Seconds()))
			shownTime = d.At
		}
		quote.Lines = append(quote.Lines, contract.SourceLine{File: d.File, Line: d.Line,
			Func: d.Func, Code: d.Code, Remark: contract.Join(", ", remarks...)})
		q.quotedSteps = append(q.quotedSteps, d.step)
	}
}

// remarkOn returns the comment to print beside the line of d, such as "3 >= 2" or "last write to
// rows: len 1 → len 2". It may return the zero message.
func (j *journal) remarkOn(d dep, f finding) contract.Message {
	if d.is(stalls.Range) {
		return contract.Say("a map has no order")
	}
	if !d.remark.IsZero() || !d.isWrite() || d.step == f.step {
		return contract.Join("; ", d.describeValues(), d.remark)
	}
	name, change := d.describeWrite()
	var which contract.Message
	switch {
	case f.isWrite() && f.target() == d.target() && j.isLastWriteBefore(d.step, f.step):
		which = contract.Say("previous write to %s", name)
	case j.isLastWriteBefore(d.step, f.lastStep()):
		which = contract.Say("last write to %s", name)
	default:
		return d.describeValues()
	}
	return contract.Join(": ", which, change)
}

// isLastWriteBefore reports whether it is certain that no other write to the same field lies
// between write and later.
func (j *journal) isLastWriteBefore(write, later step) bool {
	later.Indices = nil // forget the map keys in this copy, so that a write to any element counts
	field := write.target()
	return !field.Escapes && j.lastWrite(later, field, later.index) == write
}
