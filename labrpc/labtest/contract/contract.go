// Package contract, for tools, is what test binaries built on labtest and the programs that run
// them, such as the lab command, agree on: flags -lab.…, and JSON lines of two kinds.
package contract

import "time"

// Scenario is a line of -lab.list.
type Scenario struct {
	Suite  string `json:"suite"`
	Test   string `json:"test"` // full name of the test
	Name   string `json:"scenario"`
	Course bool   `json:"course"` // it is one of the course's
	Doc    string `json:"doc"`
	Paper  string `json:"paper"`
	Seeds  int    `json:"seeds"`          // how many run by default
	Skip   string `json:"skip,omitempty"` // why it can't run, "" if it can
	// Cause is the kind of reason in Skip, "" for any other.
	Cause Cause `json:"cause,omitempty"`
	// Ability is what the implementation lacks for [NoAbility], "" if it lacks several.
	Ability string `json:"ability,omitempty"`
	// About has the parts that it is about: it can't run while one of them is not written.
	About PartSet `json:"about,omitzero"`
	// Enough is the first part of the assignment that has all it needs, "" if none is known to.
	Enough string `json:"enough,omitempty"`
	// Races says that it looks for data races. Its runs have no trace, and can't be shrunk.
	Races bool `json:"races,omitempty"`
}

// Unrepeatable is the note on a failure of a scenario with [Scenario.Races].
var Unrepeatable = Say("goroutines ran in no fixed order, so no seed is sure to repeat this")

// A PartSet is a set of parts. Unlike a slice, it leaves a [Scenario] comparable.
type PartSet struct {
	Log         bool `json:"log,omitempty"`
	Persistence bool `json:"persistence,omitempty"`
	Snapshots   bool `json:"snapshots,omitempty"`
}

// Has reports whether a part is in the set.
func (s PartSet) Has(p Part) bool {
	return p == Log && s.Log || p == Persistence && s.Persistence || p == Snapshots && s.Snapshots
}

// A Part is a piece of a lab that its author may not have written yet. -lab.unwritten names those
// that runs must do without.
type Part string

// The parts of a Raft, in the order in which they are written. Services have the last two.
const (
	Log         Part = "log"
	Persistence Part = "persistence"
	Snapshots   Part = "snapshots"
)

// Seen returns the name of a counter: how often the code was seen to do the part's work.
func (p Part) Seen() string { return "seen: " + string(p) }

// Missed returns the name of a counter: how often a run left something out for lack of the part.
func (p Part) Missed() string { return "without: " + string(p) }

// Parts returns all parts.
func Parts() []Part { return []Part{Log, Persistence, Snapshots} }

// A Cause is a kind of reason why a scenario can't run.
type Cause string

// The causes that programs tell apart.
const (
	NoAbility Cause = "ability"   // the implementation lacks an ability that the scenario needs
	NoStalls  Cause = "stalls"    // the code is not instrumented, so its goroutines can't stall
	Excluded  Cause = "excluded"  // the suite refuses a fault of -lab.inject
	Unwritten Cause = "unwritten" // lab has found that a part which it needs is not written yet
)

// Declared begins a further line of -lab.list, whose rest is a [Scenario] without a test. A suite
// that has a test per scenario prints one for each of its scenarios, so that a forgotten test
// shows.
const Declared = "declared: "

// Lacks begins the Skip of a scenario that needs an ability which the implementation lacks.
const Lacks = "the implementation is not known to have the ability "

// BeyondCourse is a counter. It is 1 in a run of one of the course's scenarios that has passed all
// that the course checks, and fails only a check that goes further.
const BeyondCourse = "beyond the course"

// FirstRule is an environment variable. Unless it is empty, a run of one of the course's scenarios
// ends at the first rule that breaks, even if the course does not check that rule.
const FirstRule = "LAB_FIRST_RULE"

// Impatient is an environment variable. Unless it is empty, a traced run of instrumented code ends
// once a client has waited for some seconds without a fault, to show what it waits for.
const Impatient = "LAB_IMPATIENT"

// OurVersion is a counter beside [BeyondCourse]. It is 1 in a run that fails a check which the
// course makes, too, but only with inputs or speeds that the course's test does not have.
const OurVersion = "only our version of the test"

// UnusualSize is a counter. It is not 0 in a run with a cluster of one server or of an even
// number, which the course rarely has. A failure that needs such a size is reported last.
const UnusualSize = "unusual cluster sizes"

