// Package steps runs the tests of a learner's module in the order of its assignment, and says how
// far the learner is and what comes next.
package steps

import (
	"context"
	"path"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// A state is what a run has found out about a step.
type state int

const (
	notRun    state = iota
	green           // its tests have passed all their seeds
	red             // one has failed
	unwritten       // one needs a piece of the lab that is not written yet
	untested        // none has failed, but they could not test the code
)

type step struct {
	skeleton.Step
	part  *skeleton.Part
	tests []testbin.Scenario
	later []contract.Part // the pieces of the lab that its tests do without
	state state

	tallies []*runner.Tally // of its tests, once they have run
}

// Progress has the steps of an assignment. None is green until [Progress.Run] has run its tests.
type Progress struct {
	told  bool // the standing has been printed
	steps []*step
	// first has the index of the first step that is about a piece of the lab, such as snapshots.
	first map[contract.Part]int
}

// New assigns the scenarios of a suite to the steps of its assignment.
func New(parts []skeleton.Part, scenarios []testbin.Scenario) *Progress {
	p := &Progress{first: map[contract.Part]int{}}
	for i := range parts {
		for _, s := range parts[i].Steps {
			next := &step{Step: s, part: &parts[i],
				later: grade.Later(parts[i].Name, scenarios)}
			for _, sc := range scenarios {
				if next.has(sc) {
					next.tests = append(next.tests, sc)
				}
			}
			for _, piece := range contract.Parts() {
				about := func(sc testbin.Scenario) bool { return sc.About.Has(piece) }
				if _, seen := p.first[piece]; !seen && slices.ContainsFunc(next.tests, about) {
					p.first[piece] = len(p.steps)
				}
			}
			p.steps = append(p.steps, next)
		}
	}
	return p
}

// has reports whether a step needs a scenario to pass.
func (s *step) has(sc testbin.Scenario) bool {
	return (s.Whole && grade.Tests(s.part.Name, sc)) || s.names(sc)
}

// names reports whether a step has a scenario's name, or a pattern for it.
func (s *step) names(sc testbin.Scenario) bool {
	name := path.Base(sc.Test) // sc.Name may be that of the learner's year
	return slices.ContainsFunc(s.Tests, func(pattern string) bool {
		ok, _ := path.Match(pattern, name) // the assignments' test checks the patterns
		return ok
	})
}

// runs reports whether a job of the assignment's suite is one of the step's.
func (s *step) runs(j runner.Job) bool {
	return s.has(j.Scenario) && slices.Equal(j.Binary.Without, s.later)
}

// Plan returns the jobs for [Progress.Run]: those of plan, and further ones for the steps that do
// without later pieces. ours tells the jobs of the assignment's suite.
func (p *Progress) Plan(plan []runner.Job, ours func(runner.Job) bool) []runner.Job {
	all := slices.Clone(plan)
	for _, s := range p.steps {
		for _, job := range plan {
			planned := func(j runner.Job) bool { return j.Scenario == job.Scenario && s.runs(j) }
			if ours(job) && s.has(job.Scenario) && !slices.ContainsFunc(all, planned) {
				job.Binary = job.Binary.Leaving(s.later)
				all = append(all, job)
			}
		}
	}
	return all
}

// insistsOn reports whether one of the step's scenarios is the course's, or is named in its text.
func (s *step) insistsOn(sc testbin.Scenario) bool {
	return sc.Course || slices.Contains(s.Tests, path.Base(sc.Test))
}

// misses reports whether a scenario is skipped although the step can't do without it. It can do
// without those that need more than the assignment asks for.
func (s *step) misses(sc testbin.Scenario) bool {
	return sc.Skip != "" && (s.insistsOn(sc) || testbin.Lacking(sc))
}

// Run is [runner.Run] for the jobs of one step after the other. At a step that is red or not
// written it leaves the part, and goes on only with later parts that are begun. ours tells the
// jobs of the assignment's suite. Those of the module's other suites come last, if no step is red.
//
// The tallies end with the first red step, so that a report shows no failure of a later one.
func (p *Progress) Run(ctx context.Context, plan []runner.Job, ours func(runner.Job) bool,
	opt runner.Options) (reported []*runner.Tally, err error) {
	ran := make([]*runner.Tally, len(plan))
	// run runs the wanted jobs that have not run, and returns the tallies of all wanted ones.
	run := func(wanted func(runner.Job) bool) (all []*runner.Tally) {
		var indices []int
		for i, job := range plan {
			if wanted(job) && ran[i] == nil {
				indices = append(indices, i)
			}
		}
		var tallies []*runner.Tally
		if p.find(red) == nil {
			tallies, err = runSome(ctx, plan, indices, opt)
			reported = append(reported, tallies...)
		} else {
			brief := opt
			brief.FailFast, brief.Notify = true, nil
			tallies, err = runSome(ctx, plan, indices, brief)
		}
		for k, t := range tallies {
			ran[indices[k]] = t
		}
		for i, job := range plan {
			if wanted(job) {
				all = append(all, ran[i])
			}
		}
		return all
	}
	var left *skeleton.Part // the latest part that the run has left early
	for i, s := range p.steps {
		switch {
		case left != nil && (s.part == left || !p.begun(s.part)):
			continue
		case slices.ContainsFunc(s.tests, isUnwritten):
			s.state = unwritten
		default:
			s.tallies = run(func(j runner.Job) bool { return ours(j) && s.runs(j) })
			s.state = p.judge(i, s.tallies)
		}
		// A loop that spins would cost the whole patience again in each later part.
		if err != nil || slices.ContainsFunc(s.tallies, hasFrozen) {
			return reported, err
		}
		if s.state != green && s.state != untested {
			left = s.part
		}
	}
	if p.find(red) == nil {
		run(func(j runner.Job) bool { return left == nil || !ours(j) })
	}
	return reported, err
}

// Relapse notes that a test which has passed its seeds has failed on a closer look.
func (p *Progress) Relapse(t *runner.Tally) {
	for _, s := range p.steps {
		if slices.Contains(s.tallies, t) {
			s.state = red
		}
	}
}

// PassedAsProcesses notes that a MapReduce has passed as real processes, which run all tests of
// the first part and no others.
func (p *Progress) PassedAsProcesses() {
	for _, s := range p.steps {
		s.state = untested
		if s.part == p.steps[0].part {
			s.state = green
		}
	}
}

// runSome runs the jobs with some indices. The callbacks of opt get indices of the plan.
func runSome(ctx context.Context, plan []runner.Job, indices []int,
	opt runner.Options) ([]*runner.Tally, error) {
	var jobs []runner.Job
	for _, i := range indices {
		jobs = append(jobs, plan[i])
	}
	if notify := opt.Notify; notify != nil {
		opt.Notify = func(k int, was, is runner.Snapshot) { notify(indices[k], was, is) }
	}
	if record := opt.Record; record != nil {
		opt.Record = func(k int, part runner.Part) error { return record(indices[k], part) }
	}
	return runner.Run(ctx, jobs, opt)
}

func hasFrozen(t *runner.Tally) bool {
	return t != nil && slices.ContainsFunc(t.Failures(), (*runner.Failure).Frozen)
}

func isUnwritten(sc testbin.Scenario) bool { return sc.Cause == contract.Unwritten }

// begun reports whether a part introduces a piece of the lab that the learner has written. For
// other parts there is no telling, so they wait until all before them are green.
func (p *Progress) begun(part *skeleton.Part) bool {
	for piece, i := range p.first {
		s := p.steps[i]
		given := piece == contract.Persistence && s.tests[0].Suite != "raft" // by the Raft below
		if s.part == part && !given && !slices.ContainsFunc(s.tests, isUnwritten) {
			return true
		}
	}
	return false
}

// judge returns the state of the step with an index from the tallies of its tests. A test may have
// done without what only a later step is about.
func (p *Progress) judge(i int, tallies []*runner.Tally) state {
	some := func(is func(*runner.Tally) bool) bool { return slices.ContainsFunc(tallies, is) }
	s := p.steps[i]
	isDue := func(piece contract.Part) bool {
		first, known := p.first[piece]
		return known && first <= i
	}
	switch {
	case some((*runner.Tally).Red):
		return red
	case some(func(t *runner.Tally) bool { return !t.OK() }):
		return notRun
	case some(func(t *runner.Tally) bool { return slices.ContainsFunc(t.Missed(), isDue) }):
		return unwritten
	case !some(func(t *runner.Tally) bool { return !t.Idle() }),
		some(func(t *runner.Tally) bool { return t.Idle() && s.insistsOn(t.Job.Scenario) }),
		slices.ContainsFunc(s.tests, s.misses):
		return untested
	}
	return green
}

// find returns the first step in one of some states, nil if there is none.
func (p *Progress) find(states ...state) *step {
	for _, s := range p.steps {
		if slices.Contains(states, s.state) {
			return s
		}
	}
	return nil
}

// Finished reports whether all steps are green.
func (p *Progress) Finished() bool { return p.next() == nil }

// Untested reports whether a step that the run has reached could not be tested.
func (p *Progress) Untested() bool { return p.find(untested) != nil }

// next returns the step to work on, nil if all are green.
func (p *Progress) next() *step {
	if s := p.find(red); s != nil {
		return s
	}
	if s := p.find(notRun, unwritten); s != nil {
		return s
	}
	return p.find(untested)
}

// explaining returns the first step, from s on, that names the failed test with which the report
// begins, and that test. If none does, it tries the next in the report. The last resort is s.
func (p *Progress) explaining(s *step) (_ *step, test string) {
	for _, f := range runner.MostTelling(s.tallies) {
		for _, named := range p.steps[slices.Index(p.steps, s):] {
			if named.names(f.Tally.Job.Scenario) {
				return named, f.Tally.Job.Scenario.Name
			}
		}
	}
	return s, ""
}
