package shrink

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"6.824/labgob/format"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/jsonl"
	"6.824/labrpc/labtest/sim"
)

// A header is the first JSON line of a case file. Its fields correspond to those of [Case].
type header struct {
	Case    string         `json:"case"` // "suite/scenario"
	Package string         `json:"package"`
	Test    string         `json:"test"`
	Seed    int64          `json:"seed"`
	Check   string         `json:"check"`             // name of the check that failed
	Whole   bool           `json:"whole,omitempty"`   // whether the seed decides everything
	Played  bool           `json:"played,omitempty"`  // whether the file lists all operations
	Nodes   int            `json:"nodes,omitempty"`   // number of machines
	Sizes   map[string]int `json:"sizes,omitempty"`   // size parameters of the scenario
	Varied  bool           `json:"varied,omitempty"`  // whether the seed chooses the setup
	Until   string         `json:"until,omitempty"`   // end of the run, such as "2.5s"
	Digest  string         `json:"digest,omitempty"`  // hash of the failing run's events
	Version int            `json:"version,omitempty"` // format version; omitted for version 1
}

// The formats of three special comments in a case file. They store the library release that saved
// the case, the parts of the lab that were disabled, and the extra faults that the user requested.
// These settings are not in the header, because earlier releases reject a header with unknown
// fields.
const (
	releaseComment = "# saved by release %d of the library\n"
	withoutComment = "# with -without %s\n"
	addedComment   = "# with -inject %s\n"
)

// Save writes c to the file at path.
func (c *Case) Save(path string) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	_, err = c.WriteTo(f)
	return errors.Join(err, f.Close())
}

// WriteTo writes c in the format that [Load] reads: comments, a header, and then one line for each
// fault and operation, in order of time.
func (c *Case) WriteTo(w io.Writer) (int64, error) {
	var buf bytes.Buffer
	for _, comment := range c.Comments {
		fmt.Fprintf(&buf, "# %s\n", comment)
	}
	if c.Release != 0 {
		fmt.Fprintf(&buf, releaseComment, c.Release)
	}
	for _, part := range c.Without {
		fmt.Fprintf(&buf, withoutComment, part)
	}
	if !c.Added.IsZero() {
		fmt.Fprintf(&buf, addedComment, c.Added)
	}

	var errs []error
	for _, record := range c.records() {
		line, err := jsonl.Marshal(record)
		errs = append(errs, err)
		fmt.Fprintf(&buf, "%s\n", line)
	}
	if err := errors.Join(errs...); err != nil {
		return 0, err
	}
	return buf.WriteTo(w)
}

// records returns the header, followed by the faults and operations merged in order of time.
func (c *Case) records() []any {
	records := []any{c.header()}
	faults := c.Faults.Sorted()
	for _, op := range sim.InOrder(c.Ops) {
		for len(faults) > 0 && faults[0].At <= op.At {
			records = append(records, faults[0])
			faults = faults[1:]
		}
		records = append(records, op)
	}
	for _, f := range faults {
		records = append(records, f)
	}
	return records
}

// header returns the header line for c.
func (c *Case) header() header {
	h := header{
		Case:    c.Name(),
		Package: c.Package,
		Test:    c.Test,
		Seed:    c.Seed,
		Check:   c.Check,
		Whole:   c.Whole,
		Played:  c.Played,
		Nodes:   c.Nodes,
		Sizes:   c.Sizes,
		Varied:  c.Varied,
		Digest:  c.Digest,
	}
	if c.Varied {
		h.Version = contract.VariedCaseVersion
	}
	hasMethod := slices.ContainsFunc(c.Faults, func(f fault.Fault) bool { return f.Method != "" })
	if hasMethod || c.Whole {
		h.Version = contract.MethodCaseVersion
	}
	if c.Until > 0 {
		h.Until = c.Until.String()
	}
	return h
}

// LoadFile is like [Load] for the file at path. Errors include the path.
func LoadFile(path string) (*Case, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	c, err := Load(f)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return c, nil
}

// Load reads a case, which consists of JSON lines. The first is the header. Each further line is a
// client operation, or a fault as [fault.Load] reads it:
//
//	{"case":"raft/TestBackup2B","seed":7,"check":"log matching"}
//	{"at":"200ms","for":"50ms","kind":"pause","nodes":["raft/1"]}
//
// Blank lines and comments, which begin with #, are allowed. Errors include the line number.
func Load(r io.Reader) (*Case, error) {
	var p caseParser
	endLine, err := jsonl.EachWithComments(r, p.parseComment, p.parseLine)
	if err != nil {
		return nil, err
	}
	c := p.result
	if c == nil {
		return nil, fmt.Errorf(`line %d: there is no line {"case":"suite/scenario",…}`, endLine)
	}

	if p.injectSpec != "" {
		if err := c.Added.Set(p.injectSpec); err != nil {
			return nil, c.Errorf("a comment has -inject %s, but %v", p.injectSpec, err)
		}
	}
	for _, part := range c.Without {
		if !slices.Contains(contract.Parts(), part) {
			return nil, c.Errorf("a comment above has -without %s, but takes one of %q", part,
				contract.Parts())
		}
	}
	return c, nil
}

