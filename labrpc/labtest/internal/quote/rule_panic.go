package quote

import (
	"slices"
	"strings"
)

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

// extendTraceback appends lines to the first quote, which holds the traceback. For each stack
// frame, it finds the statement that the panicking goroutine was executing. It then appends the
// most relevant of the earlier lines on which those statements depend.
func (q *quoter) extendTraceback() {
	last := q.last(func(s step) bool { return s.Task == q.Task })
	if !last.exists() || len(q.quotes) == 0 {
		return
	}
	traceback := &q.quotes[0]
	var roots []dep
	for _, frame := range traceback.Lines {
		statement := first(q.backFrom(last), func(s step) bool {
			inFrame := s.File == frame.File && s.Func == frame.Func && s.Line <= frame.Line
			return inFrame && !strings.HasPrefix(s.Code, "defer ") // which runs during the panic
		})
		roots = append(roots, dep{step: statement})
	}
	traceback.Lines = slices.Clone(traceback.Lines) // do not modify Failure.KnownQuotes
	q.addLines(traceback, finding{end: last}, q.pickNearest(q.slice(roots), q.linesLeft()))
}
