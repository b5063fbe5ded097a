package labtest

import (
	"fmt"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/gotest"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// evidence lists the commands and files with which a user can examine a failed run. A report omits
// the fields that are empty.
type evidence struct {
	command         string // the command that reproduces the run
	unshrunkCommand string // the command that reproduces the run as it was before shrinking
	trace           string // path of the trace
	page            string // path of the web page that shows the trace
	faults          string // path of the fault schedule, for -lab.faults
}

// newReport returns the report for a run that ended with v. If the run had continued past an
// earlier violation, the report is about that one, and lists v as a consequence.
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
	if first.At > 0 {
		report.Add(contract.WhenField, contract.Say("%s of virtual time, after event %d",
			trace.Stamp(first.At), first.Seq))
	}
	report.Add(contract.UnderField, messagesOf(first.Under)...)
	report.Add(contract.EventsField, messagesOf(first.Last)...)
	report.Add(contract.AgainField, contract.Verbatim(ev.command))
	report.Add(contract.WholeField, contract.Verbatim(ev.unshrunkCommand))
	report.Trace = ev.trace
	if ev.trace != "" && ev.page == "" {
		report.Add(contract.TraceField, contract.Say("%s  (lab view shows it)", ev.trace))
	} else {
		report.Add(contract.TraceField, contract.Verbatim(ev.trace))
	}
	report.Add(contract.PageField, contract.Verbatim(ev.page))
	if ev.faults != "" {
		report.Add(contract.FaultsField,
			contract.Say("%s  (edit it, and give it back with -lab.faults=FILE)", ev.faults))
	}
	return report
}

// messagesOf returns the translatable description of each item.
func messagesOf[T interface{ Message() contract.Message }](items []T) []contract.Message {
	var messages []contract.Message
	for _, item := range items {
		messages = append(messages, item.Message())
	}
	return messages
}

// reproCommand returns the command that reproduces the runner's run from the module's root.
func reproCommand(r *runner) string {
	if r.reproOverride != "" {
		return r.reproOverride
	}
	if *flags.again != "" {
		return strings.NewReplacer("{scenario}", shell.Quote(displayName(r.scenario.Name)),
			"{seed}", fmt.Sprint(r.seed)).Replace(*flags.again)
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

// replayCommand returns the command that replays the case file at path from the module's root. A
// relative path is relative to the directory of the package under test.
func replayCommand(test, path string) string {
	if printsReports() {
		return gotest.Command("-run", gotest.Only(test), "-lab.replay="+filepath.ToSlash(path))
	}
	if !filepath.IsAbs(path) {
		path = "./" + filepath.ToSlash(filepath.Join(gotest.Package(), path))
	}
	return "lab replay " + shell.Path(path)
}
