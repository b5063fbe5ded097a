package contract

import (
	"slices"
	"strings"
	"time"
)

// A Report is the structured description of a failed run. Tools read its fields, and never parse
// its text. [Report.In] formats it as a title, followed by labeled fields:
//
//	protocol/TestFaults seed=620 failed
//	  check   clients finish
//	  what    still waiting: [client/0]
type Report struct {
	Title   Message  `json:"title"`
	Failure          // the first check that failed
	Remark  Message  `json:"remark,omitzero"` // a note that is shown after the name of that check
	Then    *Failure `json:"then,omitempty"`  // a second failure, if the run continued
	Trace   string   `json:"trace,omitempty"` // the path of the file with the run's events
	More    []Field  `json:"more,omitempty"`  // other fields, such as commands and the timeline
}

// A Label is the name of a field of a report. It also serves as a key in a [Translation].
type Label string

// The labels of a report's fields. Each comment says what the field contains.
const (
	CheckField  Label = "check"  // the name of the failed check
	WhatField   Label = "what"   // what was observed
	CodeField   Label = "code"   // the code that led to the failure
	ThenField   Label = "then"   // the second failure
	LaterField  Label = "later"  // the code that led to the second failure
	LocksField  Label = "locks"  // why a goroutine is waiting for a lock
	StallField  Label = "stall"  // where goroutines were delayed
	ErrorField  Label = "error"  // invalid RPCs, and encoding warnings
	PaperField  Label = "paper"  // the section of a paper that states the property
	WhenField   Label = "when"   // the virtual time of the failure
	UnderField  Label = "under"  // the faults that were active
	EventsField Label = "events" // the last events before the failure
	AgainField  Label = "again"  // the command that reproduces the run
	WholeField  Label = "whole"  // the command that reproduces the original, unreduced run
	TestField   Label = "test"   // the source position of the scenario
	TraceField  Label = "trace"  // the path of the trace
	PageField   Label = "page"   // the path of the web page that shows the trace
	FaultsField Label = "faults" // the path of the fault schedule
	ShrunkField Label = "shrunk" // the outcome of shrinking the run to a smaller failing one
	StoryField  Label = "story"  // the timeline of the run
	FrozenField Label = "frozen" // why virtual time has stopped
	DigestField Label = "digest" // whether a replay had the same events as the saved run
	NoteField   Label = "note"   // any other remark
)

// A Field is a labeled section of a report.
type Field struct {
	Label Label  `json:"label"`
	Lines []Line `json:"lines"`
}

// A Line is one entry of a [Field]. Its text may contain newlines. The fields other than Message
// apply only to the run's timeline, the [StoryField].
type Line struct {
	Message
	Blamed bool `json:"blamed,omitempty"` // whether the line is marked as relevant to the failure
	Gap    bool `json:"gap,omitempty"`    // whether the line is a placeholder for omitted events

	At    time.Duration `json:"at,omitempty"`    // the virtual time of the event
	Fault bool          `json:"fault,omitempty"` // whether the event is the beginning of a fault

	FaultEnd bool `json:"fault_end,omitempty"` // whether the event is the end of a fault
}

// NewField returns a field with a line for each message that is not empty.
func NewField(label Label, lines ...Message) Field {
	field := Field{Label: label}
	for _, m := range lines {
		if !m.IsZero() {
			field.Lines = append(field.Lines, Line{Message: m})
		}
	}
	return field
}

// Add appends a field to r.More, unless all its lines are empty.
func (r *Report) Add(label Label, lines ...Message) {
	if f := NewField(label, lines...); f.Lines != nil {
		r.More = append(r.More, f)
	}
}

// Fields returns the report's non-empty fields in display order. Names of checks, citations and
// quoted code are already translated with t.
func (r *Report) Fields(t Translation) []Field {
	var secondFailure, secondCode Message
	if r.Then != nil {
		secondFailure = Join(": ", Verbatim(t.Of(r.Then.Check)), r.Then.What)
		secondCode = Verbatim(r.Then.CodeIn(t))
	}
	fields := append([]Field{
		NewField(CheckField, Join(" ", Verbatim(t.Of(r.Check)), r.Remark)),
		NewField(WhatField, r.What),
		NewField(CodeField, Verbatim(r.CodeIn(t))),
		NewField(ThenField, secondFailure),
		NewField(LaterField, secondCode),
		NewField(LocksField, r.Locks),
		NewField(StallField, r.Stalls),
		NewField(ErrorField, r.Mistaken()),
		NewField(PaperField, Verbatim(t.Of(r.Paper))),
	}, r.More...)
	return slices.DeleteFunc(fields, func(f Field) bool { return len(f.Lines) == 0 })
}

// In returns the whole text of the report, in the language of t.
func (r *Report) In(t Translation) string {
	var b strings.Builder
	b.WriteString(r.Title.In(t) + "\n")
	for _, f := range r.Fields(t) {
		b.WriteString(f.In(t))
	}
	return b.String()
}

// Text returns the lines of the field without its label, in the language of t.
func (f Field) Text(t Translation) string {
	texts := make([]string, len(f.Lines))
	for i, line := range f.Lines {
		texts[i] = line.In(t)
	}
	return strings.TrimRight(strings.Join(texts, "\n"), "\n")
}

// Margin is the number of columns to the left of a field's text.
const Margin = 10

// In formats the field in the language of t, with the label in the margin. A field without a label
// has no margin, and a field without lines yields "".
func (f Field) In(t Translation) string {
	if len(f.Lines) == 0 {
		return ""
	}
	text := f.Text(t)
	label := t.Of(string(f.Label))
	if label == "" {
		return text + "\n"
	}

	label = "  " + label
	padding := strings.Repeat(" ", max(1, Margin-columns(label)))
	indented := strings.ReplaceAll(text, "\n", "\n"+strings.Repeat(" ", Margin))
	return label + padding + indented + "\n"
}
