package labtest

import (
	"fmt"
	"maps"
	"slices"
)

// vacuous explains each condition on the sums of counters that a scenario's results do not meet.
// A condition is stated for all default seeds, so a share of them must meet the same share of it,
// rounded up. Recorded seeds beyond the default ones don't count.
func vacuous(sc Scenario, results []*result) (unmet []string) {
	all := int64(max(sc.Seeds, 1))
	ran := int64(0)
	sums := map[string]int64{}
	overall := map[string]int64{}
	for _, r := range results {
		if r.Seed > all {
			continue
		}
		ran++
		for name, n := range r.Counters {
			sums[name] += n
		}
		for name, n := range r.Overall {
			overall[name] = max(overall[name], n)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(overall)) {
		if need := (overall[name]*ran + all - 1) / all; sums[name] < need {
			unmet = append(unmet, fmt.Sprintf("vacuous: over all %d seeds %q happened %d times, "+
				"but the scenario tests what it claims only if it happens at least %d times",
				ran, name, sums[name], need))
		}
	}
	return unmet
}

// undecided reports whether results have neither failed nor tested what their scenario claims.
func undecided(sc Scenario, results []*result) bool {
	failed := slices.ContainsFunc(results, func(r *result) bool { return !r.OK })
	tried := slices.ContainsFunc(results, func(r *result) bool { return r.Untried == "" })
	return !failed && (!tried || vacuous(sc, results) != nil)
}