// Modelled is the check that ends a run whose code does something that the simulator does not
// model. That run says nothing about the code: see [Result.Unmodelled].
const Modelled = "the simulator models what the code does"

// Unread begins the name of a counter. The rest of the name is a part of the code under test that
// some rules could not read, so that they were not checked in the run.
const Unread = "unread: "

// WithinBudget is the check that fails when a seed has used too much processor time or memory. Its
// class is [Freeze].
const WithinBudget = "bounded CPU time and memory"

// Class is a kind of failure.
type Class string

// The classes of [Result].
const (
	Violation Class = "violation" // an invariant or a condition does not hold
	Panic     Class = "panic"     // in code under test
	Freeze    Class = "freeze"    // virtual time stands still, or the run was cut off
	Leak      Class = "leak"      // goroutines are left behind
	Differs   Class = "differs"   // two runs of one seed have different histories
	Untried   Class = "untried"   // too little happened to test anything
)

// Result is a line of -lab.results: the result of one seed of a scenario.
type Result struct {
	Suite     string `json:"suite"`
	Scenario  string `json:"scenario"`
	Seed      int64  `json:"seed"`
	Digest    string `json:"digest"` // of the whole history
	OK        bool   `json:"ok"`
	VirtualNS int64  `json:"virtual_ns"`
	WallNS    int64  `json:"wall_ns"`
	Events    int    `json:"events"`
	// per kind, the messages, writes and processes that it affected
	Faults map[string]int64 `json:"faults"`
	// among them one per kind of network event
	Counters map[string]int64 `json:"counters"`
	// least sums of counters over the default seeds
	Overall map[string]int64 `json:"overall"`
	// what the scenario is about, but did not happen in a run that did not fail
	Untried string `json:"untried,omitempty"`
	Class   Class  `json:"class,omitempty"`   // of a run that failed or could not be tried
	Check   string `json:"check,omitempty"`   // the one that failed
	Failure string `json:"failure,omitempty"` // the report of a failed run
	Page    string `json:"page,omitempty"`    // the file that shows it, with -lab.trace
	Repro   string `json:"repro"`             // the command that runs it again
	// what the code has done that the simulator does not model; the run then is not OK
	Unmodelled string `json:"unmodelled,omitempty"`
	// a smaller failure, if it was asked for
	Shrunk   *Shrunk `json:"shrunk,omitempty"`
	Replayed string  `json:"replayed,omitempty"` // the result of the case of -lab.replay
	// Replayed with every line of the story, if Replayed lacks some
	Unabridged string `json:"unabridged,omitempty"`
	// Report is the value from which Failure or Replayed was made. Earlier releases write none.
	Report *Report `json:"report,omitempty"`
	// WholeStory replaces the report's story in Unabridged.
	WholeStory []Line `json:"whole_story,omitempty"`
	// Ran has the numbers of the blocks that the seed has run, in code that lab has instrumented.
	// It is nil if that is not known.
	Ran []int `json:"ran,omitzero"`
}

// Shrunk is a failure after shrinking.
type Shrunk struct {
	Story        string        `json:"story"`
	What         string        `json:"what"` // the violation
	File         string        `json:"file"` // the case
	Digest       string        `json:"digest"`
	Played       bool          `json:"played"` // clients' requests are data, too
	FaultsBefore int           `json:"faults_before"`
	OpsBefore    int           `json:"ops_before"`
	Faults       int           `json:"faults"`
	Ops          int           `json:"ops"`
	Sizes        string        `json:"sizes"` // sizes that shrank: "files 8 to 1"
	Runs         int           `json:"runs"`
	Took         time.Duration `json:"took"`
	Stopped      bool          `json:"stopped"` // the time was up
}

// Virtual returns the virtual time that the run took.
func (r *Result) Virtual() time.Duration { return time.Duration(r.VirtualNS) }

// Messages returns how many requests and replies were sent.
func (r *Result) Messages() int64 { return r.Counters["sent"] + r.Counters["replied"] }

// Lost returns how many messages the network lost.
func (r *Result) Lost() int64 { return r.Counters["dropped"] + r.Counters["reply-dropped"] }

// Hits returns how many messages, writes and processes faults affected.
func (r *Result) Hits() (n int64) {
	for _, hits := range r.Faults {
		n += hits
	}
	return n
}
