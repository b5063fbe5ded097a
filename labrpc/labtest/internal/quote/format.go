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
//	  if len(kv.rows) >= kv.limit {     // true
//	  kv.rows = append(kv.rows, row)    // last write to rows, in insert, at 1.200s

// addQuote appends to q.quotes a quote that shows the line of f, followed by the lines of deps.
// The heading includes the time, unless f happened just before the failure.
func (q *quoter) addQuote(f finding, deps []dep) {
	heading := f.heading
	if at := f.lastStep().At; q.At-at > maxSimultaneousGap {
		heading = contract.Say("%s, at %s", heading, fmt.Sprintf("%.3fs", at.Seconds()))
	}
	quote := contract.Quote{Node: f.node(), Heading: contract.Say("%s:", heading)}
	q.addLines(&quote, f, append([]dep{{step: f.step}}, deps...))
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
	for _, d := range deps {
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

// remarkOn returns the comment to print beside the line of d, such as "true" or "last write to
// rows". It may return the zero message.
func (j *journal) remarkOn(d dep, f finding) contract.Message {
	switch {
	case !d.remark.IsZero():
		return d.remark
	case d.isCondition():
		return contract.Say("%t", d.True) // the result of the condition
	case d.is(stalls.Range):
		return contract.Say("a map has no order")
	case !d.isWrite(), d.step == f.step:
		return contract.Message{}
	case f.isWrite() && f.target() == d.target() && j.isLastWriteBefore(d.step, f.step):
		return contract.Say("previous write to %s", d.writtenName())
	case j.isLastWriteBefore(d.step, f.lastStep()):
		return contract.Say("last write to %s", d.writtenName())
	}
	return contract.Message{}
}

// isLastWriteBefore reports whether it is certain that no other write to the same field lies
// between write and later.
func (j *journal) isLastWriteBefore(write, later step) bool {
	later.Indices = nil // forget the map keys in this copy, so that a write to any element counts
	field := write.target()
	return !field.Escapes && j.lastWrite(later, field, later.index) == write
}
