package grader

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/testbin"
)

// play runs the seeds of a lab's tests, part after part: if nothing of 2A works, neither can 2B.
// If ctx ends, the remaining tests are unfinished.
func (a *attempt) play(ctx context.Context, built *Built) error {
	hopeless := map[string]bool{} // parts of which nothing works
	byPart := map[string][]*runner.Tally{}
	rounds := a.Scheme.Rounds(a.lab)
	for _, parts := range rounds {
		var plan []runner.Job
		for _, part := range parts {
			jobs, other := a.plan(built, part)
			if jobs == nil && other == nil {
				return errors.New("no test of " + a.lab + " belongs to part " + part.Name)
			}
			if hopeless[part.Needs] {
				hopeless[part.Name] = true
				for _, job := range jobs {
					other = append(other, grade.Test{Name: job.Scenario.Name,
						Result: grade.Blocked, Course: job.Scenario.Course,
						Why: "not run, since nothing of part " + part.Needs + " works"})
				}
				jobs = nil
			}
			plan, a.tests = append(plan, jobs...), append(a.tests, other...)
		}
		tallies, err := a.seedsOf(ctx, plan)
		if err != nil && ctx.Err() == nil {
			return err
		}
		for _, t := range tallies {
			if err := a.unfair(t.Job.Scenario.Name, t.Sums); err != nil {
				return err
			}
			byPart[a.partOf(t.Job)] = append(byPart[a.partOf(t.Job)], t)
		}
		for _, part := range parts {
			results := testsOf(ctx, byPart[part.Name])
			a.tests = append(a.tests, results...)
			hopeless[part.Name] = hopeless[part.Name] || ctx.Err() == nil && nothingWorks(results)
		}
	}
	for _, part := range slices.Concat(rounds...) { // last, since it earns no points
		a.explain(ctx, part.Name, byPart[part.Name])
	}
	return nil
}

// explain adds the most telling failure of a part's tests, if there is one.
func (a *attempt) explain(ctx context.Context, part string, all []*runner.Tally) {
	telling := runner.MostTelling(all)
	if len(telling) == 0 {
		return
	}
	t, f := telling[0], telling[0].First
	if a.Host.Explain(ctx, t); f.Shrunk != nil {
		a.cases = append(a.cases, f.Shrunk.File)
	}
	a.failures[part] = &grade.Failure{Test: t.Job.Scenario.Name, Seed: f.Seed, Class: f.Class,
		Check: f.Check, Text: f.Text, Again: f.Command, Page: f.Page}
}

// seedsOf runs the seeds of tests. If all tests of a part fail with their first seed, it leaves it
// at that.
func (a *attempt) seedsOf(ctx context.Context, plan []runner.Job) (all []*runner.Tally,
	err error) {
	first := slices.Clone(plan)
	for i := range first {
		first[i].Seeds = 1
	}
	works := map[string]bool{} // by part
	opt := runner.Options{Workers: a.Jobs, MaxFailures: maxFailures, Limit: a.Limit,
		Record: func(job int, p runner.Part) error {
			part := a.partOf(plan[job])
			works[part] = works[part] || !p.Idle()
			plan[job].Before = append(plan[job].Before, p)
			return nil
		}}
	a.Host.Watch(a.partsOf(plan), plan, &opt)
	if _, err := runner.Run(ctx, first, opt); err != nil {
		for _, job := range plan {
			all = append(all, runner.NewTally(job))
		}
		return all, err
	}
	for i := range plan {
		if !works[a.partOf(plan[i])] {
			plan[i].Seeds = 1
		}
	}
	if opt.Record = nil; a.Deadline.IsZero() {
		return runner.Run(ctx, plan, opt)
	}
	// One by one and the cheapest first, so that the deadline cuts off as few as possible.
	cost := func(j runner.Job) int64 { return int64(runner.NewTally(j).CPU) * int64(j.Seeds) }
	slices.SortStableFunc(plan, func(x, y runner.Job) int { return cmp.Compare(cost(x), cost(y)) })
	for job := range slices.Chunk(plan, 1) {
		tallies, e := runner.Run(ctx, job, opt)
		all, err = append(all, tallies...), cmp.Or(err, e)
	}
	return all, err
}

func (a *attempt) partOf(job runner.Job) string {
	part, _ := a.Scheme.Of(a.lab, job.Scenario.Name)
	return part.Name
}

