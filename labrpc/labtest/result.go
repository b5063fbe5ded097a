package labtest

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/cover"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/checks"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
)

// result is the result of one run.
type result struct {
	contract.Result
	run       *sim.Outcome
	violation *sim.Violation
	evidence  evidence      // of the failed run
	untraced  error         // why its trace could not be written
	tracing   time.Duration // the real time that it took to record that trace
	printed   bool          // the report has been printed
	saved     bool          // the run is that of a saved case
	added     fault.Added
	servers   int
	bytes     int64          // that the network has carried
	own       fault.Schedule // that the scenario has caused itself; only with -v
	late      *latecomers    // nil unless the run was traced, and its suite has no storyteller

	// story is that of the whole run, if it was traced and its suite tells it briefly (see
	// [Suite.TellsFaults]) or it ends at a wrong answer. Otherwise go test gets the story's end.
	story contract.Field
}

func newResult(r *runner, o *sim.Outcome) *result {
	res := &result{
		Result: contract.Result{
			Suite: r.suite.Name, Scenario: r.sc.Name, Seed: r.seed, Digest: o.Digest, OK: true,
			VirtualNS: o.Ended.Nanoseconds(), Events: o.Events, Faults: o.Hits,
			Counters: o.Counters,
			Overall:  o.Overall, Repro: reproCommand(r),
		},
		run: o, violation: o.Violation, servers: len(o.Machines), bytes: o.Bytes, added: r.added,
	}
	if isPlain() && testing.Verbose() {
		res.own = o.Script(false).Own
	}
	if r.sc.Breaks { // runs end as soon as they can, so other conditions say nothing
		res.Overall = map[string]int64{broken: 1}
	}
	if v := o.Violation; v != nil && v.Check == contract.Modelled {
		res.Unmodelled = v.Text
	} else if o.Unmodelled {
		res.Unmodelled = o.Frozen
	}
	if !r.added.IsZero() && r.plan == nil {
		res.countAdded()
	}
	if r.suite.Foreign {
		res.Overall = nil
		if v := o.Violation; v != nil && v.Check == sim.NotVacuous {
			res.Untried, res.Class, res.violation = v.Text, contract.Untried, nil
		}
	}
	return res
}

// fail makes the result that of a failed run, and reports v.
func (res *result) fail(r *runner, v *sim.Violation, ev evidence) {
	if ev.again == "" {
		ev.again = reproCommand(r)
	}
	res.OK = false
	res.violation = v
	res.evidence = ev
	delete(res.Counters, res.extent())
	res.Class = classOf(v.Check)
	res.Check = v.Check
	res.Page = ev.page
	res.Report = report(r.label(), v, ev)
	res.add(contract.NewField(contract.TestField, contract.Verbatim(r.sc.source())))
}

// add adds fields to the report of a failed run.
func (res *result) add(fields ...contract.Field) {
	res.Report.More = append(res.Report.More, fields...)
	res.Failure = res.Report.In(nil)
}

// undecided reports whether the check of a history has run out of time.
func (res *result) undecided() bool {
	return res.violation != nil && res.violation.Failure.Undecided
}

// wrongAnswer returns the answer that a traced run has failed at, if the kit has to tell how it
// came about because the suite has no storyteller. Otherwise it returns nil.
func (res *result) wrongAnswer() *linear.Operation {
	v := firstBroken(res.violation)
	if res.late != nil && v != nil && v.Check == checks.Linearizability && len(v.Blamed) > 0 {
		return v.Blamed[0]
	}
	return nil
}

// tellStory puts the story of a failed run, if there is one, in place of its last events.
func (res *result) tellStory() {
	if res.story.Lines == nil {
		return
	}
	res.Report.More = slices.DeleteFunc(res.Report.More,
		func(f contract.Field) bool { return f.Label == contract.EventsField })
	res.add(res.story)
}

// classOf returns the class of a failed check.
func classOf(check string) contract.Class {
	switch check {
	case sim.NoPanic:
		return contract.Panic
	case sim.TimeGoesOn, contract.WithinBudget:
		return contract.Freeze
	case sim.NothingLeft:
		return contract.Leak
	case sim.OneHistory:
		return contract.Differs
	case sim.NotVacuous:
		return contract.Untried
	}
	return contract.Violation
}

