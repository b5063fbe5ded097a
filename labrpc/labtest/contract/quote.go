package contract

import (
	"fmt"
	"strings"
)

// A Quote is a group of related lines from the code under test, which a failure report shows.
type Quote struct {
	Node    string       `json:"node,omitempty"` // the node that executed the lines
	Heading Message      `json:"heading"`        // a description of what the lines did
	Lines   []SourceLine `json:"lines,omitempty"`

	// InText is true if these lines already appear elsewhere in the report, for example in the
	// description of a deadlock. They are then left out of the report's section "code".
	InText bool `json:"in_text,omitempty"`
}

// A SourceLine is a line of the code under test, or a condition that spans several lines.
type SourceLine struct {
	File   string  `json:"file"`
	Line   int     `json:"line"`
	Func   string  `json:"func,omitempty"`  // the name of the enclosing function
	Code   string  `json:"code"`            // the source text
	Remark Message `json:"remark,omitzero"` // a note shown as a comment after the code
}

// rows formats the heading and the lines of q as rows of a report, in the language of t. It
// returns nil if the report already shows the lines elsewhere.
func (q Quote) rows(t Translation) []string {
	if q.InText {
		return nil
	}
	rows := []string{q.Heading.In(t)}
	for _, line := range q.Lines {
		rows = append(rows, line.rows(t)...)
	}
	return rows
}

const (
	reportWidth = 100                  // the maximum width of a report, in columns
	codeWidth   = reportWidth - Margin // the width to the right of the report's labels
	wrapIndent  = "      "             // the indentation of a continuation row
)

// rows formats l as in "  raft.go:42  if term > rf.term {  // remark". A long line is wrapped, and
// never truncated, because any part of a condition may have been the decisive one.
func (l SourceLine) rows(t Translation) []string {
	wrapper := rowWrapper{current: fmt.Sprintf("  %s:%d ", l.File, l.Line)}
	wrapper.addCode(l.Code)
	if !l.Remark.IsZero() {
		wrapper.addRemark(l.Remark.In(t))
	}
	wrapper.endRow()
	return wrapper.rows
}

// A rowWrapper breaks text into rows of at most codeWidth columns.
type rowWrapper struct {
	rows    []string // the completed rows
	current string   // the row that is being filled
}

// addCode adds a line of code. Where possible, rows break after && or ||.
func (w *rowWrapper) addCode(code string) {
	operandPerLine := strings.NewReplacer("&& ", "&&\n", "|| ", "||\n").Replace(code)
	for i, operand := range strings.Split(operandPerLine, "\n") {
		if i > 0 && fitsInOneRow(operand) {
			w.add(" ", operand)
		} else {
			w.addWords(operand)
		}
	}
}

// addRemark adds a comment. A comment that needs several rows begins in a new row.
func (w *rowWrapper) addRemark(remark string) {
	comment := "// " + remark
	if fitsInOneRow(comment) {
		w.add("  ", comment)
		return
	}
	w.rows = append(w.rows, w.current)
	w.current = wrapIndent + "//"
	w.addWords(remark)
}

// addWords adds text, which may be broken at any space.
func (w *rowWrapper) addWords(text string) {
	for word := range strings.SplitSeq(text, " ") {
		w.add(" ", word)
	}
}

// add appends separator and text to the current row. If they don't fit, text begins a new row.
func (w *rowWrapper) add(separator, text string) {
	if columns(w.current+separator+text) > codeWidth {
		w.endRow()
		separator = ""
	}
	w.current += separator + text
}

// endRow completes the current row, and begins a continuation row.
func (w *rowWrapper) endRow() {
	w.rows = append(w.rows, strings.TrimRight(w.current, " "))
	w.current = wrapIndent
}

// fitsInOneRow reports whether text fits in an empty continuation row.
func fitsInOneRow(text string) bool { return columns(wrapIndent+text) <= codeWidth }
