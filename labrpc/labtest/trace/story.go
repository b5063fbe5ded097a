package trace

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"6.824/labrpc/labtest/contract"
)

// A Told is one line of a run's timeline. The timeline is a short summary for human readers. It
// describes the important events in the terms of the protocol under test.
type Told struct {
	At time.Duration `json:"told"` // virtual time
	// The field Who is the subject of the line: the name of a node or client, or one of the labels
	// "FAULT" (a fault began), "over" (a fault ended) and "BROKEN" (a rule was broken).
	Who  string `json:"who"`
	Text string `json:"text"`
	// Minor marks a line that is among the first to be omitted when space is short.
	Minor bool `json:"minor,omitempty"`
	// Seq is the sequence number of the event that the line describes.
	Seq int `json:"seq"`
	// Printed marks a line of output from the code under test.
	Printed bool `json:"printed,omitempty"`
	// Blamed marks the call or the answer of an operation that the failure report is about.
	Blamed bool `json:"-"`
	// FaultEnd marks a node's line that takes the place of an "over" line, such as a restart.
	FaultEnd bool `json:"-"`
	// Words is a translatable form of Text, or nil. It is not stored in files.
	Words *contract.Message `json:"-"`
}

// The labels that can appear in [Told.Who].
const (
	labelFaultBegan = "FAULT"
	labelFaultEnded = "over"
	labelViolation  = "BROKEN"
)

// BlameMark is printed at the start of each line that has [Told.Blamed] set.
const BlameMark = ">"

// Screenful is the usual line limit for the timeline of a whole run.
const Screenful = 32

// A timeColumn is the format of a timeline's first column.
type timeColumn struct {
	stamp func(time.Duration) string
	width int
}

// blank returns the column's content in a line that has no time.
func (c timeColumn) blank() string { return strings.Repeat(" ", c.width) }

// Tell prints up to maxLines lines of timeline to w. They are formatted as by [Lines], except that
// times have six decimals, as in a listing of the run's events.
func Tell(w io.Writer, timeline []Told, maxLines int) {
	for _, line := range formatLines(timeline, maxLines, timeColumn{stamp: Stamp, width: 12}) {
		fmt.Fprintln(w, line.Message)
	}
}

// Lines formats up to maxLines lines of timeline in three columns: time, subject and text. It adds
// a note wherever it omits lines.
//
// If the timeline is too long, the lines about the failed operation (Blamed) are kept first, then
// ordinary lines, and then lines marked Minor. Output from the code under test is limited to a
// third of maxLines, unless the other lines leave more room.
func Lines(timeline []Told, maxLines int) []contract.Line {
	return formatLines(timeline, maxLines, timeColumn{stamp: ShortStamp, width: 9})
}

func formatLines(timeline []Told, maxLines int, times timeColumn) []contract.Line {
	var out []contract.Line
	timeline, dropped := limitPrintedLines(timeline, maxLines)
	if dropped > 0 {
		note := contract.Say("%s  (earlier printed lines are in the trace: %d)", times.blank(),
			dropped)
		out = append(out, contract.Line{Message: note})
	}

	const minSubjectWidth = 8
	isSelected := selectLines(timeline, maxLines)
	subjectWidth := minSubjectWidth
	for i, line := range timeline {
		if isSelected[i] {
			subjectWidth = max(subjectWidth, utf8.RuneCountInString(line.Who))
		}
	}

	omitted := 0
	for i, line := range timeline {
		if !isSelected[i] {
			omitted++
			continue
		}
		out = appendGap(out, omitted, times)
		omitted = 0
		out = append(out, line.formatColumns(times, subjectWidth))
	}
	return appendGap(out, omitted, times)
}

// limitPrintedLines limits the lines printed by the code under test to their share of maxLines, by
// dropping the oldest. The printed lines that remain lose their Minor flag, so that they compete
// equally with ordinary lines.
func limitPrintedLines(timeline []Told, maxLines int) (kept []Told, dropped int) {
	numPrinted := 0
	for _, line := range timeline {
		if line.Printed {
			numPrinted++
		}
	}
	numOthers := len(timeline) - numPrinted
	maxPrinted := max(maxLines/3, maxLines-numOthers)
	dropped = max(0, numPrinted-maxPrinted)

	toSkip := dropped
	for _, line := range timeline {
		if line.Printed {
			if toSkip > 0 {
				toSkip--
				continue
			}
			line.Minor = false
		}
		kept = append(kept, line)
	}
	return kept, dropped
}

