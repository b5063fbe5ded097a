package trace

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"

	"6.824/labgob/format"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/textfile"
)

// maxLineBytes limits a line of a trace. The file as a whole is unlimited, since runs can be long.
const maxLineBytes = 64 << 20

// Read reads a trace file. It ignores an incomplete last line, which a killed process may leave.
func Read(path string) (*Trace, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	t := &Trace{Path: path, Contents: map[int]json.RawMessage{}}
	lines := textfile.NewScanner(file, textfile.Limits{Line: maxLineBytes})
	for lines.ScanRecord() {
		if err := t.parseLine(lines.Line(), lines.Bytes()); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	if err := lines.Err(); err != nil {
		if _, includesPath := errors.AsType[*os.PathError](err); includesPath {
			return nil, err
		}
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if !t.hasHeader() {
		return nil, fmt.Errorf("%s: not a trace of labtest", path)
	}
	return t, nil
}

// hasHeader reports whether the header has been parsed. A valid header has a nonzero version.
func (t *Trace) hasHeader() bool { return t.Header.Version != 0 }

// parseLine adds one line of the file to t.
func (t *Trace) parseLine(lineNumber int, line []byte) error {
	if !t.hasHeader() {
		return t.parseHeader(line)
	}
	if t.Footer != nil {
		return fmt.Errorf("line %d: more data after the end", lineNumber)
	}
	if err := t.parseRecord(line); err != nil {
		return fmt.Errorf("line %d: %w", lineNumber, err)
	}
	return nil
}

// parseHeader parses the first line of the file and checks its version.
func (t *Trace) parseHeader(line []byte) error {
	if err := format.CheckJSON("trace", line, "version", Version); err != nil {
		return err
	}
	err := json.Unmarshal(line, &t.Header)
	if err != nil || t.Header.Version == 0 || t.Header.Scenario == "" {
		return errors.New("not a trace of labtest")
	}
	if t.Header.Version != Version {
		return fmt.Errorf("a trace of version %d; this lab reads version %d", t.Header.Version,
			Version)
	}
	return nil
}

// eventPrefix matches the beginning of a line written by [AppendEvent].
var eventPrefix = regexp.MustCompile(`^\{"seq":\d+,"at":\d+,"kind":`)

// parseRecord parses a line after the header. The line's type is recognized by a JSON field that
// is unique to that type. A line without any such field is an event.
func (t *Trace) parseRecord(line []byte) error {
	// Most lines can be recognized by their prefix, which avoids decoding them twice.
	if bytes.HasPrefix(line, []byte(`{"of":`)) {
		return t.parseContent(line)
	}
	if eventPrefix.Match(line) {
		return t.parseEvent(line)
	}

	// The line has a less common type, or a tool such as jq has reordered its fields.
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(line, &fields); err != nil {
		return err
	}
	switch {
	case fields["digest"] != nil:
		t.Footer = &Footer{}
		return json.Unmarshal(line, t.Footer)
	case fields["of"] != nil: // the payload of a message
		return t.parseContent(line)
	case fields["told"] != nil: // a line of the timeline
		return decodeAndAppend(line, &t.Story)
	case fields["order"] != nil: // a result of the linearizability checker
		return decodeAndAppend(line, &t.Orders)
	default:
		return t.parseEvent(line)
	}
}

// decodeAndAppend decodes line as a T and appends the result to list.
func decodeAndAppend[T any](line []byte, list *[]T) error {
	var record T
	if err := json.Unmarshal(line, &record); err != nil {
		return err
	}
	*list = append(*list, record)
	return nil
}

// parseContent parses a message's payload, and stores it under the sequence number of the event
// that sent the message.
func (t *Trace) parseContent(line []byte) error {
	var c Content
	if err := json.Unmarshal(line, &c); err != nil {
		return err
	}
	t.Contents[c.Of] = c.Content
	return nil
}

// parseEvent parses an event and appends it to t.Events.
func (t *Trace) parseEvent(line []byte) error {
	var e Event
	if err := json.Unmarshal(line, &e); err != nil {
		return err
	}
	if e.Kind == "" {
		return errors.New("not an event")
	}
	e.upgradeAnnotation()
	t.Events = append(t.Events, e)
	return nil
}

// upgradeAnnotation fills in two fields that earlier releases did not write. It derives e.Finding,
// the name of a broken rule, from e.Text. It derives e.Words, the description as a message, from
// e.State. Only annotations, which are events of the kind [Shown], have these fields.
func (e *Event) upgradeAnnotation() {
	if e.Kind != Shown {
		return
	}
	if name, ok := strings.CutPrefix(e.Text, Found); ok && e.Finding == "" {
		e.Finding = name
	}

	needsDescription := e.Finding != "" || e.Text == Stalled
	if !needsDescription || e.Words != nil {
		return
	}
	var text string
	if err := json.Unmarshal(e.State, &text); err == nil {
		e.Words = new(contract.Verbatim(text))
	}
}
