package labtest

import (
	"fmt"
	"maps"
	"slices"
)

// A quota keeps a scenario from passing vacuously. It is a minimum for the sum of a counter over
// all default seeds, such as 20 elections in 10 seeds. The default seeds are those that run when
// no flag selects others: 1 to [Scenario.Seeds].

// unmetQuotas returns a message for each quota that the results fail to meet. If only some of the
// default seeds ran, each quota is scaled down in proportion, and rounded up. Seeds beyond the
// default ones are ignored.
func unmetQuotas(sc Scenario, results []*result) []string {
	defaultSeeds := int64(max(sc.Seeds, 1))
	var defaultRuns []*result
	quotas := map[string]int64{}
	for _, res := range results {
		if res.Seed > defaultSeeds {
			continue
		}
		defaultRuns = append(defaultRuns, res)
		declaredQuotas := res.Overall
		for counter, quota := range declaredQuotas {
			quotas[counter] = max(quotas[counter], quota)
		}
	}

	sums := sumCounters(defaultRuns)
	runCount := int64(len(defaultRuns))
	var unmet []string
	for _, counter := range slices.Sorted(maps.Keys(quotas)) {
		required := (quotas[counter]*runCount + defaultSeeds - 1) / defaultSeeds
		if sums[counter] < required {
			unmet = append(unmet, fmt.Sprintf("vacuous: over all %d seeds %q happened %d times, "+
				"but the scenario tests what it claims only if it happens at least %d times",
				runCount, counter, sums[counter], required))
		}
	}
	return unmet
}

// needsMoreSeeds reports whether more seeds must run before the scenario can pass. That is the
// case if a quota is unmet, or if every run was inconclusive because too little happened in it.
// After a failed run, no more seeds are needed.
func needsMoreSeeds(sc Scenario, results []*result) bool {
	if anyFailed(results) {
		return false
	}
	// Untried holds the reason why a run was inconclusive.
	anyConclusive := slices.ContainsFunc(results, func(r *result) bool { return r.Untried == "" })
	return !anyConclusive || len(unmetQuotas(sc, results)) > 0
}
