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

// A trace is as long as its run, so only its lines are bounded.
var limits = textfile.Limits{Line: 64 << 20}

// Read reads a trace file. It ignores an incomplete last line, which a killed process may leave.
func Read(path string) (*Trace, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	t := &Trace{Path: path, Contents: map[int]json.RawMessage{}}
	lines := textfile.NewScanner(file, limits)
	for lines.ScanRecord() {
		if err := t.line(lines.Line(), lines.Bytes()); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	if err := lines.Err(); errors.As(err, new(*os.PathError)) {
		return nil, err // which names the file
	} else if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if t.Header.Version == 0 {
		return nil, fmt.Errorf("%s: not a trace of labtest", path)
	}
	return t, nil
}

// line parses the n-th line.
func (t *Trace) line(n int, text []byte) error {
	if t.Header.Version == 0 {
		return t.header(text)
	}
	if t.Footer != nil {
		return fmt.Errorf("line %d: more data after the end", n)
	}
	if err := t.further(text); err != nil {
		return fmt.Errorf("line %d: %w", n, err)
	}
	return nil
}

func (t *Trace) header(text []byte) error {
	if err := format.CheckJSON("trace", text, "version", Version); err != nil {
		return err
	}
	switch err := json.Unmarshal(text, &t.Header); {
	case err != nil || t.Header.Version == 0 || t.Header.Scenario == "":
		return errors.New("not a trace of labtest")
	case t.Header.Version != Version:
		return fmt.Errorf("a trace of version %d; this lab reads version %d", t.Header.Version,
			Version)
	}
	return nil
}

var eventStart = regexp.MustCompile(`^\{"seq":\d+,"at":\d+,"kind":`)

// further parses a line after the first. A field gives its type: the first one, unless a tool
// such as jq has rewritten the line.
func (t *Trace) further(text []byte) error {
	var fields map[string]json.RawMessage
	if !bytes.HasPrefix(text, []byte(`{"of":`)) && !eventStart.Match(text) { // most lines
		if err := json.Unmarshal(text, &fields); err != nil {
			return err
		}
	}
	has := func(field string) bool {
		return fields[field] != nil || bytes.HasPrefix(text, []byte(`{"`+field+`":`))
	}
	switch {
	case has("digest"):
		var f Footer
		err := json.Unmarshal(text, &f)
		t.Footer = &f
		return err
	case has("of"):
		var c Content
		err := json.Unmarshal(text, &c)
		t.Contents[c.Of] = c.Content
		return err
	case has("told"):
		var l Told
		err := json.Unmarshal(text, &l)
		t.Story = append(t.Story, l)
		return err
	case has("order"):
		var o Order
		err := json.Unmarshal(text, &o)
		t.Orders = append(t.Orders, o)
		return err
	}
	var e Event
	if err := json.Unmarshal(text, &e); err != nil {
		return err
	}
	if e.Kind == "" {
		return errors.New("not an event")
	}
	e.upgrade()
	t.Events = append(t.Events, e)
	return nil
}

// upgrade sets the fields that earlier releases had only within other ones.
func (e *Event) upgrade() {
	if e.Kind != Shown {
		return
	}
	if name, ok := strings.CutPrefix(e.Text, Found); ok && e.Finding == "" {
		e.Finding = name
	}
	var text string
	if e.Words == nil && (e.Finding != "" || e.Text == Stalled) &&
		json.Unmarshal(e.State, &text) == nil {
		e.Words = new(contract.Verbatim(text))
	}
}
