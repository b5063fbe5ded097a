package grader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
)

// play runs the seeds of a lab's tests, part after part: if nothing of 2A works, neither can 2B.
// If ctx ends, the remaining tests are unfinished.
func (a *attempt) play(ctx context.Context, built *Built) error {
	hopeless := map[string]bool{} // parts of which nothing works
	byPart := map[string][]*runner.Tally{}
	if err := a.checkParts(built); err != nil {
		return err
	}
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
				jobs, other = nil, blocked(a.title(part.Needs), jobs, other)
			}
			plan, a.tests = append(plan, jobs...), append(a.tests, a.settle(other)...)
		}
		tallies, err := a.seedsOf(ctx, plan)
		if err == nil {
			err = refill.Run(ctx, tallies, a.options())
		}
		if err != nil && ctx.Err() == nil {
			return err
		}
		a.tallies = append(a.tallies, tallies...)
		for _, t := range tallies {
			if err := a.checkFairness(t); err != nil {
				return err
			}
			byPart[a.partOf(t.Job)] = append(byPart[a.partOf(t.Job)], t)
		}
		for _, part := range parts {
			results := a.settle(testsOf(ctx, byPart[part.Name]))
			a.tests = append(a.tests, results...)
			hopeless[part.Name] = hopeless[part.Name] || ctx.Err() == nil && nothingWorks(results)
		}
	}
	for _, part := range slices.Concat(rounds...) { // last, since it earns no points
		a.explain(ctx, part.Name, byPart[part.Name])
	}
	return nil
}

// blocked returns the results of a part whose tests don't run, since it needs a hopeless one.
func blocked(needed string, jobs []runner.Job, other []grade.Test) []grade.Test {
	for _, job := range jobs {
		other = append(other, grade.Test{Name: job.Scenario.Name, Result: grade.Blocked,
			Course: job.Scenario.Course})
	}
	for i := range other {
		if t := &other[i]; t.Result == grade.Blocked || t.Result == grade.Unchecked {
			t.SetResult(grade.Blocked, grade.NotRun+"nothing of part %s works", needed)
		}
	}
	return other
}

// checkParts returns an error if the parts name a test that the lab does not have.
func (a *attempt) checkParts(built *Built) error {
	err := a.Scheme.CheckTests(a.lab, built.Names())
	if err == nil {
		return nil
	}
	if err = fmt.Errorf("-parts: %w", err); a.lab == "kvsrv" { // each year has its own tests
		return err
	}
	return fatalError{err}
}

// settle corrects the results of a part in view of the whole. Code that has not been begun earns
// nothing in any packaging. And where nothing works, it is the code's fault that nothing happens.
func (a *attempt) settle(tests []grade.Test) []grade.Test {
	unbegun := a.repo != nil && a.repo.Unbegun(a.lab) != nil
	for i := range tests {
		switch t := &tests[i]; {
		case unbegun && (t.Result == grade.Passed || t.Result == grade.Unchecked):
			t.SetResult(grade.Unwritten, "the lab is not begun yet")
		case t.Class == contract.Untried && nothingWorks(tests):
			t.SetResult(grade.Unwritten, "too little works for it to test anything")
		}
	}
	return tests
}

// explain adds the most telling failure of a part's tests, if there is one.
func (a *attempt) explain(ctx context.Context, part string, all []*runner.Tally) {
	telling := runner.MostTelling(all)
	if len(telling) == 0 {
		return
	}
	f := telling[0]
	kept := &grade.Failure{Test: f.Tally.Job.Scenario.Name, Seed: f.Seed, Class: f.Class,
		Check: f.Check, Text: f.Text, Again: f.Command}
	a.Host.Explain(ctx, f, kept)
	if f.Shrunk != nil {
		a.cases = append(a.cases, f.Shrunk.File)
	}
	kept.Page, kept.Commands, a.failures[part] = f.Page, f.Commands(), kept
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
	opt := a.options()
	opt.Record = func(job int, p runner.Part) error {
		part := a.partOf(plan[job])
		works[part] = works[part] || (!p.Idle() && !plan[job].Scenario.Races)
		plan[job].Before = append(plan[job].Before, p)
		return nil
	}
	a.Host.Watch(a.partsOf(plan), plan, &opt)
	if _, err := runner.Run(ctx, first, opt); err != nil {
		for _, job := range plan {
			all = append(all, runner.NewTally(job))
		}
		return all, err
	}
	for i := range plan {
		if !works[a.partOf(plan[i])] && runner.NewTally(plan[i]).Counted() > 0 {
			plan[i].Seeds = 1
		}
	}
	opt.Record = nil
	if a.Deadline.IsZero() {
		return runner.Run(ctx, plan, opt)
	}
	// One by one and the cheapest first, so that the deadline cuts off as few as possible.
	cost := func(j runner.Job) int64 { return int64(runner.NewTally(j).CPU) * int64(j.Seeds) }
	slices.SortStableFunc(plan, func(x, y runner.Job) int { return cmp.Compare(cost(x), cost(y)) })
	for job := range slices.Chunk(plan, 1) {
		tallies, e := runner.Run(ctx, job, opt)
		all = append(all, tallies...)
		err = cmp.Or(err, e)
	}
	return all, err
}

