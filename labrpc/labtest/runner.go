package labtest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/race"
	"6.824/labrpc/labtest/internal/repeat"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// runner runs one seed of one scenario.
type runner struct {
	t      *testing.T
	suite  *Suite
	sc     Scenario
	seed   int64
	faults fault.Schedule // replace the drawn ones, unless nil
	plan   *sim.Plan      // replaces more of the scenario, unless nil
	again  string         // the command that runs exactly this again; "" means go test

	without []contract.Part // that a case does without, besides those of -lab.unwritten
	added   fault.Added     // by -lab.inject, or in a case

	shown func(sim.Event) // gets what processes show outside of the history; may be nil

	checkTime time.Duration // for the check of a history, if it gets less than the whole time
	firstRule bool          // the run ends at the first rule that breaks
}

// goesOn reports whether the run goes on after a rule beyond the course has broken, to decide the
// course's test. A case does not depend on the environment.
func (r *runner) goesOn() bool {
	return r.sc.Course && r.suite.Foreign && !r.firstRule &&
		(r.plan != nil || os.Getenv(contract.FirstRule) == "")
}

// putsOff reports whether a run has to be repeated with the whole time for its check.
func (r *runner) putsOff(res *result) bool { return r.checkTime > 0 && res.undecided() }

// run runs the seed; with selfCheck twice, to compare the two histories. It runs a failing seed
// again to record its trace.
func (r *runner) run(selfCheck bool) *result {
	wall := time.Now()
	var events eventLog
	var keep func(sim.Event)
	if selfCheck {
		keep = events.add
	}
	res := r.once(*flags.trace, keep)
	res.WallNS = time.Since(wall).Nanoseconds()
	if lenient := r.withoutBadLuck(res, selfCheck); lenient != nil {
		return lenient
	}

	switch {
	case res.violation == nil && !contract.SetAside(res.Counters).IsZero() && r.failsUndisturbed():
		r.added = fault.Added{}
		calm := r.run(selfCheck)
		calm.countDisturbed()
		return calm
	case res.run.Frozen != "":
		res.fail(r, frozen(res), evidence{})
	case r.putsOff(res):
		res.fail(r, res.violation, evidence{})
	case r.breaks(res.violation):
		res.Counters[broken]++
	case res.violation != nil:
		began := time.Now()
		ev := r.record(res)
		res.tracing = time.Since(began)
		res.fail(r, res.violation, ev)
		res.tellStory()
		r.excuse(res)
	case selfCheck:
		r.repeat(res, &events)
	}
	if res.OK && *flags.page != "" {
		res.Page = show(r.tracePath(*flags.trace))
		printNow(r.t, r.label()+": "+res.Page)
	}
	return res
}

// failsUndisturbed reports whether the seed fails without added faults. Those must not hide a
// failure by stopping the scenario.
func (r *runner) failsUndisturbed() bool {
	calm := *r
	calm.added = fault.Added{}
	res := calm.once("", nil)
	return res.violation != nil || res.run.Frozen != ""
}

// broken counts the runs that have violated a check as their scenario wants it.
const broken = "broken"

// breaks reports whether a violation is what the scenario is about.
func (r *runner) breaks(v *sim.Violation) bool {
	return r.sc.Breaks && v != nil && v.Check != sim.NoPanic && sim.Shrinkable(v.Check)
}

// record records the trace of a failed run, unless nobody wants it.
func (r *runner) record(failed *result) evidence {
	dir := traceDir()
	if dir == os.DevNull {
		return evidence{}
	}
	what := &failed.violation.Failure.What
	if *flags.trace == "" {
		*what = contract.Join("\n", *what, r.traceFailure(dir, failed))
	}
	if failed.untraced != nil {
		if failed.run.Violation != nil { // otherwise it is the failure itself
			*what = contract.Say("%s\n(There is no trace: %v.)", *what, failed.untraced)
		}
		return evidence{}
	}
	path := r.tracePath(dir)
	ev := evidence{trace: path}
	if r.added.IsZero() { // or -lab.inject would add to the file what it has already
		ev.faults = failed.saveSchedule(path)
	}
	if *flags.trace != "" {
		ev.page = show(path)
	}
	return ev
}

// traceDir returns the directory for traces of failures, [os.DevNull] for none. The lab command
// names one per run and package with LAB_TRACES; else it is this process's own.
func traceDir() string {
	if dir := cmp.Or(*flags.trace, os.Getenv("LAB_TRACES")); dir != "" {
		return dir
	}
	return ownTraces()
}

var ownTraces = sync.OnceValue(trace.NewDir)

func frozen(res *result) *sim.Violation {
	why := res.run.FrozenBy
	if res.run.Unmodelled {
		return newViolation(sim.CheckModelled, why)
	}
	if res.run.OverBudget {
		if !res.added.IsZero() {
			why = contract.Say("%s\nUnder added faults, that need not be a bug. Try fewer.", why)
		}
		return newViolation(checkBudget, why)
	}
	v := newViolation(sim.CheckTimeGoesOn, why)
	v.Failure.Code = res.run.FrozenAt
	return v
}

