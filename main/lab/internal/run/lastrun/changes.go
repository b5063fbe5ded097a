package lastrun

import (
	"context"
	"maps"
	"slices"

	"6.824/main/lab/internal/run/runner"
)

// A Rule identifies a check within a suite.
type Rule struct{ Suite, Check string }

// Changes describes how the violated rules of a run differ from those of earlier runs.
//
// A rule is listed as fixed or masked only once all scenarios that violated it have run again. A
// new violation is not listed if it occurs only in seeds that the previous run did not include.
type Changes struct {
	Fixed       []Rule           // rules that now hold in enough seeds
	Masked      []Rule           // rules whose violation may be hidden by a different failure
	Persisting  []Rule           // rules that are violated as before
	New         []Rule           // rules violated by a seed that did not violate them last time
	Unconfirmed []UnconfirmedFix // rules that now hold, but in too few seeds
	Relapses    []Relapse        // failures that only a [Recheck] found
}

// UnconfirmedFix describes a rule that now holds, but in too few seeds to be sure that it is
// fixed.
type UnconfirmedFix struct {
	Rule
	Seeds    int            // number of seeds that pass now
	Previous ViolationStats // how often the rule used to be violated
	Scenario string         // scenario to which these numbers refer
}

// Compare returns what has changed since the earlier runs, and records the current run. It uses
// recheck to confirm that rules which are no longer violated are really fixed. If recheck is nil,
// such rules stay in the history and are not listed. Without a cache directory, every run counts
// as the first.
func Compare(ctx context.Context, tallies []*runner.Tally, recheck *Recheck) Changes {
	if recheck != nil {
		recheck.extraSeeds = map[*runner.Tally]seedCounts{}
	}

	var changes Changes
	updateHistories(tallies, func(h history, tallies []*runner.Tally) {
		changes.addViolations(h, tallies)
		if recheck != nil {
			for _, rule := range noLongerViolated(h, tallies) {
				changes.addRechecked(ctx, h, tallies, rule, recheck)
			}
		}
		for _, tally := range tallies {
			h.record(tally)
		}
	})
	changes.keepWorstVerdicts(tallies)
	return changes
}

// addViolations adds each rule that is violated in tallies to c.Persisting or c.New. The tallies
// belong to one suite, whose history is h.
func (c *Changes) addViolations(h history, tallies []*runner.Tally) {
	candidates := c.New
	for _, failed := range runner.RankFailures(tallies) {
		if dependsOnMachine(failed.Failure) {
			continue
		}
		scenario := failed.Tally.Job.Scenario
		rule := Rule{Suite: scenario.Suite, Check: failed.FirstCheck()}
		past := h[scenario.Test]
		if past.hasViolated(rule.Check) {
			c.Persisting = appendUnique(c.Persisting, rule)
		} else if past.FirstSeed <= failed.Seed && failed.Seed < past.EndSeed {
			candidates = appendUnique(candidates, rule)
		}
	}

	// A violation is not new if another scenario had it before.
	c.New = nil
	for _, rule := range candidates {
		if !slices.Contains(c.Persisting, rule) {
			c.New = append(c.New, rule)
		}
	}
}

// noLongerViolated returns the rules in the history of one suite that its tallies do not violate.
func noLongerViolated(h history, tallies []*runner.Tally) []Rule {
	suite := tallies[0].Job.Scenario.Suite
	violated := violatedRules(tallies)
	var rules []Rule
	for _, test := range slices.Sorted(maps.Keys(h)) {
		for _, check := range slices.Sorted(maps.Keys(h[test].FailedSeeds)) {
			rule := Rule{Suite: suite, Check: check}
			if !violated[rule] {
				rules = appendUnique(rules, rule)
			}
		}
	}
	return rules
}

// violatedRules returns the set of rules that tallies violate.
func violatedRules(tallies []*runner.Tally) map[Rule]bool {
	violated := map[Rule]bool{}
	for _, tally := range tallies {
		for _, failure := range tally.Failures() {
			violated[Rule{Suite: tally.Job.Scenario.Suite, Check: failure.FirstCheck()}] = true
		}
	}
	return violated
}

// addRechecked rechecks a rule that is no longer violated, and adds it to the appropriate list.
// This is the only way in which a rule leaves the history.
func (c *Changes) addRechecked(
	ctx context.Context, h history, tallies []*runner.Tally, rule Rule, recheck *Recheck,
) {
	violatingTests := h.countViolatingTests(rule.Check)
	result, err := recheck.recheckRule(ctx, h, tallies, rule)
	if err != nil {
		return // The run was interrupted.
	}
	allRechecked := result.recheckedTests == violatingTests

	if result.relapse != nil {
		c.Relapses = appendUnique(c.Relapses, *result.relapse)
		return
	}
	if result.isMasked {
		// The rule stays in the history, but the user is told only once.
		if result.isNewlyMasked && allRechecked {
			c.Masked = append(c.Masked, rule)
		}
		return
	}

	if result.unconfirmed != nil {
		c.Unconfirmed = append(c.Unconfirmed, *result.unconfirmed)
	} else if allRechecked {
		c.Fixed = append(c.Fixed, rule)
	}
	if allRechecked {
		h.forget(rule.Check)
	}
}

// keepWorstVerdicts leaves each rule with only its least favorable verdict. There can be several,
// because a scenario has a separate history for each part of the lab that runs it.
func (c *Changes) keepWorstVerdicts(tallies []*runner.Tally) {
	seen := violatedRules(tallies)
	for _, relapse := range c.Relapses {
		seen[relapse.Rule] = true
	}
	markSeen := func(rule Rule) (wasSeen bool) {
		wasSeen = seen[rule]
		seen[rule] = true
		return wasSeen
	}

	// The lists are visited from the least to the most favorable.
	c.Unconfirmed = slices.DeleteFunc(c.Unconfirmed, func(fix UnconfirmedFix) bool {
		return markSeen(fix.Rule)
	})
	c.Masked = slices.DeleteFunc(c.Masked, markSeen)
	c.Fixed = slices.DeleteFunc(c.Fixed, markSeen)
}

// appendUnique appends item to list, unless list already contains it.
func appendUnique[T comparable](list []T, item T) []T {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}