// A caseParser holds the state of [Load].
type caseParser struct {
	result *Case // nil until the header has been parsed

	// The settings that were found in comments.
	release       int
	injectSpec    string          // value of the flag -inject
	disabledParts []contract.Part // values of the flag -without
}

// parseComment extracts the setting from one of the three special comments, and stores it in p.
// All other comments are ignored.
func (p *caseParser) parseComment(line []byte) {
	comment := string(line)
	_, _ = fmt.Sscanf(comment, releaseComment, &p.release)
	_, _ = fmt.Sscanf(comment, addedComment, &p.injectSpec)
	var part contract.Part
	if _, err := fmt.Sscanf(comment, withoutComment, &part); err == nil {
		p.disabledParts = append(p.disabledParts, part)
	}
}

// parseLine parses one JSON line.
func (p *caseParser) parseLine(lineNumber int, line []byte) error {
	if p.result != nil {
		return p.result.parseFaultOrOperation(line)
	}
	c, err := parseHeader(line)
	if err != nil {
		return err
	}
	c.headerLine = lineNumber
	c.Release = p.release
	c.Without = p.disabledParts
	p.result = c
	return nil
}

// parseHeader parses and validates a header, and returns a case without faults or operations.
func parseHeader(line []byte) (*Case, error) {
	if err := format.CheckJSON("case", line, "version", contract.MethodCaseVersion); err != nil {
		return nil, err
	}
	var h header
	decoder := json.NewDecoder(bytes.NewReader(line))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&h); err != nil {
		return nil, err
	}

	// Split at the last slash, because a suite may have a name such as kvraft1/rsm.
	suite, scenario := path.Split(h.Case)
	suite = strings.TrimSuffix(suite, "/")
	if suite == "" || scenario == "" {
		return nil, fmt.Errorf(
			`the first line must be {"case":"suite/scenario",…}, not %q`, h.Case)
	}
	if h.Check == "" {
		return nil, errors.New(`"check" is missing`)
	}
	plan, err := h.plan()
	if err != nil {
		return nil, err
	}
	return &Case{
		Suite:    suite,
		Scenario: scenario,
		Package:  h.Package,
		Test:     h.Test,
		Seed:     h.Seed,
		Check:    h.Check,
		Digest:   h.Digest,
		Whole:    h.Whole,
		Plan:     plan,
	}, nil
}

// plan validates and converts the fields of h that configure the run.
func (h *header) plan() (sim.Plan, error) {
	if h.Nodes < 0 {
		return sim.Plan{}, errors.New(`"nodes" can't be negative`)
	}
	for _, name := range slices.Sorted(maps.Keys(h.Sizes)) {
		if size := h.Sizes[name]; size < 1 {
			return sim.Plan{}, fmt.Errorf(`"sizes": %q must be at least 1, not %d`, name, size)
		}
	}
	if h.Whole && (h.Played || h.Varied || h.Nodes > 0 || h.Sizes != nil || h.Until != "") {
		return sim.Plan{}, errors.New(`a case that is "whole" takes its settings from its seed`)
	}
	if h.Played && h.Until == "" {
		return sim.Plan{}, errors.New(`a case that is "played" needs "until": when it ends`)
	}

	plan := sim.Plan{
		Played: h.Played,
		Nodes:  h.Nodes,
		Sizes:  h.Sizes,
		Varied: h.Varied,
		Faults: fault.Schedule{},
	}
	if h.Until != "" {
		until, err := time.ParseDuration(h.Until)
		if err != nil || until <= 0 {
			return sim.Plan{}, fmt.Errorf(`"until" must be a time such as "2.5s", not %q`, h.Until)
		}
		plan.Until = until
	}
	return plan, nil
}

// parseFaultOrOperation parses one of the lines that follow the header, and adds the result to c.
// A line with the key "op" is a client operation, and any other line is a fault.
func (c *Case) parseFaultOrOperation(line []byte) error {
	var keys struct {
		Op   *string `json:"op"`
		Case *string `json:"case"` // "suite/scenario"
	}
	if err := json.Unmarshal(line, &keys); err != nil {
		return err
	}
	switch {
	case keys.Case != nil:
		return errors.New("a file holds one case")
	case c.Whole:
		return errors.New(`a case that is "whole" has no further lines: its seed decides them`)
	case keys.Op == nil:
		var f fault.Fault
		if err := json.Unmarshal(line, &f); err != nil {
			return err
		}
		c.Faults = append(c.Faults, f)
		return nil
	case !c.Played:
		return errors.New(`only a case that is "played" has operations: ` +
			`in this one the scenario drives the clients`)
	}
	var op sim.Operation
	if err := json.Unmarshal(line, &op); err != nil {
		return err
	}
	c.Ops = append(c.Ops, op)
	return nil
}