// selectLines reports, for each line of timeline, whether it is among the maxLines most important.
// Among ordinary lines and among minor lines, it prefers the latest.
func selectLines(timeline []Told, maxLines int) []bool {
	isSelected := make([]bool, len(timeline))
	count := 0
	add := func(i int) {
		if count < maxLines && !isSelected[i] {
			isSelected[i] = true
			count++
		}
	}
	for i, line := range timeline {
		if line.Blamed {
			add(i)
		}
	}
	for i, line := range slices.Backward(timeline) {
		if !line.Minor {
			add(i)
		}
	}
	for i := range slices.Backward(timeline) {
		add(i)
	}
	return isSelected
}

// appendGap appends a note with the number of omitted lines, unless that number is 0.
func appendGap(out []contract.Line, omitted int, times timeColumn) []contract.Line {
	if omitted == 0 {
		return out
	}
	note := contract.Say("%s  (%d lines left out)", times.blank(), omitted)
	if omitted == 1 {
		note = contract.Say("%s  (1 line left out)", times.blank())
	}
	return append(out, contract.Line{Message: note, Gap: true})
}

// formatColumns formats the time, subject and text of the line.
func (t *Told) formatColumns(times timeColumn, subjectWidth int) contract.Line {
	stamp := times.stamp(t.At)
	if t.Blamed {
		stamp = fmt.Sprintf("%s%*s", BlameMark, times.width-len(BlameMark), stamp)
	}
	message := contract.Message{
		Key:  fmt.Sprintf("%%%ds  %%-%ds %%s", times.width, subjectWidth), // as in "%9s  %-8s %s"
		Args: []contract.Message{contract.Verbatim(stamp), t.subject(subjectWidth), t.shortText()},
	}
	return contract.Line{
		Message:  message,
		Blamed:   t.Blamed,
		At:       t.At,
		Fault:    t.Who == labelFaultBegan,
		FaultEnd: t.FaultEnd || t.Who == labelFaultEnded,
	}
}

// subject returns t.Who as a translatable label, or as a name that is padded to width.
func (t *Told) subject(width int) contract.Message {
	// Each label needs its own call, because only constant arguments of Say get translated.
	switch t.Who {
	case labelFaultBegan:
		return contract.Say(labelFaultBegan)
	case labelFaultEnded:
		return contract.Say(labelFaultEnded)
	case labelViolation:
		return contract.Say(labelViolation)
	}
	return contract.Verbatim(fmt.Sprintf("%-*s", width, t.Who))
}

// shortText returns t.Text, shortened if necessary, and in a translatable form if possible.
func (t *Told) shortText() contract.Message {
	short := elideMiddle(strings.TrimSpace(t.Text))
	if t.Words == nil {
		return contract.Verbatim(short)
	}
	if t.Words.String() == short {
		return *t.Words
	}

	// If the elided part lies within one argument of the message, shorten only that argument, so
	// that the rest stays translatable.
	for i, arg := range t.Words.Args {
		before, after, _ := strings.Cut(t.Text, arg.String())
		shortArg := strings.TrimSuffix(strings.TrimPrefix(short, before), after)
		candidate := contract.Message{Key: t.Words.Key, Args: slices.Clone(t.Words.Args)}
		candidate.Args[i] = contract.Verbatim(shortArg)
		if candidate.String() == short {
			return candidate
		}
	}
	return contract.Verbatim(short)
}

// elideMiddle replaces the middle of a long text by "…". It keeps the end, because in a large
// value that a client reads, the end is often the most recently written part.
func elideMiddle(text string) string {
	const head, tail = 160, 80
	if runes := []rune(text); len(runes) > head+tail+1 {
		return string(runes[:head]) + "…" + string(runes[len(runes)-tail:])
	}
	return text
}
