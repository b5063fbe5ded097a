package stalls

import "6.824/labrpc/labtest/contract"

// An Explanation says why goroutines are blocked. The zero value means that no reason is known.
type Explanation struct {
	Text  contract.Message // the explanation in prose, including the source lines
	Quote contract.Quote   // the same source lines as data
}

// newExplanation returns an explanation about a node, with an empty text. Its quote is marked
// InText, so that a report does not print the source lines a second time.
func newExplanation(node string) Explanation {
	return Explanation{Quote: contract.Quote{Node: node, InText: true,
		Heading: contract.Say("goroutines of %s lock and wait here:", node)}}
}

// IsZero reports whether the explanation is empty.
func (e Explanation) IsZero() bool { return e.Text.IsZero() }

// addRow appends a row to the text.
func (e *Explanation) addRow(row contract.Message) { e.Text = contract.Join("\n", e.Text, row) }

// cite adds the source line of a site to e.Quote, and returns a description of the site's
// location, such as "in Start\n  raft.go:12  rf.mu.Lock()". The site may be nil.
func (e *Explanation) cite(s *Site) contract.Message {
	if s == nil {
		return contract.Say("in code that is not instrumented")
	}
	if s.Op.File == "" { // a site that a test suite declares has no source line
		return contract.Say("in %s", s.Func)
	}
	if !ContainsPlace(e.Quote.Lines, s.Op) {
		line := contract.SourceLine{File: s.Op.File, Line: s.Op.Line, Func: s.Func,
			Code: s.Op.Code}
		e.Quote.Lines = append(e.Quote.Lines, line)
	}
	return contract.Join("\n", contract.Say("in %s", s.Func), s.Op.sourceRow())
}
