package labtest

import (
	"fmt"
	"maps"
	"slices"
)

// A quota keeps a scenario from passing vacuously. It is a minimum for the sum of a counter over
// all default seeds, such as 20 elections in 10 seeds.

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
		for counter, quota := range res.Overall {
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

// needsMoreSeeds reports whether results allow no verdict yet: no run has failed, but all runs
// were inconclusive or a quota is unmet.
func needsMoreSeeds(sc Scenario, results []*result) bool {
	if anyFailed(results) {
		return false
	}
	anyConclusive := slices.ContainsFunc(results, func(r *result) bool { return r.Untried == "" })
	return !anyConclusive || len(unmetQuotas(sc, results)) > 0
}
