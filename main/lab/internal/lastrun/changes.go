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

// Compare returns what has changed since the runs that [Note] has recorded.
func Compare(tallies []*runner.Tally) (c Changes) {
	var before []Rule
	untried, masked, records := map[Rule]bool{}, map[Rule]bool{}, map[*runner.Tally]record{}
	for _, t := range tallies {
		records[t] = load(t.Job)
		for _, check := range slices.Sorted(maps.Keys(records[t].Broken)) {
			rule := Rule{t.Job.Scenario.Suite, check}
			before = appendNew(before, rule)
			untried[rule] = untried[rule] || !ran(t, records[t].Broken[check])
			masked[rule] = masked[rule] || t.Failed > 0
		}
	}
	for _, f := range runner.MostTelling(tallies) {
		rule, r := Rule{f.Tally.Job.Scenario.Suite, f.Rule()}, records[f.Tally]
		if slices.Contains(before, rule) {
			c.Still = appendNew(c.Still, rule)
		} else if r.From <= f.Seed && f.Seed < r.To {
			c.New = appendNew(c.New, rule)
		}
	}
	for _, rule := range before {
		switch {
		case slices.Contains(c.Still, rule) || untried[rule]:
		case masked[rule]:
			c.Gone = append(c.Gone, rule)
		default:
			c.Fixed = append(c.Fixed, rule)
		}
	}
	return c
}

func appendNew(rules []Rule, rule Rule) []Rule {
	if slices.Contains(rules, rule) {
		return rules
	}
	return append(rules, rule)
}

// ran reports whether a seed has certainly run, and tested something.
func ran(t *runner.Tally, seed int64) bool {
	return t.Done >= t.Job.Seeds && t.Untried < t.Done && seed >= t.Job.First &&
		seed-t.Job.First < int64(t.Job.Seeds)
}
