package runner

import (
	"cmp"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/run/testbin"
)

// A Failure describes a seed that failed. Result files store it as JSON.
type Failure struct {
	Seed  int64          `json:"seed"`
	Class contract.Class `json:"class,omitempty"`
	// Check is the name of the check that ended the run, or "" if the process died.
	Check string `json:"check,omitempty"`
	// Text is the rendered report.
	Text string `json:"text"`
	// Command is the shell command that runs the seed again.
	Command string `json:"command"`
	// Events is the number of simulated events in the run.
	Events int `json:"events,omitempty"`
	// Digest is a hash of the run's history.
	Digest string `json:"digest,omitempty"`

	// StoredReport is the structured report. Earlier releases did not write it, so read it through
	// [Failure.Report].
	StoredReport *contract.Report `json:"report,omitempty"`
	// LeadUp holds the last events before the failure, if the report has no timeline.
	LeadUp []contract.Line `json:"-"`
	// legacyReport caches the report that is parsed from Text if none is stored.
	legacyReport *contract.Report

	// Duplicates is the number of other seeds that failed with the same [Symptom].
	Duplicates int `json:"alike,omitempty"`
	// PassesCourse is true if the run fails only a check that the MIT course's test does not make.
	PassesCourse bool `json:"excused,omitempty"`
	// UnusualSize is true if the cluster had a single server, or an even number of servers.
	UnusualSize bool `json:"unusual_size,omitempty"`

	// KilledEachTime is true if the process was killed in every attempt to run the seed.
	KilledEachTime bool `json:"-"`
	// OutOfResources is true if the process died for lack of memory or threads.
	OutOfResources bool `json:"-"`

	Diagnosis `json:"-"`
}

// Diagnosis holds the results of investigating a failure after all seeds have run. Any field may
// be zero.
type Diagnosis struct {
	Shrunk       *contract.Shrunk // minimized form of the failure
	DebugCommand string           // command that debugs a failure that has no minimized form
	Page         string           // path of an HTML page that visualizes the run
	LogNote      contract.Message // where to find the code's log output
	ReproWarning contract.Message // warning that the failure may not be reproducible
	MissingNote  contract.Message // note on the parts of the report that could not be produced
	OriginNote   contract.Message // note that the faulty line belongs to an earlier lab

	// If a service built on Raft fails, the underlying Raft implementation is also tested on its
	// own.
	RaftResult  contract.Message // result of the Raft tests
	RaftCommand string           // command that reproduces a failure of these tests

	Headline     string           // short description of what went wrong
	Impact       string           // consequence that the bug could have for a user
	Observations contract.Message // observations from the trace that the report lacks
	Hints        []contract.Field // hints requested with the flag -hints
	// ObservedInHints is true if Hints already include [Diagnosis.Observations].
	ObservedInHints bool

	// These fields are set by [GroupByCause].
	Location      string   // file, line and function that the report blames
	pinnedSymptom *Symptom // symptom at the time of grouping
}

// FailureOf extracts the failure from the result of a seed.
func FailureOf(result testbin.Result) *Failure {
	return &Failure{
		Seed:         result.Seed,
		Class:        result.Class,
		Check:        result.Check,
		StoredReport: result.Report,
		LeadUp:       result.LeadUp,
		Text:         cmp.Or(result.Replayed, result.Failure),
		Events:       result.Events,
		Digest:       result.Digest,
		UnusualSize:  result.Counters[contract.UnusualSize] > 0,
	}
}

// newProcessFailure returns a failure that the test process could not report itself. The check is
// "" if the process died.
func newProcessFailure(
	job Job, seed int64, class contract.Class, check string, description contract.Message,
) Failure {
	report := &contract.Report{
		Title:   contract.Say("%s seed=%d failed", job.Scenario.Name, seed),
		Failure: contract.Failure{Check: check, Kind: contract.Safety, What: description},
	}
	if class == Timeout {
		report.Kind = contract.Cost
	}
	return Failure{
		Seed:         seed,
		Class:        class,
		Check:        check,
		StoredReport: report,
		Text:         report.In(nil),
	}
}

