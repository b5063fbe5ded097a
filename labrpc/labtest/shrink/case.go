// Package shrink, for suites, makes a failing run smaller: it leaves out faults, requests and
// machines, and shortens what remains, as long as the same check fails. The result is a [Case], a
// small text file that can be edited and run again.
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

// Case is a failure as data: which run it is, the check that failed, and what went wrong in the
// world and what clients asked for.
type Case struct {
	Suite, Scenario string
	Package         string // the directory of the suite's tests, from the module's root: "./raft"
	Test            string // the full name of the test
	Seed            int64
	Check           string // that failed
	Digest          string // of the failing history; "" if unknown
	Release         int    // the [contract.Release] that gave it Digest; 0 for those before 4
	sim.Plan
	Without []contract.Part // the parts of the lab that the run did without
	Added   fault.Added     // by the user; those that the case needs are among its Faults

	Comments []string // lines at the top of the file, without #
	line     int      // of the header in the file that it was read from
}

// header is the line of a case that identifies it.
type header struct {
	Case    string         `json:"case"`
	Package string         `json:"package"`
	Test    string         `json:"test"`
	Seed    int64          `json:"seed"`
	Check   string         `json:"check"`
	Played  bool           `json:"played,omitempty"`
	Nodes   int            `json:"nodes,omitempty"`
	Sizes   map[string]int `json:"sizes,omitempty"`
	Varied  bool           `json:"varied,omitempty"`
	Until   string         `json:"until,omitempty"`
	Digest  string         `json:"digest,omitempty"`
	Version int            `json:"version,omitempty"` // not written while it is 1
}

// A case's Release, Without and Added are comments, since earlier releases refuse unknown fields.
const (
	releaseComment = "# saved by release %d of the library\n"
	withoutComment = "# with -without %s\n"
	addedComment   = "# with -inject %s\n"
)

// Errorf returns an error about the case's header.
func (c *Case) Errorf(format string, args ...any) error {
	return fmt.Errorf("line %d: %s", c.line, fmt.Sprintf(format, args...))
}

// Name returns the scenario's name with its suite.
func (c *Case) Name() string { return c.Suite + "/" + c.Scenario }

// Contents says how much is in the case: "2 faults, 1 operation". If it is not played, its
// scenario does more.
func (c *Case) Contents() string { return c.Summary().String() }

// Summary is [Case.Contents] in a form that can be translated.
func (c *Case) Summary() contract.Message {
	switch f, o := faults(len(c.Faults)), operations(len(c.Ops)); {
	case c.Played:
		return contract.Say("%s, %s", f, o)
	case len(c.Faults)+len(c.Ops) == 0:
		return contract.Say("the scenario alone, without added faults")
	default:
		return contract.Say("%s, %s, and what the scenario does", f, o)
	}
}

func faults(n int) contract.Message     { return counted(n, "%d fault", "%d faults") }
func operations(n int) contract.Message { return counted(n, "%d operation", "%d operations") }

// counted returns a number with its noun.
func counted(n int, one, many string) contract.Message {
	if n == 1 {
		return contract.Say(one, n)
	}
	return contract.Say(many, n)
}

// WriteTo writes c: comments, the header, and then faults and operations in order of time, one per
// line. [Load] reads it.
func (c *Case) WriteTo(w io.Writer) (int64, error) {
	var b bytes.Buffer
	for _, line := range c.Comments {
		fmt.Fprintf(&b, "# %s\n", line)
	}
	if c.Release != 0 {
		fmt.Fprintf(&b, releaseComment, c.Release)
	}
	for _, part := range c.Without {
		fmt.Fprintf(&b, withoutComment, part)
	}
	if !c.Added.IsZero() {
		fmt.Fprintf(&b, addedComment, c.Added)
	}
	head := header{c.Name(), c.Package, c.Test, c.Seed, c.Check, c.Played, c.Nodes, c.Sizes,
		c.Varied, "", c.Digest, 0}
	if c.Varied {
		head.Version = contract.VariedCaseVersion
	}
	if c.Until > 0 {
		head.Until = c.Until.String()
	}
	var err error
	line := func(v any) {
		text, e := jsonl.Marshal(v)
		b.Write(append(text, '\n'))
		err = errors.Join(err, e)
	}
	line(head)
	faults := c.Faults.Sorted()
	for _, op := range sim.InOrder(c.Ops) {
		for len(faults) > 0 && faults[0].At <= op.At {
			line(faults[0])
			faults = faults[1:]
		}
		line(op)
	}
	for _, f := range faults {
		line(f)
	}
	if err != nil {
		return 0, err
	}
	return b.WriteTo(w)
}