// refill gives further seeds to the tests in which too little has happened to test anything.
var refill = runner.Refill{Rounds: 5, Seeds: 10, Needed: func(t *runner.Tally) bool {
	return t.Counted() == 0 && t.Done >= t.Job.Seeds && t.Idle()
}}

// options returns how the seeds of a submission run.
func (a *attempt) options() runner.Options {
	return runner.Options{Workers: a.Jobs, MaxFailures: maxFailures, Limit: a.Limit}
}

func (a *attempt) partOf(job runner.Job) string {
	part, _ := a.Scheme.Of(a.lab, job.Scenario.Name)
	return part.Name
}

// partsOf names the parts that tests belong to: "part 2A", "parts 2D, beyond".
func (a *attempt) partsOf(plan []runner.Job) (names []string) {
	for _, job := range plan {
		if part := a.title(a.partOf(job)); !slices.Contains(names, part) {
			names = append(names, part)
		}
	}
	return names
}

// maxFailures ends a test: how often it fails is known well enough.
const maxFailures = 10

// nothingWorks reports whether tests fail, and none passes even once.
func nothingWorks(tests []grade.Test) bool {
	fails, works := false, false
	for _, t := range tests {
		works = works || t.Result == grade.Passed || t.Result == grade.Flaky ||
			(t.Result == grade.Unchecked && t.Class != contract.Untried)
		fails = fails || t.Result == grade.Failed || t.Result == grade.Unfinished
	}
	return fails && !works
}

func testsOf(ctx context.Context, all []*runner.Tally) (tests []grade.Test) {
	cut := contract.Say("interrupted")
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		cut = contract.Say(grade.PastDeadline)
	}
	for _, t := range all {
		tests = append(tests, testOf(t, cut))
	}
	return tests
}

// testOf returns the result of a test. cut says why seeds may be left.
func testOf(t *runner.Tally, cut contract.Message) grade.Test {
	r := grade.Test{Name: t.Job.Scenario.Name, Result: grade.Passed, Seeds: t.Done,
		Failed: t.Failed, Course: t.Job.Scenario.Course, Beyond: t.Beyond()}
	switch {
	case t.Job.Scenario.Races && !t.Raced(): // it checks too little else to earn points
		r.SetResult(grade.Skipped, "no data race was found")
		if t.Done < t.Job.Seeds && t.Failed == 0 {
			r.SetResult(grade.Skipped, "%s", cut)
		} else if t.Idle() && t.Failed == 0 {
			r.SetResult(grade.Skipped, "too little happens with this code to test anything")
		}
		r.Failed, r.Beyond = 0, false
		return r
	case t.First != nil && t.First.Class == runner.Late:
		r.SetResult(grade.Unfinished, "%s", t.First.Report().What)
	case t.Counted() > 0 && t.Counted() < t.Done:
		r.Result = grade.Flaky
	case t.Counted() > 0:
		r.Result = grade.Failed
	case t.Done < t.Job.Seeds:
		r.SetResult(grade.Unfinished, "%s", cut)
	case len(t.Missed()) > 0: // or deleting a faulty part would pay
		r.SetResult(grade.Unwritten, "it ran only in part, without the unwritten %s",
			t.Missed()[0])
	case t.Idle():
		r.Class = contract.Untried
		r.SetResult(grade.Unchecked, "too little happens with this code to test anything")
		if !unread(t).IsZero() {
			r.SetResult(grade.Unchecked, "the rules can't read %s", unread(t))
		}
	case !r.Course && !unread(t).IsZero(): // in the course's tests, a broken rule costs no points
		r.SetResult(grade.Unchecked, "the rules can't read %s", unread(t))
	}
	if t.First != nil {
		r.Class = t.First.Class
		r.Check = t.First.Check
		r.Again = t.First.Command
	}
	return r
}

// unread names the parts of the code that some rules could read in no seed, if there are any.
func unread(t *runner.Tally) (parts contract.Message) {
	for _, counter := range slices.Sorted(maps.Keys(t.Happened)) {
		if part, ok := strings.CutPrefix(counter, contract.Unread); ok &&
			t.Happened[counter] >= int64(t.Done) {
			if parts.IsZero() {
				parts = contract.Term(part)
			} else {
				parts = contract.Say("%s, nor %s", parts, contract.Term(part))
			}
		}
	}
	return parts
}
