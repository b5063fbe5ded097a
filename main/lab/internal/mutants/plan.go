package mutants

import (
	"path"
	"slices"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/run/testbin"
)

// plan returns the batches to run against mutant. The scenarios that are expected to kill (detect)
// it come first, with all their seeds, and then the rest of the suite.
func (t *Tester) plan(mutant *Mutant) ([]batch, error) {
	var expected, others []testbin.Scenario
	for _, name := range mutant.KilledBy {
		i := indexOfScenario(t.Scenarios, name)
		if i < 0 {
			similar := words.Near(name, scenarioNames(t.Scenarios))
			return nil, &suggest.UnknownError{What: "scenario", Name: name, Near: similar}
		}
		expected = append(expected, t.Scenarios[i])
	}
	for _, scenario := range t.Scenarios {
		if scenario.Skip == "" && !slices.Contains(mutant.KilledBy, scenario.Name) {
			others = append(others, scenario)
		}
	}

	expectedSeeds := t.KillerSeeds
	// A scenario that pauses goroutines for long periods finds a bug in only a few of its seeds,
	// so it needs at least its default number of seeds.
	hasLongStalls := func(s testbin.Scenario) bool { return s.LongStalls }
	if i := slices.IndexFunc(expected, hasLongStalls); i >= 0 {
		expectedSeeds = max(expectedSeeds, expected[i].Seeds)
	}

	// Within a process, scenarios run in no fixed order. Each expected scenario gets a process of
	// its own, so that the mutant is always killed by the same one.
	singleScenarioGroups := slices.Collect(slices.Chunk(expected, 1))
	return slices.Concat(
		growingBatches(singleScenarioGroups, expectedSeeds),
		growingBatches(groupByParentTest(others), t.OtherSeeds),
	), nil
}

// groupByParentTest groups scenarios by their parent test, since one process can run such a group.
func groupByParentTest(scenarios []testbin.Scenario) [][]testbin.Scenario {
	var groups [][]testbin.Scenario
	for _, scenario := range scenarios {
		i := slices.IndexFunc(groups, func(group []testbin.Scenario) bool {
			return path.Dir(group[0].Test) == path.Dir(scenario.Test)
		})
		if i >= 0 {
			groups[i] = append(groups[i], scenario)
		} else {
			groups = append(groups, []testbin.Scenario{scenario})
		}
	}
	return groups
}

// growingBatches returns batches that run each group with totalSeeds seeds. All groups first run
// seed 1, which kills most mutants, then the seeds up to 10, then those up to 100, and so on.
func growingBatches(groups [][]testbin.Scenario, totalSeeds int) []batch {
	const growth = 10

	var batches []batch
	for done := 0; done < totalSeeds; {
		lastSeed := min(max(1, growth*done), totalSeeds)
		for _, group := range groups {
			batches = append(batches, batch{
				scenarios: group,
				firstSeed: int64(done + 1),
				seeds:     lastSeed - done,
			})
		}
		done = lastSeed
	}
	return batches
}

// indexOfScenario returns the index of the scenario with the given name, or -1.
func indexOfScenario(scenarios []testbin.Scenario, name string) int {
	return slices.IndexFunc(scenarios, func(s testbin.Scenario) bool { return s.Name == name })
}

func scenarioNames(scenarios []testbin.Scenario) []string {
	names := make([]string, len(scenarios))
	for i, scenario := range scenarios {
		names[i] = scenario.Name
	}
	return names
}
