package sim

import (
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/quote"
)

// A Span is what the code under test has run on a machine in a period, with both of its ends.
type Span struct {
	Node string
	// Goroutine, if not 0, is the [World.Goroutine] that has run it. In the instant To, the steps
	// of the machine's other goroutines count, too.
	Goroutine int
	From, To  time.Duration
}

// A Lead tells a report where to begin its search for the lines at fault. By default, the quote
// begins at the branch at which Span has parted from Twin, or else at its last change.
type Lead struct {
	Heading contract.Message // says what happened in Span, without the time
	Span    Span
	Twin    Span // the same thing when it went well; may be zero

	Line  contract.SourceLine // if set, the quote begins at this line of Span
	AtEnd bool                // whether it begins where Span ends, as at a return or a wait

	IsMinor bool // whether the quote is only its first line
}

// leadsToQuote converts leads for package quote.
func leadsToQuote(leads []Lead) (converted []quote.Lead) {
	for _, l := range leads {
		converted = append(converted, quote.Lead{Heading: l.Heading, Line: l.Line, AtEnd: l.AtEnd,
			IsMinor: l.IsMinor, Span: quote.Span(l.Span), Twin: quote.Span(l.Twin)})
	}
	return converted
}

// EffectOf reports whether the code has changed its state in a span, or has woken a goroutine.
// That is known only in a traced run of code that the lab command has instrumented.
func (w *World) EffectOf(span Span) (hasEffect, known bool) {
	if w.sched.director == nil || !quote.Linked {
		return false, false
	}
	steps, _ := w.sched.director.Steps(w.journalMark())
	return quote.EffectOf(steps, quote.Span(span))
}

// Goroutine returns the number of the calling goroutine for a [Span], or 0 if it has none. The
// number may be reused after the goroutine exits.
func (w *World) Goroutine() int {
	if w.sched.director == nil {
		return 0
	}
	_, task := w.sched.director.Steps(w.journalMark())
	return int(task)
}
