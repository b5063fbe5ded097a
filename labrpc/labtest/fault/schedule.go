package fault

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/internal/jsonl"
)

// A Schedule is a list of faults. The faults may overlap in time, and any of them can be removed
// without affecting the others.
type Schedule []Fault

// String returns one line per fault, in order of time.
func (s Schedule) String() string {
	var b strings.Builder
	for _, f := range s.Sorted() {
		b.WriteString(f.String() + "\n")
	}
	return b.String()
}

// WriteTo writes s in order of time, in the format that [Load] reads. If a fault is invalid, it
// writes nothing and returns an error.
func (s Schedule) WriteTo(w io.Writer) (int64, error) {
	var buf bytes.Buffer
	for _, f := range s.Sorted() {
		if err := f.Check(); err != nil {
			return 0, err
		}
		line, err := json.Marshal(f)
		if err != nil {
			return 0, err
		}
		buf.Write(append(line, '\n'))
	}
	return buf.WriteTo(w)
}

// Sorted returns a copy of s in order of start time. Faults with equal times keep their order.
func (s Schedule) Sorted() Schedule {
	return slices.SortedStableFunc(slices.Values(s),
		func(a, b Fault) int { return cmp.Compare(a.At, b.At) })
}

// end returns the time by which all faults have begun, and all those with a duration have ended.
func (s Schedule) end() time.Duration {
	var latest time.Duration
	for _, f := range s {
		latest = max(latest, f.At+f.For)
	}
	return latest
}

// Load reads a schedule that has one fault per line, in JSON:
//
//	{"at":"1.2s","for":"800ms","kind":"partition","groups":[["raft/0"],["raft/1","raft/2"]]}
//
// Times are Go durations, and "at" counts from the start of the world. [KindDoc] lists the fields
// of each kind. Empty lines and lines that begin with # are ignored. Errors give the line number.
func Load(r io.Reader) (Schedule, error) {
	schedule := Schedule{}
	_, err := jsonl.Each(r, func(_ int, line []byte) error {
		var f Fault
		if err := json.Unmarshal(line, &f); err != nil {
			return err
		}
		schedule = append(schedule, f)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return schedule, nil
}

// Validate returns an error if a fault is invalid or names a machine that is not among nodes.
// Names that begin with "client" are clients and always allowed.
func (s Schedule) Validate(nodes []string) error {
	for _, f := range s {
		if err := f.Check(); err != nil {
			return fmt.Errorf("fault %q: %w", f, err)
		}
		for _, name := range f.Names() {
			known := IsClient(name) ||
				slices.ContainsFunc(nodes, func(n string) bool { return Matches(name, n) })
			if !known {
				return fmt.Errorf("fault %q: there is no node %q, only %s", f, name,
					strings.Join(nodes, ", "))
			}
		}
	}
	return nil
}
