package lastrun

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"6.824/main/lab/internal/run/runner"
)

// A Rule is a check of a suite.
type Rule struct{ Suite, Check string }

// Changes compare a run with the earlier ones: see report.Changes. A rule is neither fixed nor
// gone until all scenarios in which it broke have run again. It is in no list if it breaks only in
// seeds that run for the first time.
type Changes struct {
	Fixed, Gone, Still, New []Rule
	Doubts                  []Doubt
	Relapses                []Relapse
}

// A history has what earlier runs of one suite have found in one body of code, by test.
type history map[string]outcome

type outcome struct {
	Broken map[string]int64    `json:"broken"` // by rule, a seed in which it broke
	Seen   map[string]Sighting `json:"seen"`   // by rule
	From   int64               `json:"from"`   // the first seed of the last complete run
	To     int64               `json:"to"`     // the one after its last
}

// Compare returns what has changed since the earlier runs, and records this one. Without a cache,
// every run is the first. If recheck is nil, the rules that no longer break stay on record, and are
// in no list.
func Compare(ctx context.Context, tallies []*runner.Tally, recheck *Recheck) (c Changes) {
	if recheck != nil {
		recheck.passed = map[*runner.Tally]int{}
		recheck.idle = map[*runner.Tally]int{}
	}
	update(tallies, func(h history, tallies []*runner.Tally) {
		for _, rule := range h.compare(tallies, &c) {
			if recheck != nil {
				h.settle(ctx, tallies, rule, recheck, &c)
			}
		}
		h.record(tallies)
	})
	// A scenario has a history for each part that runs it, and the worst news counts.
	worse := map[Rule]bool{}
	for _, t := range tallies {
		for _, f := range t.Failures() {
			worse[Rule{t.Job.Scenario.Suite, f.Rule()}] = true
		}
	}
	for _, found := range c.Relapses {
		worse[found.Rule] = true
	}
	listed := func(rule Rule) bool {
		was := worse[rule]
		worse[rule] = true
		return was
	}
	c.Doubts = slices.DeleteFunc(c.Doubts, func(d Doubt) bool { return listed(d.Rule) })
	c.Gone = slices.DeleteFunc(c.Gone, listed)
	c.Fixed = slices.DeleteFunc(c.Fixed, listed)
	return c
}

// NoteCases adds the cases of the failures that were shrunk after [Compare] to its record.
func NoteCases(tallies []*runner.Tally) {
	if !runner.AnyFailed(tallies) {
		return
	}
	update(tallies, func(h history, tallies []*runner.Tally) {
		for _, t := range tallies {
			o := h[t.Job.Scenario.Test]
			for check, seen := range o.Seen {
				for _, f := range t.Failures() {
					renamed := f.Seed == o.Broken[check] && f.Seed != o.Broken[f.Rule()]
					if f.Shrunk != nil && (f.Rule() == check || renamed) {
						seen.Case = f.Shrunk.File
						o.Seen[check] = seen
					}
				}
			}
		}
	})
}

// HasRaced reports whether an ordinary scenario has a data race on record. Only seeds under the
// detector can show that it is gone.
func HasRaced(job runner.Job) bool {
	var h history
	file, err := cacheFile(job, true)
	if err != nil || job.Scenario.Races || !read(file, &h) {
		return false
	}
	race := runner.Failure{Class: runner.Race}
	_, broken := h[job.Scenario.Test].Broken[race.Rule()]
	return broken
}

// update lets a function change the history of each suite, given that suite's tallies.
func update(tallies []*runner.Tally, change func(history, []*runner.Tally)) {
	var files []string
	suites := map[string][]*runner.Tally{}
	for _, t := range tallies {
		// A run without the race detector can't show that a race is gone.
		file, err := cacheFile(t.Job, t.Job.Binary.OfRaceRun())
		if err == nil {
			files = appendNew(files, file)
			suites[file] = append(suites[file], t)
		}
	}
	for _, file := range files {
		h := history{}
		if !read(file, &h) || h == nil {
			h = history{}
		}
		for test, o := range h {
			if o.Seen == nil { // of an earlier release
				o.Seen = map[string]Sighting{}
				h[test] = o
			}
		}
		change(h, suites[file])
		_ = write(file, h)
	}
}

// compare adds the rules that break in the tallies of the history's suite to the changes. It
// returns the other rules that are on record.
func (h history) compare(tallies []*runner.Tally, c *Changes) (before []Rule) {
	suite := tallies[0].Job.Scenario.Suite
	for _, test := range slices.Sorted(maps.Keys(h)) {
		for _, check := range slices.Sorted(maps.Keys(h[test].Broken)) {
			before = appendNew(before, Rule{suite, check})
		}
	}
	broken := map[Rule]bool{}
	for _, f := range runner.MostTelling(tallies) {
		rule := Rule{suite, f.Rule()}
		last := h[f.Tally.Job.Scenario.Test]
		broken[rule] = true
		if dependsOnMachine(f.Failure) {
			continue
		}
		if _, again := last.Broken[rule.Check]; again {
			c.Still = appendNew(c.Still, rule)
		} else if last.From <= f.Seed && f.Seed < last.To {
			c.New = appendNew(c.New, rule)
		}
	}
	c.New = slices.DeleteFunc(c.New, func(rule Rule) bool { return slices.Contains(c.Still, rule) })
	if len(c.New) == 0 {
		c.New = nil
	}
	return slices.DeleteFunc(before, func(rule Rule) bool { return broken[rule] })
}

