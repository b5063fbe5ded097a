package runner

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// Failure is a seed that failed.
type Failure struct {
	Seed    int64          `json:"seed"`
	Class   contract.Class `json:"class,omitempty"`
	Check   string         `json:"check,omitempty"`  // that failed; "" if the process died
	Text    string         `json:"text"`             // the report
	Command string         `json:"command"`          // runs the seed again
	Events  int            `json:"events,omitempty"` // length of the run
	Digest  string         `json:"digest,omitempty"` // of its history
	// faults and operations left after shrinking, if it worked
	Steps int    `json:"-"`
	Page  string `json:"-"` // the file that shows it, after shrinking

	Shrunk *contract.Shrunk `json:"-"` // nil unless shrinking worked
	Doubt  string           `json:"-"` // why the failure may not come back
	Cause  string           `json:"-"` // the mistake that its trace shows; see [Groups]
	Hint   string           `json:"-"` // the lines of -hints, which follow the report
}

// Died reports whether the process did, so that the kit wrote no report.
func (f *Failure) Died() bool { return f.Check == "" }

// Frozen reports whether virtual time stood still. That costs the kit's whole patience for each
// seed, and there is nothing to shrink.
func (f *Failure) Frozen() bool { return f.Class == contract.Freeze }

// OverBudget reports whether the run was cut off for its processor time or memory. That depends on
// the machine, so another run may be cut off elsewhere, or not at all.
func (f *Failure) OverBudget() bool { return f.Check == contract.WithinBudget }

// Undecided reports whether the check of a history ran out of real time, as it may on a busy
// machine. That shows no bug.
func (f *Failure) Undecided() bool { return strings.Contains(f.Text, "undecided after") }

// Hangs reports whether the run came to no end: virtual time stood still, or its limit was over.
func (f *Failure) Hangs() bool { return f.Frozen() || f.Check == "time limit" }

var liveness = regexp.MustCompile(`liveness|is elected|get an answer|comes? to an end|\bends$|` +
	`time limit|makes? progress|succeeds`)

// How telling failures are, the most telling first.
const (
	safety = iota
	death
	noProgress
	noVerdict // about the run rather than the code
)

func (f *Failure) rank() int {
	switch {
	case f.Died():
		return death
	case f.Frozen(), liveness.MatchString(f.Rule()):
		return noProgress
	case f.Class != contract.Violation && f.Class != contract.Panic:
		return noVerdict
	}
	return safety
}

// MostTelling sorts the tallies that have failures: what the course asks before the rest, safety
// before liveness, then one failure of each check before further ones, and then the smallest
// first.
func MostTelling(all []*Tally) []*Tally {
	failed := slices.DeleteFunc(slices.Clone(all), func(t *Tally) bool { return t.First == nil })
	slices.SortStableFunc(failed, func(a, b *Tally) int { return a.First.compareSize(b.First) })
	before := map[*Tally]int{} // smaller failures of the same check
	seen, ranks := map[string]int{}, map[*Tally]int{}
	for _, t := range failed {
		rule := t.First.Rule()
		before[t], ranks[t] = seen[rule], t.First.rank()
		seen[rule]++
	}
	slices.SortStableFunc(failed, func(a, b *Tally) int {
		if a.Beyond() != b.Beyond() {
			return map[bool]int{true: 1, false: -1}[a.Beyond()]
		}
		return cmp.Or(cmp.Compare(ranks[a], ranks[b]), cmp.Compare(before[a], before[b]))
	})
	return failed
}

// compareSize compares failures by what is left after shrinking, or else by the length of the run.
func (f *Failure) compareSize(o *Failure) int {
	if (f.Steps > 0) != (o.Steps > 0) {
		return cmp.Compare(o.Steps, f.Steps) // the shrunk one first
	}
	return cmp.Or(cmp.Compare(f.Steps, o.Steps), cmp.Compare(f.Events, o.Events))
}
