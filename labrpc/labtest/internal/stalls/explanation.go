package stalls

import "6.824/labrpc/labtest/contract"

// An Explanation says why goroutines wait. The zero value means that there is nothing to say.
type Explanation struct {
	Text  contract.Message // it shows the lines of Quote
	Quote contract.Quote
}

// newExplanation returns an explanation about a node, still without a text.
func newExplanation(node string) Explanation {
	return Explanation{Quote: contract.Quote{Node: node, InText: true,
		Heading: contract.Say("goroutines of %s lock and wait here:", node)}}
}

// IsZero reports whether there is nothing to say.
func (e Explanation) IsZero() bool { return e.Text.IsZero() }

// say adds a row to the text.
func (e *Explanation) say(row contract.Message) { e.Text = contract.Join("\n", e.Text, row) }

// where returns the function of a site with its line, which it adds to the quote.
func (e *Explanation) where(s *Site) contract.Message {
	if s == nil {
		return contract.Say("in code that is not instrumented")
	}
	if s.Op.File == "" { // of a suite
		return contract.Say("in %s", s.Func)
	}
	line := contract.SourceLine{File: s.Op.File, Line: s.Op.Line, Func: s.Func, Code: s.Op.Code}
	if !Quotes(e.Quote.Lines, s.Op) {
		e.Quote.Lines = append(e.Quote.Lines, line)
	}
	return contract.Join("\n", contract.Say("in %s", s.Func), s.Op.quoted())
}