// Load reads a case: JSON lines, of which the first is the header and each other one a fault, as
// [fault.Load] reads it, or an operation. Empty lines and lines that begin with # are ignored. An
// error names the line and the mistake.
func Load(r io.Reader) (*Case, error) {
	var c *Case
	release, added := 0, ""
	var without []contract.Part
	comment := func(line []byte) {
		_, _ = fmt.Sscanf(string(line), releaseComment, &release) // most comments are no such line
		_, _ = fmt.Sscanf(string(line), addedComment, &added)
		var part contract.Part
		if _, err := fmt.Sscanf(string(line), withoutComment, &part); err == nil {
			without = append(without, part)
		}
	}
	next, err := jsonl.EachWithComments(r, comment, func(n int, line []byte) (err error) {
		if c != nil {
			return c.parseLine(line)
		}
		if c, err = parseHeader(line); err == nil {
			c.line = n
			c.Release = release
			c.Without = without
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if c == nil {
		return nil, fmt.Errorf(`line %d: there is no line {"case":"suite/scenario",…}`, next)
	}
	if added != "" {
		if err := c.Added.Set(added); err != nil {
			return nil, c.Errorf("a comment has -inject %s, but %v", added, err)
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

func parseHeader(line []byte) (*Case, error) {
	if err := format.CheckJSON("case", line, "version", contract.VariedCaseVersion); err != nil {
		return nil, err
	}
	var j header
	d := json.NewDecoder(bytes.NewReader(line))
	d.DisallowUnknownFields()
	if err := d.Decode(&j); err != nil {
		return nil, err
	}
	suite, scenario := path.Split(j.Case) // a suite may be called kvraft1/rsm
	suite = strings.TrimSuffix(suite, "/")
	if suite == "" || scenario == "" {
		return nil,
			fmt.Errorf(`the first line must be {"case":"suite/scenario",…}, not %q`,
				j.Case)
	}
	if j.Check == "" {
		return nil, errors.New(`"check" is missing`)
	}
	c := &Case{Suite: suite, Scenario: scenario, Package: j.Package, Test: j.Test, Seed: j.Seed,
		Check: j.Check, Digest: j.Digest, Plan: sim.Plan{Played: j.Played, Nodes: j.Nodes,
			Sizes: j.Sizes, Varied: j.Varied, Faults: fault.Schedule{}}}
	if j.Nodes < 0 {
		return nil, errors.New(`"nodes" can't be negative`)
	}
	for _, name := range slices.Sorted(maps.Keys(j.Sizes)) {
		if j.Sizes[name] < 1 {
			return nil, fmt.Errorf(`"sizes": %q must be at least 1, not %d`, name, j.Sizes[name])
		}
	}
	if j.Until != "" {
		until, err := time.ParseDuration(j.Until)
		if err != nil || until <= 0 {
			return nil, fmt.Errorf(`"until" must be a time such as "2.5s", not %q`, j.Until)
		}
		c.Until = until
	}
	if c.Played && c.Until == 0 {
		return nil, errors.New(`a case that is "played" needs "until": when it ends`)
	}
	return c, nil
}

// parseLine parses a fault or an operation.
func (c *Case) parseLine(line []byte) error {
	var what struct {
		Op   *string `json:"op"`
		Case *string `json:"case"`
	}
	if err := json.Unmarshal(line, &what); err != nil {
		return err
	}
	switch {
	case what.Case != nil:
		return errors.New("a file holds one case")
	case what.Op == nil:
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

// LoadFile is [Load] for a file, which its errors name.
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

// Save writes c to a file.
func (c *Case) Save(path string) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	_, err = c.WriteTo(f)
	return errors.Join(err, f.Close())
}

// Clone returns a copy whose lists can be modified.
func (c *Case) Clone() *Case {
	d := *c
	d.Faults = slices.Clone(c.Faults)
	d.Ops = slices.Clone(c.Ops)
	d.Sizes = maps.Clone(c.Sizes)
	return &d
}
