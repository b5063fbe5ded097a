package contract

import (
	"slices"
	"strings"
	"time"
)

// A Kind says what a check is about. It decides which lines a report quotes, and which of several
// failures comes first.
type Kind string

// The kinds of checks. One that its suite has not declared is about safety.
const (
	Safety   Kind = "safety"   // something wrong has happened
	Liveness Kind = "liveness" // something has not happened in time
	Cost     Kind = "cost"     // the work was done, but with too many messages or too slowly
	Space    Kind = "space"    // what is stored is larger than it may be
	Setup    Kind = "setup"    // the run itself is no good, so it says little about the code

	// Scripted is no kind of its own. It marks the checks that hold only if each step of their
	// scenario goes as planned, which added faults may prevent. The name "" marks all that the
	// scenario and its actors make themselves. A check that is also listed under Safety counts
	// under any faults, whatever its kind.
	Scripted Kind = "scripted"
)

// A Failure is a check that has failed, with what is known about why.
type Failure struct {
	Check string  `json:"check,omitempty"`
	Kind  Kind    `json:"kind,omitempty"`
	Paper string  `json:"paper,omitempty"` // the section that states the check
	What  Message `json:"what,omitzero"`   // was observed; its arguments are the values

	// Undecided means that the check ran out of real time. That shows no bug.
	Undecided bool `json:"undecided,omitempty"`

	Nodes   []string `json:"nodes,omitempty"`   // at fault, if they are known
	Event   int      `json:"event,omitempty"`   // the last one before the check failed
	Finding string   `json:"finding,omitempty"` // names the behaviour, such as "voted-twice"
	Code    []Quote  `json:"code,omitempty"`    // the lines that led there, the best first

	Locks   Message  `json:"locks,omitzero"`    // why a goroutine has long been waiting for a lock
	Stalls  Message  `json:"stalls,omitzero"`   // between which lines goroutines stalled
	Stalled int      `json:"stalled,omitempty"` // how many did
	Errors  []string `json:"errors,omitempty"`  // calls that can never succeed, labgob's warnings

	// Mistakes has the Errors in a form that can be translated. Earlier releases write none.
	Mistakes []Message `json:"mistakes,omitempty"`
}

// Mistaken returns a line for each of the Errors.
func (c *Failure) Mistaken() Message {
	if len(c.Mistakes) != len(c.Errors) {
		return Verbatim(strings.Join(c.Errors, "\n"))
	}
	return Join("\n", c.Mistakes...)
}

// CodeIn returns the quoted lines as a report has them.
func (c *Failure) CodeIn(t Translation) string {
	var rows []string
	for _, q := range c.Code {
		rows = append(rows, q.rows(t)...)
	}
	return strings.Join(rows, "\n")
}

// A Report is a failure as a value. [Report.In] makes its text, and nothing parses that text.
type Report struct {
	Title   Message  `json:"title"`
	Failure          // the first rule that broke
	Remark  Message  `json:"remark,omitzero"` // follows the name of its check
	Then    *Failure `json:"then,omitempty"`  // a later one, if the run went on
	Trace   string   `json:"trace,omitempty"` // the file with the run's events
	More    []Field  `json:"more,omitempty"`  // the time, commands, a story
}

// A Label names a field of a report. It is its own key in a [Translation].
type Label string

// The labels of fields.
const (
	CheckField  Label = "check"
	WhatField   Label = "what"
	CodeField   Label = "code"
	ThenField   Label = "then"
	LaterField  Label = "later" // the code behind the check of ThenField
	LocksField  Label = "locks"
	StallField  Label = "stall"
	ErrorField  Label = "error"
	PaperField  Label = "paper"
	WhenField   Label = "when"
	UnderField  Label = "under"
	EventsField Label = "events"
	AgainField  Label = "again"
	WholeField  Label = "whole"
	TestField   Label = "test" // where the scenario's body is
	TraceField  Label = "trace"
	PageField   Label = "page"
	FaultsField Label = "faults"
	ShrunkField Label = "shrunk"
	StoryField  Label = "story"
	FrozenField Label = "frozen"
	DigestField Label = "digest"
	NoteField   Label = "note"
)

// A Field is a part of a report.
type Field struct {
	Label Label  `json:"label"`
	Lines []Line `json:"lines"`
}

// A Line is a part of a field that begins a row. It may take several.
type Line struct {
	Message
	Blamed bool `json:"blamed,omitempty"` // it is about an operation that the cause names
	Gap    bool `json:"gap,omitempty"`    // it says how many lines are left out

	At    time.Duration `json:"at,omitempty"`    // of a line of a story
	Fault bool          `json:"fault,omitempty"` // it tells that a fault begins
}

// NewField returns a field with the messages that are not empty.
func NewField(label Label, lines ...Message) Field {
	f := Field{Label: label}
	for _, m := range lines {
		if !m.IsZero() {
			f.Lines = append(f.Lines, Line{Message: m})
		}
	}
	return f
}

// Add appends a field, unless it is empty.
func (r *Report) Add(label Label, lines ...Message) {
	if f := NewField(label, lines...); f.Lines != nil {
		r.More = append(r.More, f)
	}
}

// Fields returns all fields that are not empty, in their order.
func (r *Report) Fields(t Translation) []Field {
	var then, later Message
	if r.Then != nil {
		then = Join(": ", Verbatim(t.Of(r.Then.Check)), r.Then.What)
		later = Verbatim(r.Then.CodeIn(t))
	}
	all := append([]Field{
		NewField(CheckField, Join(" ", Verbatim(t.Of(r.Check)), r.Remark)),
		NewField(WhatField, r.What),
		NewField(CodeField, Verbatim(r.CodeIn(t))),
		NewField(ThenField, then),
		NewField(LaterField, later),
		NewField(LocksField, r.Locks),
		NewField(StallField, r.Stalls),
		NewField(ErrorField, r.Mistaken()),
		NewField(PaperField, Verbatim(t.Of(r.Paper))),
	}, r.More...)
	return slices.DeleteFunc(all, func(f Field) bool { return len(f.Lines) == 0 })
}

// In returns the whole text of the report.
func (r *Report) In(t Translation) string {
	var b strings.Builder
	b.WriteString(r.Title.In(t) + "\n")
	for _, f := range r.Fields(t) {
		b.WriteString(f.In(t))
	}
	return b.String()
}

// Text returns the lines of a field without its label.
func (f Field) Text(t Translation) string {
	texts := make([]string, len(f.Lines))
	for i, l := range f.Lines {
		texts[i] = l.In(t)
	}
	return strings.TrimRight(strings.Join(texts, "\n"), "\n")
}

// Margin is the number of columns before the text of a field.
const Margin = 10

// In returns the field as a report has it: the label, and beside it the indented lines. A field
// without a label is not indented, and one without lines is "".
func (f Field) In(t Translation) string {
	text := f.Text(t)
	label := t.Of(string(f.Label))
	if len(f.Lines) == 0 {
		return ""
	} else if label == "" {
		return text + "\n"
	}
	return "  " + label + strings.Repeat(" ", max(1, Margin-2-columns(label))) +
		strings.ReplaceAll(text, "\n", "\n"+strings.Repeat(" ", Margin)) + "\n"
}

// columns returns the width of English or Chinese text in a terminal.
func columns(text string) (n int) {
	const firstCJK = 0x2e80
	for _, r := range text {
		n++
		if r >= firstCJK {
			n++
		}
	}
	return n
}
