package runner

import (
	"cmp"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/run/testbin"
)

// Failure is a seed that failed.
type Failure struct {
	Seed    int64          `json:"seed"`
	Class   contract.Class `json:"class,omitempty"`
	Check   string         `json:"check,omitempty"`  // that ended the run; "" if the process died
	Text    string         `json:"text"`             // the report, for programs that print it
	Command string         `json:"command"`          // runs the seed again
	Events  int            `json:"events,omitempty"` // length of the run
	Digest  string         `json:"digest,omitempty"` // of its history

	// Stored is nil in the results of earlier releases: use [Failure.Report].
	Stored *contract.Report `json:"report,omitempty"`
	parsed *contract.Report

	Alike       int  `json:"alike,omitempty"`        // further seeds with its symptom
	Excused     bool `json:"excused,omitempty"`      // the course's test would not fail
	UnusualSize bool `json:"unusual_size,omitempty"` // see [contract.UnusualSize]

	KilledEachTime bool `json:"-"` // see [testbin.Outcome]
	Starved        bool `json:"-"` // the process has died for lack of memory or threads

	Triaged `json:"-"`
}

// Triaged is what lab finds out about a failure after the seeds have run.
type Triaged struct {
	Shrunk *contract.Shrunk // nil unless shrinking worked
	Page   string           // the file that shows the run
	Log    contract.Message // says where the code's log lines are, or how to get some
	Doubt  contract.Message // why the failure may not come back
	// Missing says which parts of the report could not be made.
	Missing contract.Message
	Origin  contract.Message // says that the line at fault is in an earlier lab

	Raft        contract.Message // how the Raft under a service does in its own tests
	RaftCommand string           // repeats its failure there, if it has one

	Headline string           // what went wrong, in a few words; "" if the check has none
	Harm     string           // what could go wrong for a user; "" likewise
	Seen     contract.Message // what its trace shows beyond the report
	Hints    []contract.Field // of -hints
	// HintsHaveSeen means that the hints say what Seen says.
	HintsHaveSeen bool

	Place   string   // of its act when it was grouped; may be ""
	grouped *Symptom // by which it was grouped
}

// FailureOf returns the failure in the result of a seed.
func FailureOf(r testbin.Result) *Failure {
	return &Failure{Seed: r.Seed, Class: r.Class, Check: r.Check, Stored: r.Report,
		Text: cmp.Or(r.Replayed, r.Failure), Events: r.Events, Digest: r.Digest,
		UnusualSize: r.Counters[contract.UnusualSize] > 0}
}

// Report returns the failure's report. The caller may add to it.
func (f *Failure) Report() *contract.Report {
	if f.Stored == nil && f.parsed == nil {
		f.parsed = parseText(f.Text, f.Class)
	}
	return cmp.Or(f.Stored, f.parsed)
}

// Rewrite replaces the report by that of another run of the same failure.
func (f *Failure) Rewrite(r testbin.Result) {
	f.Text = r.Failure
	f.Stored = r.Report
	f.parsed = nil
}

// Rule returns the first rule that broke. That is Check, unless the run went on after a rule
// beyond the course had broken, or the process died.
func (f *Failure) Rule() (check string) {
	switch {
	case f.Report().Then != nil, f.Check == "" && !f.Died(): // b045d1c stored no Check
		return f.Report().Check
	case !f.Died():
		return f.Check
	case f.Class == Exit:
		return "the process lives"
	case f.Class == Memory:
		return "memory has a limit"
	case f.Class == Race:
		return "no data race"
	}
	return sim.NoPanic
}

// Again returns the command that repeats the run that the report is about.
func (f *Failure) Again() string {
	more := f.Report().More
	i := slices.IndexFunc(more,
		func(x contract.Field) bool { return x.Label == contract.AgainField })
	if i < 0 {
		return f.Command
	}
	return more[i].Text(nil)
}

// Commands returns the commands that a report with the failure's hints offers.
func (f *Failure) Commands() (all []string) {
	for _, x := range slices.Concat(f.Report().More, f.Hints) {
		if x.Label == contract.AgainField || x.Label == contract.WholeField ||
			x.Label == SeeField {
			all = append(all, x.Text(nil))
		}
	}
	return append(all, f.Command)
}

// SeeField is the label of a command among the hints.
const SeeField contract.Label = "see"

// Died reports whether the process did, so that the kit wrote no report.
func (f *Failure) Died() bool { return f.Check == "" && f.Report().Check == "" }

// Frozen reports whether virtual time stood still. That costs the kit's whole patience for each
// seed, and there is nothing to shrink.
func (f *Failure) Frozen() bool { return f.Class == contract.Freeze }

// OverBudget reports whether the run was cut off for its processor time or memory. That depends on
// the machine, so another run may be cut off elsewhere, or not at all.
func (f *Failure) OverBudget() bool { return f.Check == contract.WithinBudget }

// Undecided reports whether the check of a history ran out of real time, as it may on a busy
// machine. That shows no bug.
func (f *Failure) Undecided() bool {
	r := f.Report()
	return r.Undecided || (r.Then != nil && r.Then.Undecided)
}

// Hangs reports whether the run came to no end: virtual time stood still, or its limit was over.
func (f *Failure) Hangs() bool { return f.Frozen() || f.Check == sim.TimeLimit }

// processFailure returns the failure of a seed for which its process has written no report. check
// is "" if the process has died.
func processFailure(job Job, seed int64, class contract.Class, check string,
	what contract.Message) Failure {
	r := &contract.Report{Title: contract.Say("%s seed=%d failed", job.Scenario.Name, seed),
		Failure: contract.Failure{Check: check, Kind: contract.Safety, What: what}}
	if class == Late {
		r.Kind = contract.Cost
	}
	return Failure{Seed: seed, Class: class, Check: check, Stored: r, Text: r.In(nil)}
}