// partsOf names the parts that tests belong to: "part 2A", "parts 2D, beyond".
func (a *attempt) partsOf(plan []runner.Job) string {
	var names []string
	for _, job := range plan {
		if part := a.partOf(job); !slices.Contains(names, part) {
			names = append(names, part)
		}
	}
	if len(names) == 1 {
		return "part " + names[0]
	}
	return "parts " + strings.Join(names, ", ")
}

// plan returns the tests of a part that can run, and the results of the others.
func (a *attempt) plan(built *Built, part grade.Part) (jobs []runner.Job, other []grade.Test) {
	for _, sc := range built.Scenarios {
		p, _ := a.Scheme.Of(a.lab, sc.Name)
		switch {
		case p.Name != part.Name:
		case a.repo != nil && !a.repo.Asks(a.lab, sc.Name):
			other = append(other, grade.Test{Name: sc.Name, Result: grade.Skipped, Why: otherYear,
				OtherYear: true})
		case a.lacksSnapshots(sc):
			other = append(other, grade.Test{Name: sc.Name, Result: grade.Unwritten,
				Why: "snapshots are not written yet", Course: sc.Course})
		case sc.Skip != "" && sc.Course && !a.needNotStop(sc):
			other = append(other, grade.Test{Name: sc.Name, Result: grade.Unwritten, Why: sc.Skip,
				Course: true})
		case sc.Skip != "":
			other = append(other, grade.Test{Name: sc.Name, Result: grade.Skipped, Why: sc.Skip})
		default:
			job := runner.Job{Binary: built.Binary, Scenario: sc, First: 1, Seeds: part.Seeds}
			if strings.HasPrefix(sc.Name, "TestStalls") { // a few seeds find little
				job.Seeds = max(job.Seeds, sc.Seeds)
			}
			if a.Seeds > 0 {
				job.Seeds = a.Seeds
			}
			jobs = append(jobs, job)
		}
	}
	return jobs, other
}

// lacksSnapshots reports whether a test of Raft can't run only because the code has no snapshots,
// although its year does. If such tests did not count, deleting a faulty Snapshot would pay.
func (a *attempt) lacksSnapshots(sc testbin.Scenario) bool {
	return a.lab == "raft" && strings.HasPrefix(sc.Skip, contract.Lacks+`"snapshots":`) &&
		(a.repo == nil || a.repo.Asks(a.lab, "SnapshotBasic"))
}

// needNotStop reports whether a test of rsm can't run because, since 2026, Submit need not return
// when its server is killed. The year decides, or making tester1 look like that of 2026 would pay.
func (a *attempt) needNotStop(sc testbin.Scenario) bool {
	return a.lab == "rsm" && strings.HasPrefix(sc.Skip, contract.Lacks) && a.repo != nil &&
		a.repo.Year() >= 2026
}

// otherYear is why a test of the course may not count.
const otherYear = "the labs of the code's year did not have this test"

// maxFailures ends a test: how often it fails is known well enough.
const maxFailures = 10

// nothingWorks reports whether tests fail, and none passes even once.
func nothingWorks(tests []grade.Test) bool {
	fails, works := false, false
	for _, t := range tests {
		works = works || t.Result == grade.Passed || t.Result == grade.Flaky
		fails = fails || t.Result == grade.Failed || t.Result == grade.Unfinished
	}
	return fails && !works
}

func testsOf(ctx context.Context, all []*runner.Tally) (tests []grade.Test) {
	cut := "interrupted"
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		cut = grade.PastDeadline
	}
	for _, t := range all {
		tests = append(tests, testOf(t, cut))
	}
	return tests
}

// testOf returns the result of a test. cut says why seeds may be left.
func testOf(t *runner.Tally, cut string) grade.Test {
	r := grade.Test{Name: t.Job.Scenario.Name, Result: grade.Passed, Seeds: t.Done,
		Failed: t.Failed, Course: t.Job.Scenario.Course, Beyond: t.Beyond()}
	switch {
	case t.First != nil && t.First.Class == runner.Late:
		r.Result, r.Why = grade.Unfinished, strings.TrimPrefix(t.First.Text, r.Name+": ")
	case t.Counted() > 0 && t.Counted() < t.Done:
		r.Result = grade.Flaky
	case t.Counted() > 0:
		r.Result = grade.Failed
	case t.Done < t.Job.Seeds:
		r.Result, r.Why = grade.Unfinished, cut
	case t.Idle():
		r.Result, r.Why = grade.Skipped,
			cmp.Or(t.Why, "too little happens with this code to test anything")
	}
	if t.First != nil {
		r.Class, r.Check, r.Again = t.First.Class, t.First.Check, t.First.Command
	}
	return r
}
