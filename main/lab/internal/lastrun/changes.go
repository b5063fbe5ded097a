package lastrun

import (
	"maps"
	"slices"

	"6.824/main/lab/internal/runner"
)

// A Rule is a check of a suite.
type Rule struct{ Suite, Check string }

// Changes compare a run with the earlier ones: see report.Changes. A rule is in no list if a seed
// in which it broke has not run again, or if it breaks only in seeds that run for the first time.
type Changes struct{ Fixed, Gone, Still, New []Rule }

// A history has what earlier runs of one suite have found in one body of code, by test.
type history map[string]outcome

type outcome struct {
	Broken map[string]int64 `json:"broken"` // by rule, a seed in which it broke
	From   int64            `json:"from"`   // the first seed of the last complete run
	To     int64            `json:"to"`     // the one after its last
}

// Compare returns what has changed since the earlier runs, and records this one. Without a cache,
// every run is the first.
func Compare(tallies []*runner.Tally) (c Changes) {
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
		h.compare(suites[file], &c)
		h.record(suites[file])
		_ = write(file, h)
	}
	return c
}

// compare adds the changes in the tallies of the history's suite.
func (h history) compare(tallies []*runner.Tally, c *Changes) {
	suite := tallies[0].Job.Scenario.Suite
	var before []Rule
	untried, masked := map[Rule]bool{}, map[Rule]bool{}
	for _, test := range slices.Sorted(maps.Keys(h)) {
		i := slices.IndexFunc(tallies,
			func(t *runner.Tally) bool { return t.Job.Scenario.Test == test })
		for _, check := range slices.Sorted(maps.Keys(h[test].Broken)) {
			rule := Rule{suite, check}
			before = appendNew(before, rule)
			untried[rule] = untried[rule] || i < 0 || !ran(tallies[i], h[test].Broken[check])
			masked[rule] = masked[rule] || i >= 0 && tallies[i].Failed > 0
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
	for _, rule := range before {
		switch {
		case broken[rule] || untried[rule]:
		case masked[rule]:
			c.Gone = append(c.Gone, rule)
		default:
			c.Fixed = append(c.Fixed, rule)
		}
	}
}

// record replaces what is known of the seeds that have run.
func (h history) record(tallies []*runner.Tally) {
	for _, t := range tallies {
		o, broken := h[t.Job.Scenario.Test], map[string]int64{}
		for check, seed := range o.Broken {
			if !ran(t, seed) {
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
		if o.Broken = broken; ran(t, t.Job.First) {
			o.From, o.To = t.Job.First, t.Job.First+int64(t.Job.Seeds)
		}
		h[t.Job.Scenario.Test] = o
	}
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
