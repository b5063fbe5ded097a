package labtest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
)

// result is the result of one run.
type result struct {
	contract.Result
	run       *sim.Outcome
	violation *sim.Violation
	evidence  evidence // of the failed run
	untraced  error    // why its trace could not be written
}

func newResult(r *runner, o *sim.Outcome) *result {
	res := &result{
		Result: contract.Result{
			Suite: r.suite.Name, Scenario: r.sc.Name, Seed: r.seed, Digest: o.Digest, OK: true,
			VirtualNS: o.Ended.Nanoseconds(), Events: o.Events, Faults: o.Hits,
			Counters: o.Counters,
			Overall:  o.Overall, Repro: reproCommand(r),
		},
		run: o, violation: o.Violation,
	}
	if r.sc.Breaks { // runs end as soon as they can, so other conditions say nothing
		res.Overall = map[string]int64{broken: 1}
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
	res.OK, res.violation, res.evidence = false, v, ev
	res.Failure = report(r.label(), v, ev)
	res.Class, res.Check, res.Page = classOf(v.Check), v.Check, ev.page
}

// classOf returns the class of a failed check.
func classOf(check string) contract.Class {
	switch check {
	case sim.NoPanic:
		return contract.Panic
	case sim.TimeGoesOn:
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
	if err := writePage(page, tracePath); err != nil {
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
	err = view.Formats[0].Write(f, t, 0)
	if e := f.Close(); err == nil {
		err = e
	}
	return err
}

// shrink makes a failure smaller, within -lab.budget. It returns nil if it can't.
func (r *runner) shrink(res *result) *shrink.Result {
	told := time.Now()
	return shrink.Shrink(&shrink.Failure{
		Outcome: res.run, Playable: r.sc.Play != nil, Budget: *flags.budget,
		MayDiffer: r.suite.MayDiffer,
		Case: shrink.Case{Suite: r.suite.Name, Scenario: r.sc.Name, Package: packageDir(),
			Test: r.t.Name(), Seed: r.seed},
		Run: func(c *shrink.Case) (o *sim.Outcome) {
			again := *r
			again.plan = &c.Plan
			r.suite.onACore(func() { o = again.once("", nil).run })
			return o
		},
		Progress: func(best *shrink.Case, runs int) {
			if testing.Verbose() && time.Since(told) > time.Second {
				told = time.Now()
				fmt.Fprintf(os.Stderr, "lab.shrink: %s seed=%d: %s after %d runs\n", best.Name(),
					best.Seed,
					best.Contents(), runs)
			}
		},
	})
}

// addShrunk replaces the report of a failure by that of the smaller one: its text, trace and page
// are of one run, which the case repeats.
func (res *result) addShrunk(r *runner, s *shrink.Result) {
	dir := traceDir()
	file, err := saveCase(s.Case, dir)
	if err != nil {
		r.t.Errorf("-lab.shrink: %v", err)
		return
	}
	small := *r
	small.again = "lab replay " + shell.Path(file)
	res.Shrunk = &contract.Shrunk{
		Story: small.story(s.Case, dir), What: s.Outcome.Violation.Text, File: file,
		Digest: s.Case.Digest, Played: s.Case.Played,
		FaultsBefore: s.FaultsBefore, OpsBefore: s.OpsBefore, Faults: s.Faults, Ops: s.Ops,
		Sizes: s.Sizes, Runs: s.Runs, Took: s.Took, Stopped: s.Stopped,
	}
	brief := *res.violation // the story tells the rest
	brief.Text, brief.At, brief.Last, brief.Under = res.Shrunk.What, 0, nil, nil
	brief.Stalls = s.Outcome.Violation.Stalls
	brief.Locks = cmp.Or(s.Outcome.Violation.Locks, brief.Locks)
	ev := evidence{again: small.again, whole: res.evidence.again, trace: res.evidence.trace}
	if res.evidence.page != "" {
		ev.page = show(ev.trace)
	}
	res.fail(r, &brief, ev)
	res.Failure += fmt.Sprintf("  shrunk  %s\n  story   %s\n", s, indent(res.Shrunk.Story))
}

// saveSchedule writes the faults of the run beside its trace, for -lab.faults. It returns the
// file, or "" if there were no faults or writing failed.
func (res *result) saveSchedule(tracePath string) string {
	if len(res.run.Injected) == 0 {
		return ""
	}
	path := strings.TrimSuffix(tracePath, ".jsonl") + ".faults.jsonl"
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
func listScenario(t *testing.T, s *Suite, sc Scenario) {
	line, err := json.Marshal(contract.Scenario{Suite: s.Name, Test: t.Name(), Name: sc.Name,
		Course: sc.Course,
		Doc:    sc.Doc, Paper: sc.Paper, Seeds: sc.Seeds, Skip: sc.Skip})
	if err != nil {
		panic(err) // strings and an int
	}
	fmt.Println(string(line))
}