// budget returns the processor time and the bytes of memory that a run may use. The labs'
// scenarios are known to need little, but other suites may simulate anything.
func (r *runner) budget(traced bool) (cpu time.Duration, memory int64) {
	cpu = 20 * *flags.patience
	memory = 4 << 30
	if r.suite.learners {
		cpu = 3 * *flags.patience
		memory = 1 << 30
	}
	if race.Enabled {
		cpu *= 4
	}
	if traced {
		cpu *= 3
	}
	return cpu, memory
}

// traceFailure runs a failed seed again to record its trace below dir. It returns a remark for the
// reader of the trace if that shows another history.
func (r *runner) traceFailure(dir string, failed *result) (remark contract.Message) {
	traced := *r
	traced.checkTime = 0
	if failed.undecided() { // the whole time would only run out again
		traced.checkTime = timing.firstCheck
	}
	// A broken rule may set off a storm of retries, whose trace would take minutes.
	const storm = 100_000 // events
	if first := firstBroken(failed.violation); failed.Events-first.Seq > storm {
		traced.firstRule = true
		again := traced.once(dir, nil)
		if v := again.violation; v != nil && v.Check == first.Check && v.Seq == first.Seq {
			addTraced(first, v)
			failed.untraced = again.untraced
			return contract.Say("(The trace ends with the first rule that broke.)")
		}
		traced.firstRule = false
	}
	again := r.failing(failed.violation.Check, func() *result { return traced.once(dir, nil) })
	failed.untraced = again.untraced
	if again.Digest == failed.Digest {
		addTraced(failed.violation, again.violation)
		failed.story = again.story
	}
	switch {
	case again.untraced != nil:
	case again.run.OverBudget:
		return contract.Say("(The trace is of a second run, which was cut off.)")
	case again.run.Frozen != "":
		return contract.Say("(The trace is of a second run, in which virtual time stopped.)")
	case again.violation == nil:
		return contract.Say("(The trace is of a second run of this seed, which did not fail.)")
	case again.violation.Check != failed.violation.Check:
		return contract.Say("(The trace is of a second run of this seed, "+
			"which failed another check: %s.)",
			contract.Term(again.violation.Check))
	case again.Digest != failed.Digest && (!r.suite.MayDiffer || repeat.Seeded()):
		return contract.Say("(The trace is of a second run of this seed with another history: "+
			"digests %s and %s.)", failed.Digest, again.Digest)
	}
	return remark
}

// label names the run.
func (r *runner) label() string {
	return fmt.Sprintf("%s/%s seed=%d", r.suite.Name, inYear(r.sc.Name), r.seed)
}

// failing calls run until it fails the check again: once, or several times if two runs may differ.
func (r *runner) failing(check string, run func() *result) (res *result) {
	tries := 1
	if r.suite.MayDiffer && *flags.breakAt == 0 {
		tries = 10
	}
	for range tries {
		res = run()
		if res.run.Frozen != "" || fails(res.violation, check) {
			break
		}
	}
	return res
}

// once runs the seed in a bubble of its own. It gives each event to sink, unless that is nil, and
// records a trace below traceDir, unless that is "".
func (r *runner) once(traceDir string, sink func(sim.Event)) *result {
	sc := r.sc
	var late *latecomers
	if (traceDir != "" || r.shown != nil) && r.suite.Tell == nil && !r.suite.TellsFaults {
		late = &latecomers{}
		sc = watched(sc, late.watch)
	}
	c := sim.Config{
		Label:    r.label(),
		Scenario: r.sc.Name, Seed: r.seed, Seeds: r.sc.Seeds, Limit: r.sc.Limit,
		Patience: *flags.patience, MayLeak: r.suite.MayLeak, Learners: r.suite.learners,
		Faults: r.faults, Plan: r.plan, Play: sc.Play, Sink: sink, Shown: r.shown,
		Stalls: r.sc.Stalls, Course: r.goesOn(), Added: r.added,
		Span: r.suite.Span, Swarm: r.suite.swarm(),
		Inspect: r.suite.inspectable(), Daemons: r.suite.Since(2026), Kinds: r.suite.Kinds,
		Unwritten: slices.Concat(unwritten, r.without), CheckTime: r.checkTime,
	}
	c.MaxCPU, c.MaxMemory = r.budget(traceDir != "")
	if *flags.breakAt > 0 {
		c.BreakAt, c.Break = *flags.breakAt, breakpoint
	}
	var tr *traceFile
	var untraced error
	if traceDir != "" {
		tr, untraced = newTrace(r.tracePath(traceDir),
			trace.Header{Suite: r.suite.Name, Scenario: r.sc.Name, Seed: r.seed, Doc: r.sc.Doc,
				Paper: r.sc.Paper, Again: reproCommand(r)},
			r.newStory(r.plan != nil && r.plan.Played))
		if tr != nil {
			c.Recording = tr
		}
	}
	res := newResult(r, sim.Run(r.t, c, sc.Run))
	res.late = late
	if tr != nil && res.run.Frozen == "" { // the frozen world may still write
		if err := withoutPanic(func() { untraced = r.finishTrace(tr, res) }); err != nil {
			untraced = errors.Join(err, tr.file.Close())
		}
	}
	res.untraced = untraced
	if untraced != nil && res.violation == nil {
		res.violation = newViolation(checkTrace, contract.Verbatim(untraced.Error()))
	}
	return res
}