// show writes a page beside a trace and returns its file, or why there is none.
func show(tracePath string) string {
	page := strings.TrimSuffix(tracePath, ".jsonl") + ".html"
	var err error
	panicked := withoutPanic(func() { err = writePage(page, tracePath) })
	if err = errors.Join(err, panicked); err != nil {
		return "none: " + err.Error()
	}
	return page
}

func writePage(page, tracePath string) error {
	t, err := trace.Read(tracePath)
	if err != nil {
		return err
	}
	f, err := os.Create(page)
	if err != nil {
		return err
	}
	most := view.MostEvents
	if *flags.page != "" { // whose reader wants the whole run, and not only how it has failed
		most *= 5
	}
	err = view.Formats[0].Write(f, t, most)
	if e := f.Close(); err == nil {
		err = e
	}
	return err
}

// saveSchedule writes the faults of the run beside its trace, for -lab.faults. It returns the
// file, or "" if there were no faults or writing failed.
func (res *result) saveSchedule(tracePath string) string {
	if len(res.run.Injected) == 0 {
		return ""
	}
	path := strings.TrimSuffix(tracePath, ".jsonl") + ".faults.jsonl"
	old, _ := os.Stat(path)
	if given, _ := os.Stat(*flags.faults); os.SameFile(old, given) {
		return path // it is this run's input, which the user may have edited
	}
	f, err := os.Create(path)
	if err != nil {
		return ""
	}
	_, err = res.run.Injected.WriteTo(f)
	if e := f.Close(); err != nil || e != nil {
		return ""
	}
	return path
}

var resultsMu sync.Mutex

// writeResult appends res to the file of -lab.results.
func writeResult(t *testing.T, res *contract.Result) {
	if *flags.results == "" {
		return
	}
	res.Ran = cover.Take()
	line, err := json.Marshal(res)
	if err != nil {
		t.Errorf("-lab.results: %v", err)
		return
	}
	appendLine(t, line)
}

// appendLine opens the file for each line, so that several processes can share it and a crash
// loses nothing.
func appendLine(t *testing.T, line []byte) {
	resultsMu.Lock()
	defer resultsMu.Unlock()
	f, err := os.OpenFile(*flags.results, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err == nil {
		_, err = f.Write(append(line, '\n'))
		if e := f.Close(); err == nil {
			err = e
		}
	}
	if err != nil {
		t.Errorf("-lab.results: %v", err)
	}
}

// listScenario prints the line of -lab.list.
func listScenario(t *testing.T, s *Suite, sc Scenario) { fmt.Println(listed(s, sc, t.Name())) }

// declared has the lines that listDeclared has printed. Each test may make its suite anew.
var declared sync.Map

// listDeclared prints the lines of [contract.Declared] for a suite, once. It leaves out the
// searches for data races, which need no test function.
func listDeclared(s *Suite) {
	for _, sc := range s.Scenarios {
		if sc.Stalls == sim.FreeRun {
			continue
		}
		line := contract.Declared + listed(s, sc, "")
		if _, printed := declared.LoadOrStore(line, true); !printed {
			fmt.Println(line)
		}
	}
}

// listed returns the JSON of a scenario that a test runs.
func listed(s *Suite, sc Scenario, test string) string {
	cause, ability := s.cause(sc)
	about := contract.PartSet{Log: slices.Contains(sc.Parts, contract.Log),
		Persistence: slices.Contains(sc.Parts, contract.Persistence),
		Snapshots:   slices.Contains(sc.Parts, contract.Snapshots)}
	line, err := json.Marshal(contract.Scenario{Suite: s.Name, Test: test, Name: sc.Name,
		Course: sc.Course, Doc: sc.Doc, Paper: sc.Paper, Seeds: sc.Seeds, Skip: sc.Skip,
		Cause: cause, Ability: ability, About: about, Enough: s.enough(sc),
		Races: sc.Stalls == sim.FreeRun})
	if err != nil {
		panic(err) // strings and an int
	}
	return string(line)
}
