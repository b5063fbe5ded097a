package contract

import "time"

// A Result is the result of running one seed of a scenario. The flag -lab.results writes one per
// line, in JSON.
type Result struct {
	Suite     string `json:"suite"`
	Scenario  string `json:"scenario"`
	Seed      int64  `json:"seed"`
	Digest    string `json:"digest"`     // a hash of all events of the run
	OK        bool   `json:"ok"`         // false if the run failed
	VirtualNS int64  `json:"virtual_ns"` // the simulated duration, in nanoseconds
	WallNS    int64  `json:"wall_ns"`    // the real duration, in nanoseconds
	Events    int    `json:"events"`     // the number of events

	// Faults counts, for each kind of fault, the messages, writes and processes that it affected.
	Faults map[string]int64 `json:"faults"`
	// Struck counts the faults themselves, by kind: one partition is 1, however many messages it
	// has dropped. Earlier releases do not write it.
	Struck map[string]int64 `json:"struck,omitempty"`
	// Figures say how the system has fared. Only a run with added faults has them.
	Figures Figures `json:"figures,omitzero"`
	// Counters holds the run's counters by name. They include a counter for each kind of network
	// event.
	Counters map[string]int64 `json:"counters"`
	// Overall maps the name of a counter to a required minimum. The minimum applies to the
	// counter's total over all the seeds that the scenario runs by default.
	Overall map[string]int64 `json:"overall"`

	// Untried, if not empty, explains why the run is inconclusive: it found no bug, but did not
	// exercise what the scenario is meant to test.
	Untried string `json:"untried,omitempty"`
	// Class is the category of a failed or inconclusive run, such as [Panic].
	Class Class `json:"class,omitempty"`
	// Check is the name of the check that failed.
	Check string `json:"check,omitempty"`
	// Failure is the report of a failed run, in English.
	Failure string `json:"failure,omitempty"`
	// Page is the path of a web page that shows the run. It requires -lab.trace or -lab.page.
	Page string `json:"page,omitempty"`
	// Repro is the command that reproduces the run.
	Repro string `json:"repro"`
	// Unmodelled, if not empty, describes an action of the code, or a version of Go, that the
	// simulator does not support. OK is then false.
	Unmodelled string `json:"unmodelled,omitempty"`

	// Shrunk describes the smaller failing run that -lab.shrink found.
	Shrunk *Shrunk `json:"shrunk,omitempty"`
	// Replayed is the English report of a saved run that was repeated with -lab.replay. It is set
	// even if the run passed.
	Replayed string `json:"replayed,omitempty"`
	// Report is the structured form of Failure or Replayed. Earlier releases do not write it.
	Report *Report `json:"report,omitempty"`
	// WholeStory is the complete timeline of a replayed run, if the one in Report is abridged.
	WholeStory []Line `json:"whole_story,omitempty"`
	// LeadUp holds the last events before the failure, if Report has no timeline.
	LeadUp []Line `json:"lead_up,omitempty"`

	// Ran is the run's code coverage: the numbers of the instrumented blocks that it executed. It
	// is nil if coverage was not recorded.
	Ran []int `json:"ran,omitzero"`
}

// A Class is a category of failed or inconclusive runs.
type Class string

// The values of [Result.Class].
const (
	Violation Class = "violation" // an invariant or a condition does not hold
	Panic     Class = "panic"     // the code under test has panicked
	Freeze    Class = "freeze"    // virtual time has stopped, or the run has exceeded its budget
	Leak      Class = "leak"      // goroutines have outlived the run
	Differs   Class = "differs"   // two runs of one seed had different events
	Untried   Class = "untried"   // too little has happened to test anything
	Killed    Class = "killed"    // a real process was killed or has lacked memory
)

// Values of [Result.Check] that tools treat specially.
const (
	// Modelled names the check that fails if the code does something that the simulator does not
	// support. Such a failure does not imply a bug. [Result.Unmodelled] describes the unsupported
	// action.
	Modelled = "the simulator models what the code does"
	// WithinBudget names the check that fails if a run uses too much CPU time or memory. The run's
	// class is then [Freeze].
	WithinBudget = "bounded CPU time and memory"
)

// Keys of [Result.Counters] that qualify a run's verdict.
const (
	// BeyondCourse is 1 if a run of one of the MIT course's tests passed all of the original
	// test's checks, and failed only a check that this library adds.
	BeyondCourse = "beyond the course"
	// OurVersion is 1 if the run failed one of the course's checks, but only with inputs or speeds
	// that the original test does not use. [BeyondCourse] is then 1 too.
	OurVersion = "only our version of the test"
	// UnusualSize is not 0 if a cluster had one server, or an even number of servers. The course
	// rarely tests such sizes, so a failure that depends on them is reported last.
	UnusualSize = "unusual cluster sizes"
	// Unread is a prefix of keys. The rest of the key names a part of the code under test that
	// some checks could not interpret. Those checks were skipped.
	Unread = "unread: "
	// SubjectUnread is not 0 if the run is inconclusive because the scenario could not read what
	// it is about, in a part of the lab that is written.
	SubjectUnread = "subject unread"
)

// Keys of [Result.Counters] that count network events. They equal trace.KindSent and so on, which
// can't be used here because package trace imports this package.
const (
	countSent         = "sent"
	countReplied      = "replied"
	countDropped      = "dropped"
	countReplyDropped = "reply-dropped"
)

// Shrunk describes the outcome of shrinking, which reduces a failing run to a smaller one.
type Shrunk struct {
	Story        string        `json:"story"`         // the timeline of the smaller run
	What         string        `json:"what"`          // the description of the violation
	File         string        `json:"file"`          // the file that reproduces the smaller run
	Digest       string        `json:"digest"`        // the hash of the smaller run's events
	Played       bool          `json:"played"`        // whether File lists the clients' requests
	FaultsBefore int           `json:"faults_before"` // number of faults before shrinking
	OpsBefore    int           `json:"ops_before"`    // number of requests before shrinking
	Faults       int           `json:"faults"`        // number of faults that remain
	Ops          int           `json:"ops"`           // number of requests that remain
	Sizes        string        `json:"sizes"`         // other reductions, as in "files 8 to 1"
	Runs         int           `json:"runs"`          // number of runs that were tried
	Took         time.Duration `json:"took"`          // real time spent on shrinking
	Stopped      bool          `json:"stopped"`       // whether shrinking ran out of time
}

// Virtual returns the virtual time that the run took.
func (r *Result) Virtual() time.Duration { return time.Duration(r.VirtualNS) }

// Messages returns how many requests and replies were sent.
func (r *Result) Messages() int64 { return r.Counters[countSent] + r.Counters[countReplied] }

// Lost returns how many requests and replies the network lost.
func (r *Result) Lost() int64 { return r.Counters[countDropped] + r.Counters[countReplyDropped] }

// Hits returns how many messages, writes and processes were affected by faults.
func (r *Result) Hits() int64 {
	var total int64
	for _, hits := range r.Faults {
		total += hits
	}
	return total
}
