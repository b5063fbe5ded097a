package labtest

import (
	"fmt"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/checks"
	"6.824/labrpc/labtest/internal/gotest"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// evidence says where to look at a failed run. What is "" is left out.
type evidence struct {
	again  string // the command that runs exactly this again
	whole  string // the one that runs all of what was shrunk
	trace  string // a file
	page   string // the file that shows the trace
	faults string // a file with the schedule, for -lab.faults
}

// firstBroken returns the first rule that a failed run broke, nil if v is nil.
func firstBroken(v *sim.Violation) *sim.Violation {
	if v != nil && v.Earlier != nil {
		return v.Earlier
	}
	return v
}

// fails reports whether a run with the violation v, which may be nil, has failed a check.
func fails(v *sim.Violation, check string) bool {
	return v != nil && (v.Check == check || firstBroken(v).Check == check)
}

// runnerChecks has the checks that only the runner makes, outside of the world.
var runnerChecks = sim.NewCheckSet()

var (
	checkBudget = runnerChecks.Add(sim.Check{Name: contract.WithinBudget, Kind: contract.Cost})
	checkTrace  = runnerChecks.Add(sim.Check{Name: checks.TraceWritten, Kind: contract.Setup})
)

// newViolation returns a violation that the runner has found, outside of the world.
func newViolation(check sim.Check, what contract.Message) *sim.Violation {
	return &sim.Violation{Check: check.Name, Text: what.String(),
		Failure: contract.Failure{Check: check.Name, Kind: check.Kind, What: what}}
}

// addTraced adds to v what only a traced run of the same history knows.
func addTraced(v, traced *sim.Violation) {
	if v == nil || traced == nil || v.Check != traced.Check {
		return
	}
	if !traced.Failure.Locks.IsZero() {
		v.Failure.Locks = traced.Failure.Locks
	}
	if traced.Failure.Code != nil {
		v.Failure.Code, v.Failure.Nodes = traced.Failure.Code, traced.Failure.Nodes
		v.Failure.Stalls = traced.Failure.Stalls // which leaves out the quoted lines
	}
	addTraced(v.Earlier, traced.Earlier)
}

// newReport returns a report with the first rule that broke, and the check that failed later.
func newReport(title contract.Message, v *sim.Violation) *contract.Report {
	r := &contract.Report{Title: title, Failure: firstBroken(v).Failure}
	if v.Earlier != nil {
		r.Then = &contract.Failure{Check: v.Check, Kind: v.Failure.Kind, What: v.Failure.What,
			Undecided: v.Failure.Undecided, Nodes: v.Failure.Nodes, Code: v.Failure.Code}
		r.Errors, r.Mistakes = v.Failure.Errors, v.Failure.Mistakes
		if r.Locks.IsZero() {
			r.Locks = v.Failure.Locks
		}
	}
	return r
}

// report says everything about a failed run: its cause, the event and time, the events that led
// there, and the evidence.
func report(run string, v *sim.Violation, ev evidence) *contract.Report {
	r := newReport(contract.Say("%s failed", run), v)
	first := firstBroken(v)
	if first.At > 0 {
		r.Add(contract.WhenField, contract.Say("%s of virtual time, after event %d",
			trace.Stamp(first.At), first.Seq))
	}
	r.Add(contract.UnderField, messages(first.Under)...)
	r.Add(contract.EventsField, messages(first.Last)...)
	r.Add(contract.AgainField, contract.Verbatim(ev.again))
	r.Add(contract.WholeField, contract.Verbatim(ev.whole))
	r.Trace = ev.trace
	if ev.trace != "" && ev.page == "" {
		r.Add(contract.TraceField, contract.Say("%s  (lab view shows it)", ev.trace))
	} else {
		r.Add(contract.TraceField, contract.Verbatim(ev.trace))
	}
	r.Add(contract.PageField, contract.Verbatim(ev.page))
	if ev.faults != "" {
		r.Add(contract.FaultsField,
			contract.Say("%s  (edit it, and give it back with -lab.faults=FILE)", ev.faults))
	}
	return r
}

// messages returns a message for each item.
func messages[T interface{ Message() contract.Message }](items []T) (lines []contract.Message) {
	for _, item := range items {
		lines = append(lines, item.Message())
	}
	return lines
}

// reproCommand is the command that repeats exactly this run, from the module's root.
func reproCommand(r *runner) string {
	if r.again != "" {
		return r.again
	}
	if *flags.again != "" {
		return strings.NewReplacer("{scenario}", shell.Quote(inYear(r.sc.Name)),
			"{seed}", fmt.Sprint(r.seed)).Replace(*flags.again)
	}
	args := []string{"-run", gotest.Only(r.t.Name()), fmt.Sprint("-lab.seed=", r.seed)}
	if *flags.faults != "" {
		args = append(args, "-lab.faults="+filepath.ToSlash(*flags.faults))
	}
	if !r.added.IsZero() {
		args = append(args, "-lab.inject="+r.added.String())
	}
	return gotest.Command(args...)
}

// replayCommand is the command that repeats a case of a test, from the module's root. A relative
// path begins in the package's directory.
func replayCommand(test, path string) string {
	if isPlain() {
		return gotest.Command("-run", gotest.Only(test), "-lab.replay="+filepath.ToSlash(path))
	}
	if !filepath.IsAbs(path) {
		path = "./" + filepath.ToSlash(filepath.Join(gotest.Package(), path))
	}
	return "lab replay " + shell.Path(path)
}
