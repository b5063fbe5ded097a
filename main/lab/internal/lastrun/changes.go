package lastrun

import (
	"context"
	"maps"
	"slices"

	"6.824/main/lab/internal/runner"
)

// A Rule is a check of a suite.
type Rule struct{ Suite, Check string }

// Changes compare a run with the earlier ones: see report.Changes. A rule is in no list if a seed
// in which it broke has not run again, or if it breaks only in seeds that run for the first time.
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
		recheck.passed, recheck.idle = map[*runner.Tally]int{}, map[*runner.Tally]int{}
	}
	update(tallies, func(h history, tallies []*runner.Tally) {
		unsettled := slices.DeleteFunc(h.compare(tallies, &c), func(rule Rule) bool {
			return recheck != nil && h.settle(ctx, tallies, rule, recheck, &c)
		})
		h.record(tallies, unsettled)
	})
	// A scenario has a history for each part that runs it, and one of them may still be red.
	broken := func(rule Rule) bool {
		return slices.ContainsFunc(runner.MostTelling(tallies), func(f runner.FailedSeed) bool {
			return rule == Rule{f.Tally.Job.Scenario.Suite, f.Rule()}
		})
	}
	c.Fixed, c.Gone = slices.DeleteFunc(c.Fixed, broken), slices.DeleteFunc(c.Gone, broken)
	c.Doubts = slices.DeleteFunc(c.Doubts, func(d Doubt) bool { return broken(d.Rule) })
	return c
}

// NoteCases adds the cases of the failures that were shrunk after [Compare] to its record.
func NoteCases(tallies []*runner.Tally) {
	update(tallies, func(h history, tallies []*runner.Tally) {
		for _, t := range tallies {
			o := h[t.Job.Scenario.Test]
			for check, seen := range o.Seen {
				for _, f := range t.Failures() {
					if f.Shrunk != nil && (f.Rule() == check || f.Seed == o.Broken[check]) {
						seen.Case = f.Shrunk.File
						o.Seen[check] = seen
					}
				}
			}
		}
	})
}

// update lets a function change the history of each suite, given that suite's tallies.
func update(tallies []*runner.Tally, change func(history, []*runner.Tally)) {
	var files []string
	suites := map[string][]*runner.Tally{}
	for _, t := range tallies {
		// A run without the race detector can't show that a race is gone.
		file, err := cacheFile(t.Job, t.Job.Binary.Race)
		if err == nil {
			files, suites[file] = appendNew(files, file), append(suites[file], t)
		}
	}
	for _, file := range files {
		h := history{}
		if !read(file, &h) || h == nil {
			h = history{}
		}
		change(h, suites[file])
		_ = write(file, h)
	}
}

// compare adds the changes in the tallies of the history's suite, except the rules that have run
// again and no longer break. It returns those.
func (h history) compare(tallies []*runner.Tally, c *Changes) []Rule {
	suite := tallies[0].Job.Scenario.Suite
	var before []Rule
	untried := map[Rule]bool{}
	for _, test := range slices.Sorted(maps.Keys(h)) {
		i := slices.IndexFunc(tallies,
			func(t *runner.Tally) bool { return t.Job.Scenario.Test == test })
		for _, check := range slices.Sorted(maps.Keys(h[test].Broken)) {
			rule := Rule{suite, check}
			before = appendNew(before, rule)
			untried[rule] = untried[rule] || i < 0 || !ran(tallies[i], h[test].Broken[check])
		}
	}
	broken := map[Rule]bool{}
	for _, f := range runner.MostTelling(tallies) {
		rule, last := Rule{suite, f.Rule()}, h[f.Tally.Job.Scenario.Test]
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
	return slices.DeleteFunc(before, func(rule Rule) bool { return broken[rule] || untried[rule] })
}

// settle rechecks a rule in each scenario that broke it, and adds the result to the changes. It
// reports whether the rule may be forgotten.
func (h history) settle(ctx context.Context, tallies []*runner.Tally, rule Rule, recheck *Recheck,
	c *Changes) bool {
	var doubt *Doubt
	masked := false
	for _, t := range tallies {
		o := h[t.Job.Scenario.Test]
		before, broke := o.Seen[rule.Check], false
		if before.Seed, broke = o.Broken[rule.Check]; !broke {
			continue
		}
		found, passed := replay(ctx, t.Job, rule, before.Case)
		if t.Failed > 0 && (found == nil || found.Rule != rule) { // another bug is in the way
			masked = true
			continue
		}
		seeds, enough := 0, false
		if found == nil {
			found, seeds, enough = recheck.search(ctx, t, before)
		}
		if found != nil {
			if before.Late = max(before.Late, found.Seed); o.Seen != nil {
				o.Seen[rule.Check] = before
			}
			c.Relapses = appendNew(c.Relapses, *found)
			return false
		}
		if doubt == nil && !(passed && enough) {
			doubt = &Doubt{rule, seeds, before}
		}
	}
	switch {
	case ctx.Err() != nil:
		return false
	case masked:
		c.Gone = append(c.Gone, rule)
	case doubt != nil:
		c.Doubts = append(c.Doubts, *doubt)
	default:
		c.Fixed = append(c.Fixed, rule)
	}
	return true
}

// record replaces what is known of the seeds that have run. The unsettled rules stay on record,
// so that the next run rechecks them.
func (h history) record(tallies []*runner.Tally, unsettled []Rule) {
	for _, t := range tallies {
		o, broken := h[t.Job.Scenario.Test], map[string]int64{}
		for check, seed := range o.Broken {
			if !ran(t, seed) || slices.Contains(unsettled, Rule{t.Job.Scenario.Suite, check}) {
				broken[check] = seed
			}
		}
		for _, f := range slices.Backward(t.Failures()) {
			if !dependsOnMachine(f) {
				broken[f.Rule()] = f.Seed
			} else if seed, ok := o.Broken[f.Rule()]; ok && (seed == f.Seed || f.Alike > 0) {
				broken[f.Rule()] = seed // this run has not shown otherwise
			}
		}
		seen := map[string]Sighting{}
		for check := range broken {
			seen[check] = o.Seen[check].updated(t, check)
		}
		if o.Broken, o.Seen = broken, seen; ran(t, t.Job.First) {
			o.From, o.To = t.Job.First, t.Job.First+int64(t.Job.Seeds)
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
	return t.Done >= t.Job.Seeds && t.Untried < t.Done && seed >= t.Job.First &&
		seed-t.Job.First < int64(t.Job.Seeds)
}
