package contract

import (
	"fmt"
	"strings"
	"time"
)

// A Quote has lines of the code under test that belong together.
type Quote struct {
	Node    string       `json:"node,omitempty"` // that ran them
	Heading Message      `json:"heading"`        // what they did
	Lines   []SourceLine `json:"lines,omitempty"`

	// InText means that another field of the failure shows these lines, as the text of a deadlock
	// does. The field "code" then leaves them out.
	InText bool `json:"in_text,omitempty"`
}

// A Moment is an instant of one node in a run. The flag -lab.quote takes it as JSON.
type Moment struct {
	Node string        `json:"node"`
	At   time.Duration `json:"at"`
	Raft bool          `json:"raft,omitempty"` // about Raft's code, not the service's
}

// A SourceLine is a line of the code under test, or a condition that takes several.
type SourceLine struct {
	File   string  `json:"file"`
	Line   int     `json:"line"`
	Func   string  `json:"func,omitempty"`
	Code   string  `json:"code"`
	Remark Message `json:"remark,omitzero"`
}

// rows returns the heading and the lines as a report has them.
func (q Quote) rows(t Translation) []string {
	if q.InText {
		return nil
	}
	rows := []string{q.Heading.In(t)}
	for _, l := range q.Lines {
		rows = append(rows, l.rows(t)...)
	}
	return rows
}

// codeWidth is the number of columns that a short report has for a row of code.
const codeWidth = 100 - Margin

// rows returns the line with its place and its remark. It wraps what does not fit, and cuts
// nothing: any part of a condition may be the one that decided.
func (l SourceLine) rows(t Translation) (rows []string) {
	const indent = "      "
	row := fmt.Sprintf("  %s:%d ", l.File, l.Line)
	add := func(gap, part string) {
		if columns(row+gap+part) > codeWidth {
			rows = append(rows, strings.TrimRight(row, " "))
			row = indent
			gap = ""
		}
		row += gap + part
	}
	operands := strings.NewReplacer("&& ", "&&\n", "|| ", "||\n").Replace(l.Code)
	for i, operand := range strings.Split(operands, "\n") {
		// A row breaks between the operands of && and ||, if they fit.
		if i > 0 && columns(indent+operand) <= codeWidth {
			add(" ", operand)
			continue
		}
		for word := range strings.SplitSeq(operand, " ") {
			add(" ", word)
		}
	}
	if !l.Remark.IsZero() {
		remark := "// " + l.Remark.In(t)
		if columns(indent+remark) <= codeWidth {
			add("  ", remark)
		} else {
			rows = append(rows, row)
			row = indent + "//"
			for word := range strings.SplitSeq(l.Remark.In(t), " ") {
				add(" ", word)
			}
		}
	}
	return append(rows, strings.TrimRight(row, " "))
}