// broke returns the number of scenarios in which a rule is on record.
func (h history) broke(check string) (n int) {
	for _, o := range h {
		if _, broke := o.Broken[check]; broke {
			n++
		}
	}
	return n
}

// settle rechecks a rule in each scenario that broke it and has run again, and adds the result to
// the changes. Nothing else takes a rule off the record.
func (h history) settle(ctx context.Context, tallies []*runner.Tally, rule Rule, recheck *Recheck,
	c *Changes) {
	var doubt *Doubt
	masked, news := false, false
	left := h.broke(rule.Check) // scenarios that have not been rechecked
	for _, t := range tallies {
		o := h[t.Job.Scenario.Test]
		before, broke := o.Seen[rule.Check], false
		before.Seed, broke = o.Broken[rule.Check]
		if !broke || !tried(t, before.Seed) {
			continue
		}
		left--
		switch found, seeds, enough := recheck.look(ctx, t, rule, before); {
		case ctx.Err() != nil:
			return
		case found != nil:
			before.Late = cmp.Or(found.Seed, before.Late)
			before.Masked = false
			o.Seen[rule.Check] = before
			c.Relapses = appendNew(c.Relapses, *found)
			return
		case t.Failed > 0: // another bug is in the way
			masked = true
			news = news || !before.Masked
			before.Masked = true
			o.Seen[rule.Check] = before
		case enough:
			delete(o.Broken, rule.Check)
		default:
			doubt = cmp.Or(doubt, &Doubt{rule, seeds, before, t.Job.Scenario.Name})
		}
	}
	switch {
	case masked: // the rule stays on record
		if news && left == 0 {
			c.Gone = append(c.Gone, rule)
		}
		return
	case doubt != nil:
		c.Doubts = append(c.Doubts, *doubt)
	case left == 0:
		c.Fixed = append(c.Fixed, rule)
	}
	if left == 0 {
		for _, o := range h {
			delete(o.Broken, rule.Check)
		}
	}
}

// record adds the failures of the seeds that have run.
func (h history) record(tallies []*runner.Tally) {
	for _, t := range tallies {
		o := h[t.Job.Scenario.Test]
		broken := map[string]int64{}
		maps.Copy(broken, o.Broken)
		for _, f := range slices.Backward(t.Failures()) {
			if !dependsOnMachine(f) {
				broken[f.Rule()] = f.Seed
			}
		}
		seen := map[string]Sighting{}
		for check := range broken {
			seen[check] = o.Seen[check].updated(t, check)
		}
		o.Broken, o.Seen = broken, seen
		if ran(t, t.Job.First) {
			o.From = t.Job.First
			o.To = t.Job.First + int64(t.Job.Seeds)
		}
		h[t.Job.Scenario.Test] = o
	}
}

// updated returns the sighting with the counts of a tally, if the rule broke in it and it has no
// fewer seeds: running a failing seed again says nothing of how often the bug shows.
func (s Sighting) updated(t *runner.Tally, check string) Sighting {
	failed := 0
	for _, f := range t.Failures() {
		if f.Rule() == check && !dependsOnMachine(f) {
			failed += 1 + f.Alike
		}
	}
	s.Masked = s.Masked && failed == 0
	if failed > 0 && t.Done >= s.Of {
		s.Failed, s.Of = failed, t.Done
	}
	return s
}

// dependsOnMachine reports whether a failure may come and go while the code stays the same.
func dependsOnMachine(f *runner.Failure) bool {
	return f.OverBudget() || f.Undecided() || f.Class == runner.Late
}

func appendNew[T comparable](all []T, item T) []T {
	if slices.Contains(all, item) {
		return all
	}
	return append(all, item)
}

// ran reports whether a seed has certainly run, and tested something.
func ran(t *runner.Tally, seed int64) bool {
	return !t.Searched && t.Done >= t.Job.Seeds && t.Untried < t.Done && seed >= t.Job.First &&
		seed-t.Job.First < int64(t.Job.Seeds)
}

// tried reports whether a run has looked again for a bug that showed in a seed: it has run that
// seed, or has passed a search or as many seeds as a plain run has.
func tried(t *runner.Tally, seed int64) bool {
	return ran(t, seed) ||
		(t.OK() && t.Untried < t.Done && (t.Searched || t.Done >= t.Job.Scenario.Seeds))
}
