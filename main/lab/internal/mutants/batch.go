package mutants

import (
	"context"
	"path"
	"slices"
	"strings"

	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// batch is a range of seeds of several scenarios, for one process to run.
type batch struct {
	scenarios []testbin.Scenario
	first     int64
	seeds     int // per scenario
}

// failure is a seed that failed, and its scenario.
type failure struct {
	*runner.Failure
	scenario testbin.Scenario
}

// run runs a batch up to its first failure and adds the number of seeds to runs. It returns the
// failure, if any, and the batches of the seeds that have not run.
func (b batch) run(ctx context.Context, bin testbin.Binary, runs *int) (*failure, []batch, error) {
	if len(b.scenarios) == 1 {
		return b.runSingle(ctx, bin, runs)
	}
	done := make([]int, len(b.scenarios))
	tests := make([]string, len(b.scenarios))
	for i, sc := range b.scenarios {
		tests[i] = sc.Test
	}
	var found *failure
	running, stop := context.WithCancel(ctx)
	defer stop()
	out, err := bin.Run(running, testbin.Batch{Tests: tests, First: b.first, Seeds: b.seeds},
		func(r testbin.Result) {
			i := slices.IndexFunc(b.scenarios,
				func(sc testbin.Scenario) bool { return sc.Name == r.Scenario })
			if found != nil || i < 0 {
				return
			}
			*runs++
			done[i]++
			if !r.OK {
				sc := b.scenarios[i]
				found = &failure{runner.FailureOf(r), sc}
				found.Command = bin.Command(sc.Test, r.Seed)
				stop()
			}
		})
	if err != nil && found == nil {
		return nil, nil, err
	}
	// After a crash, or if a test failed but none of its seeds did, each scenario runs by itself
	// to find the one that is responsible.
	var rest []batch
	for i, sc := range b.scenarios {
		if found == nil && out.Exit != nil && out.Reported == b.seeds*len(b.scenarios) {
			done[i] = 0
		}
		if n := b.seeds - done[i]; n > 0 {
			rest = append(rest, batch{[]testbin.Scenario{sc}, b.first + int64(done[i]), n})
		}
	}
	return found, rest, ctx.Err()
}

// runSingle runs the batch of a single scenario.
func (b batch) runSingle(ctx context.Context, bin testbin.Binary,
	runs *int) (*failure, []batch, error) {
	job := runner.Job{Binary: bin, Scenario: b.scenarios[0], First: b.first, Seeds: b.seeds}
	tallies, err := runner.Run(ctx, []runner.Job{job},
		runner.Options{Workers: 1, MaxFailures: 1, OneProcess: true})
	t := tallies[0]
	if t.First == nil || err != nil {
		*runs += t.Done
		return nil, nil, err
	}
	done := int(t.First.Seed + 1 - b.first)
	*runs += done
	var rest []batch
	if done < b.seeds {
		rest = []batch{{b.scenarios, t.First.Seed + 1, b.seeds - done}}
	}
	return &failure{t.First, b.scenarios[0]}, rest, nil
}

// plan returns the batches for a mutant: first the scenarios that should kill the mutant, with all
// their seeds, and then the others.
func (t *Tester) plan(m *Mutant) ([]batch, error) {
	var expected, others []testbin.Scenario
	for _, name := range m.KilledBy {
		i := slices.IndexFunc(t.Scenarios,
			func(sc testbin.Scenario) bool { return sc.Name == name })
		if i < 0 {
			return nil, &suggest.UnknownError{What: "scenario", Name: name,
				Near: suggest.Near(name, names(t.Scenarios))}
		}
		expected = append(expected, t.Scenarios[i])
	}
	for _, sc := range t.Scenarios {
		if sc.Skip == "" && !slices.Contains(m.KilledBy, sc.Name) {
			others = append(others, sc)
		}
	}
	budget := t.Budget
	if i := slices.IndexFunc(expected, AboutStalls); i >= 0 {
		budget = max(budget, expected[i].Seeds)
	}
	// The scenarios of one process run in any order. So that a mutant always has the same killer,
	// each of those that it names has a process of its own.
	return append(batches(slices.Collect(slices.Chunk(expected, 1)), budget),
		batches(byParent(others), t.Others)...), nil
}

// AboutStalls reports whether a scenario is one of those with long stalls. They find a bug only in
// some of their seeds, so a mutant that names one gets at least the seeds of a default run.
func AboutStalls(sc testbin.Scenario) bool { return strings.HasPrefix(sc.Name, "TestStalls") }

// byParent groups scenarios by their parent test. One process can run a group.
func byParent(scenarios []testbin.Scenario) (groups [][]testbin.Scenario) {
	for _, sc := range scenarios {
		i := slices.IndexFunc(groups, func(group []testbin.Scenario) bool {
			return path.Dir(group[0].Test) == path.Dir(sc.Test)
		})
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], sc)
	}
	return groups
}

// batches runs the first seed of every group first, which kills most mutants, and then up to ten
// times as many seeds each time.
func batches(groups [][]testbin.Scenario, budget int) []batch {
	var plan []batch
	for done := 0; done < budget; {
		n := min(max(1, 9*done), budget-done)
		for _, group := range groups {
			plan = append(plan, batch{group, int64(done + 1), n})
		}
		done += n
	}
	return plan
}

func names(scenarios []testbin.Scenario) []string {
	all := make([]string, len(scenarios))
	for i, sc := range scenarios {
		all[i] = sc.Name
	}
	return all
}
