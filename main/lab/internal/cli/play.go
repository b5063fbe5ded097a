package cli

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/runner"
)

// play runs the seeds of a lab's tests, part after part: if nothing of 2A works, neither can 2B.
func (g *grader) play(ctx context.Context, o *opened, lab string) (tests []grade.Test,
	failures map[string]*grade.Failure, err error) {
	failures = map[string]*grade.Failure{}
	hopeless := map[string]bool{} // parts of which nothing works
	for _, parts := range g.scheme.Rounds(lab) {
		var plan []runner.Job
		for _, part := range parts {
			jobs, other := g.plan(o, lab, part)
			if hopeless[part.Needs] {
				hopeless[part.Name] = true
				for _, job := range jobs {
					other = append(other, grade.Test{Name: job.Scenario.Name,
						Result: grade.Blocked, Course: job.Scenario.Course,
						Why: "not run, since nothing of part " + part.Needs + " works"})
				}
				jobs = nil
			}
			plan, tests = append(plan, jobs...), append(tests, other...)
		}
		if len(plan) == 0 {
			continue
		}
		tallies, err := g.seedsOf(ctx, lab, plan)
		if err != nil && ctx.Err() == nil {
			return tests, nil, err
		}
		byPart := map[string][]*runner.Tally{}
		for _, t := range tallies {
			part, _ := g.scheme.Of(lab, t.Job.Scenario.Name)
			byPart[part.Name] = append(byPart[part.Name], t)
		}
		for _, part := range parts {
			results := testsOf(byPart[part.Name])
			tests = append(tests, results...)
			hopeless[part.Name] = hopeless[part.Name] || nothingWorks(results)
			if f := g.failure(ctx, byPart[part.Name]); f != nil {
				failures[part.Name] = f
			}
		}
		if err != nil { // interrupted: this is what is known
			return tests, failures, err
		}
	}
	return tests, failures, nil
}

// seedsOf runs the seeds of tests. If all tests of a part fail with their first seed, it leaves it
// at that.
func (g *grader) seedsOf(ctx context.Context, lab string, plan []runner.Job) ([]*runner.Tally,
	error) {
	first := slices.Clone(plan)
	for i := range first {
		first[i].Seeds = 1
	}
	works := map[string]bool{} // by part
	watch := newWatch(plan)
	watch.parts = g.partsOf(lab, plan)
	g.watch.Store(watch)
	opt := runner.Options{Workers: g.jobs, MaxFailures: maxFailures, Limit: g.limit,
		Clock:  &watch.clock,
		Notify: func(_ int, before, after runner.Snapshot) { watch.update(before, after) },
		Record: func(job int, p runner.Part) error {
			part, _ := g.scheme.Of(lab, plan[job].Scenario.Name)
			works[part.Name] = works[part.Name] || !p.Idle()
			plan[job].Before = append(plan[job].Before, p)
			return nil
		}}
	if _, err := runner.Run(ctx, first, opt); err != nil {
		var tallies []*runner.Tally
		for _, job := range plan {
			tallies = append(tallies, runner.NewTally(job))
		}
		return tallies, err
	}
	for i := range plan {
		if part, _ := g.scheme.Of(lab, plan[i].Scenario.Name); !works[part.Name] {
			plan[i].Seeds = 1
		}
	}
	opt.Record = nil
	return runner.Run(ctx, plan, opt)
}

// partsOf names the parts that tests belong to: "part 2A", "parts 2D, beyond".
func (g *grader) partsOf(lab string, plan []runner.Job) string {
	var names []string
	for _, job := range plan {
		if part, _ := g.scheme.Of(lab, job.Scenario.Name); !slices.Contains(names, part.Name) {
			names = append(names, part.Name)
		}
	}
	if len(names) == 1 {
		return "part " + names[0]
	}
	return "parts " + strings.Join(names, ", ")
}

// plan returns the tests of a part that can run, and the results of the others.
func (g *grader) plan(o *opened, lab string, part grade.Part) (jobs []runner.Job,
	other []grade.Test) {
	for _, sc := range o.scenarios {
		p, _ := g.scheme.Of(lab, sc.Name)
		switch {
		case p.Name != part.Name:
		case sc.Skip != "" && sc.Course:
			other = append(other, grade.Test{Name: sc.Name, Result: grade.Unwritten, Why: sc.Skip,
				Course: true})
		case sc.Skip != "":
			other = append(other, grade.Test{Name: sc.Name, Result: grade.Skipped, Why: sc.Skip,
				OtherYear: sc.Skip == otherYear})
		default:
			job := runner.Job{Binary: o.binary, Scenario: sc, First: 1, Seeds: part.Seeds}
			if strings.HasPrefix(sc.Name, "TestStalls") { // a few seeds find little
				job.Seeds = max(job.Seeds, sc.Seeds)
			}
			if g.seeds > 0 {
				job.Seeds = g.seeds
			}
			jobs = append(jobs, job)
		}
	}
	return jobs, other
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

func testsOf(all []*runner.Tally) (tests []grade.Test) {
	for _, t := range all {
		tests = append(tests, testOf(t))
	}
	return tests
}

// testOf returns the result of a test.
func testOf(t *runner.Tally) grade.Test {
	r := grade.Test{Name: t.Job.Scenario.Name, Result: grade.Passed, Seeds: t.Done,
		Failed: t.Failed, Course: t.Job.Scenario.Course, Beyond: t.Beyond()}
	switch {
	case t.First != nil && t.First.Class == runner.Late:
		r.Result, r.Why = grade.Unfinished, t.First.Text
	case t.Counted() > 0 && t.Counted() < t.Done:
		r.Result = grade.Flaky
	case t.Counted() > 0:
		r.Result = grade.Failed
	case t.Done < t.Job.Seeds:
		r.Result, r.Why = grade.Unfinished, "interrupted"
	case t.Idle():
		r.Result, r.Why = grade.Skipped,
			cmp.Or(t.Why, "too little happens with this code to test anything")
	}
	if t.First != nil {
		r.Class, r.Again = t.First.Class, t.First.Command
	}
	return r
}