// Report returns the structured report, which is never nil. The caller may add fields to it.
func (f *Failure) Report() *contract.Report {
	if f.StoredReport != nil {
		return f.StoredReport
	}
	if f.legacyReport == nil {
		f.legacyReport = parseLegacyReport(f.Text, f.Class)
	}
	return f.legacyReport
}

// ReplaceReport replaces the report with that of another run of the same failure, such as a
// minimized run.
func (f *Failure) ReplaceReport(result testbin.Result) {
	f.Text = result.Failure
	f.StoredReport = result.Report
	f.legacyReport = nil
}

// FirstCheck returns the name of the first check that the run violated. That differs from Check if
// the run continued after failing a check that the MIT course's test does not make. If the process
// died, the name describes the class of the crash.
func (f *Failure) FirstCheck() string {
	if report := f.Report(); report.Then != nil { // Then is the run's second failure.
		return report.Check
	}
	if !f.ProcessDied() {
		return cmp.Or(f.Check, f.Report().Check) // Early releases did not store f.Check.
	}
	switch f.Class {
	case Exit:
		return testbin.CheckProcessLives.Name
	case Memory:
		return testbin.CheckMemoryLimit.Name
	case Race:
		return testbin.CheckNoDataRace.Name
	default:
		return sim.NoPanic
	}
}

// ReproCommand returns the command that reproduces the run in the report. After shrinking, that is
// the minimized run and not the original seed.
func (f *Failure) ReproCommand() string {
	for _, field := range f.Report().More {
		if field.Label == contract.AgainField {
			return field.Text(nil)
		}
	}
	return f.Command
}

// ExtendReproCommand appends args, which begin with a space, to the report's own command that
// reproduces the run.
func (f *Failure) ExtendReproCommand(args string) {
	fields := f.Report().More
	for i, field := range fields {
		if field.Label == contract.AgainField {
			fields[i] = contract.NewField(field.Label, contract.Verbatim(field.Text(nil)+args))
		}
	}
}

// HintCommandLabel is the label of a hint that consists of a shell command.
const HintCommandLabel contract.Label = "see"

// Commands returns all shell commands in the report and the hints, followed by f.Command.
func (f *Failure) Commands() []string {
	var commands []string
	for _, field := range slices.Concat(f.Report().More, f.Hints) {
		switch field.Label {
		case contract.AgainField, contract.WholeField, HintCommandLabel:
			commands = append(commands, field.Text(nil))
		}
	}
	return append(commands, f.Command)
}

// ProcessDied reports whether the test process ended before it could report the seed.
func (f *Failure) ProcessDied() bool { return f.Check == "" && f.Report().Check == "" }

// PanickedOrDied reports whether the code panicked or the test process died.
func (f *Failure) PanickedOrDied() bool { return f.ProcessDied() || f.FirstCheck() == sim.NoPanic }

// Frozen reports whether the simulator abandoned the run, because virtual time stopped or the run
// exceeded its budget. Such a failure is expensive to repeat, and cannot be shrunk.
func (f *Failure) Frozen() bool { return f.Class == contract.Freeze }

// FrozeOrTimedOut reports whether the run never finished, because it froze or reached its time
// limit.
func (f *Failure) FrozeOrTimedOut() bool { return f.Frozen() || f.Check == sim.TimeLimit }

// OverBudget reports whether the run was aborted for its use of CPU time or memory. That depends
// on the machine, so another run may be aborted at a different point, or not at all.
func (f *Failure) OverBudget() bool { return f.Check == contract.WithinBudget }

// Undecided reports whether the linearizability checker timed out, as it may on a busy machine.
// Such a failure is not evidence of a bug.
func (f *Failure) Undecided() bool {
	report := f.Report()
	return report.Undecided || (report.Then != nil && report.Then.Undecided)
}
