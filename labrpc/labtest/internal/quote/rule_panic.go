package quote

import "slices"

// panicRule extends the quote of a panic's traceback with the origins of the values that its lines
// read. If an index is out of range, for example:
//
//	raft/0 panicked here:
//	  entry := rf.log[rf.applied]    // from the traceback
//	  rf.log = rf.log[:prev]         // last write to log, in truncate
var panicRule = rule{
	name:    "panic",
	applies: func(q *quoter) bool { return q.IsPanic },
	quote:   (*quoter).extendTraceback,
	isFinal: true,
}

// extendTraceback appends lines to the first quote, which is the traceback's quote from [Panic].
func (q *quoter) extendTraceback() {
	last := q.last(func(s step) bool { return s.Task == q.Task })
	if !last.exists() || len(q.quotes) == 0 {
		return
	}
	traceback := &q.quotes[0]
	var roots []dep
	for _, frame := range traceback.Lines {
		statement := first(q.backFrom(last), func(s step) bool {
			return s.File == frame.File && s.Func == frame.Func && s.Line <= frame.Line
		})
		roots = append(roots, dep{step: statement})
	}
	traceback.Lines = slices.Clone(traceback.Lines) // the caller of Lines owns the original
	q.addLines(traceback, finding{end: last}, q.pickNearest(q.slice(roots), q.linesLeft()))
}
