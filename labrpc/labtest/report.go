package labtest

import (
	"fmt"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/gotest"
	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// evidence lists the commands and files with which a user can examine a failed run. A report omits
// the fields that are empty.
type evidence struct {
	command         string // the command that reproduces the run
	unshrunkCommand string // the command that reproduces the run before it was minimized
	tracePath       string // path of the trace
	pagePath        string // path of the web page that shows the trace
	schedulePath    string // path of the fault schedule, for -lab.faults
}

// newReport returns the report for a run that ended with v. If the run had continued past an
// earlier violation, the report is about the earlier violation, and lists v as a consequence.
func newReport(title contract.Message, v *sim.Violation) *contract.Report {
	report := &contract.Report{Title: title, Failure: firstViolation(v).Failure}
	if v.Earlier == nil {
		return report
	}

	report.Then = &contract.Failure{
		Check:     v.Check,
		Kind:      v.Failure.Kind,
		What:      v.Failure.What,
		Undecided: v.Failure.Undecided,
		Nodes:     v.Failure.Nodes,
		Code:      v.Failure.Code,
	}
	// Errors lists misuses of RPC and encoding, and Mistakes is the same list in translatable
	// form. Locks describes long waits for locks. Take these diagnostics from the end of the run.
	report.Errors = v.Failure.Errors
	report.Mistakes = v.Failure.Mistakes
	if report.Locks.IsZero() {
		report.Locks = v.Failure.Locks
	}
	return report
}

// newFullReport is like [newReport], but adds the time of the violation, the active faults, the
// last events and the evidence.
func newFullReport(runLabel string, v *sim.Violation, ev evidence) *contract.Report {
	report := newReport(contract.Say("%s failed", runLabel), v)
	first := firstViolation(v)
	// The time helps to find the failure among the events. A run without servers may have none.
	if first.At > 0 && len(first.Last) > 0 {
		report.Add(contract.WhenField, contract.Say("%s of virtual time, after event %d",
			trace.ShortStamp(first.At), first.Seq))
	}
	var activeFaults, lastEvents []contract.Message
	for _, f := range first.Under {
		activeFaults = append(activeFaults, wording.ActiveFault(f))
	}
	for _, event := range first.Last {
		lastEvents = append(lastEvents, event.Message())
	}
	report.Add(contract.UnderField, activeFaults...)
	report.Add(contract.EventsField, lastEvents...)
	report.Add(contract.AgainField, contract.Verbatim(ev.command))
	report.Add(contract.WholeField, contract.Verbatim(ev.unshrunkCommand))
	report.Trace = ev.tracePath
	if ev.tracePath != "" && ev.pagePath == "" {
		report.Add(contract.TraceField, contract.Say("%s  (lab view shows it)", ev.tracePath))
	} else {
		report.Add(contract.TraceField, contract.Verbatim(ev.tracePath))
	}
	report.Add(contract.PageField, contract.Verbatim(ev.pagePath))
	if ev.schedulePath != "" {
		report.Add(contract.FaultsField,
			contract.Say("%s  (edit it, and give it back with -lab.faults=FILE)", ev.schedulePath))
	}
	return report
}

// reproCommand returns the command that reproduces the run of r. The command must be run in the
// module's root directory.
func reproCommand(r *runner) string {
	if r.reproOverride != "" {
		return r.reproOverride
	}
	if *flags.reproCommand != "" {
		return strings.NewReplacer("{scenario}", shell.Quote(displayName(r.scenario.Name)),
			"{seed}", fmt.Sprint(r.seed)).Replace(*flags.reproCommand)
	}
	args := []string{"-run", gotest.Only(r.t.Name()), fmt.Sprint("-lab.seed=", r.seed)}
	if *flags.faults != "" {
		args = append(args, "-lab.faults="+filepath.ToSlash(*flags.faults))
	}
	if !r.addedFaults.IsZero() {
		args = append(args, "-lab.inject="+r.addedFaults.String())
	}
	return gotest.Command(args...)
}

// replayCommand returns the command that replays the failure saved in the file at path. The
// command must be run in the module's root directory. A relative path is relative to the directory
// of the package under test.
func replayCommand(test, path string) string {
	if printsReports() { // The user ran go test directly, not through the lab command.
		// Without -v, go test would hide that a passing replay has stopped early.
		return gotest.Command("-v", "-run", gotest.Only(test),
			"-lab.replay="+filepath.ToSlash(path))
	}
	if !filepath.IsAbs(path) {
		path = "./" + filepath.ToSlash(filepath.Join(gotest.Package(), path))
	}
	return "lab replay " + shell.Path(path)
}
