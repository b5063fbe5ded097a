package contract

import "fmt"

// A Quote has lines of the code under test that belong together.
type Quote struct {
	Node    string       `json:"node,omitempty"` // that ran them
	Heading Message      `json:"heading"`        // what they did
	Lines   []SourceLine `json:"lines,omitempty"`
}

// A SourceLine is a line of the code under test.
type SourceLine struct {
	File   string  `json:"file"`
	Line   int     `json:"line"`
	Func   string  `json:"func,omitempty"`
	Code   string  `json:"code"`
	Remark Message `json:"remark,omitzero"`
}

// rows returns the heading and the lines as a report has them.
func (q Quote) rows(t Translation) []string {
	rows := []string{q.Heading.In(t)}
	for _, l := range q.Lines {
		rows = append(rows, l.row(t))
	}
	return rows
}

// row returns the line with its place and its remark, for which it cuts the code if necessary.
func (l SourceLine) row(t Translation) string {
	const width = 90 // what a short report has for a row
	place, code, remark := fmt.Sprintf("  %s:%d  ", l.File, l.Line), []rune(l.Code), ""
	if !l.Remark.IsZero() {
		remark = "  // " + l.Remark.In(t)
	}
	if room := max(width/3, width-len(place)-columns(remark)); len(code) > room {
		code = append(code[:room-1], '…')
	}
	return place + string(code) + remark
}
