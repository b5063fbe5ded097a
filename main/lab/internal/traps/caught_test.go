package traps

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/runner"
)

var allSeeds = flag.Bool("allseeds", false, "run all seeds in the steps that must stay green")

// With each patch, lab run is red, and leads to the step whose rule the patch breaks.
func TestCaught(t *testing.T) {
	tier.Long(t, "it builds the small solutions, and runs the steps with each patch")
	for _, lab := range labs() {
		t.Run(lab, func(t *testing.T) {
			l := readList(t, lab)
			if *allSeeds {
				l.seeds = 0
			}
			entries := slices.DeleteFunc(slices.Clone(l.entries),
				func(e *entry) bool { return !e.hasPatch() })
			if len(entries) > 0 {
				tryPatches(t, lab, l, entries)
			}
			l.skipIfUnfinished(t)
		})
	}
}

func tryPatches(t *testing.T, lab string, l *list, entries []*entry) {
	a := readAssignment(t, lab)
	unpatched, patched := buildAll(t, lab, readSolution(t, l.solution), entries)
	stepOf := map[int]place{}
	for i := range unpatched.plan() {
		stepOf[i] = unpatched.stepOf(t, i)
	}
	// plan saves seeds in all steps but one.
	plan := func(m module, inFull place) []runner.Job {
		jobs := m.plan()
		for i, job := range jobs {
			if l.seeds > 0 && stepOf[i] != inFull {
				jobs[i].Seeds = min(job.Seeds, l.seeds)
			}
		}
		return jobs
	}
	t.Run("unpatched", func(t *testing.T) {
		t.Parallel()
		next, red := unpatched.follow(t, plan(unpatched, place{}))
		if red != nil || l.seeds == 0 { // with fewer seeds, a step may count as untested
			require.Zero(t, next, describe(red))
		}
	})
	for i, e := range entries {
		t.Run(e.name(), func(t *testing.T) {
			t.Parallel()
			at := fmt.Sprintf("%s:%d", listFile(lab), e.line)
			want, _ := e.step()
			next, red := patched[i].follow(t, plan(patched[i], want))
			if red == nil || next != want {
				t.Fatalf("%s: the patch must be red first in %v\nnext: %v\n%s", at, want, next,
					describe(red))
			}
			t.Logf("%v: %s", next, describe(red))
			requireInnocent(t, unpatched, red)
			for _, c := range e.claims {
				for _, name := range testName.FindAllString(a.traps[c], -1) {
					if name != red.Job.Scenario.Name {
						requireInnocent(t, unpatched, requireRed(t, patched[i], name, at))
					}
				}
			}
		})
	}
}

var testName = regexp.MustCompile(`\bTest[A-Z]\w*`)

// requireRed requires that a scenario fails, as the text of a trap promises.
func requireRed(t *testing.T, m module, name, at string) *runner.Tally {
	plan := m.plan()
	i := slices.IndexFunc(plan, func(j runner.Job) bool { return j.Scenario.Name == name })
	require.NotEqual(t, -1, i, "%s: the trap names %s, which does not run", at, name)
	tally := run(t, plan[i])
	require.True(t, isRed(tally), "%s: the trap names %s, which passes", at, name)
	return tally
}

// requireInnocent requires that a failure is due to the patch: the solution passes that seed.
func requireInnocent(t *testing.T, unpatched module, red *runner.Tally) {
	job := red.Job
	if job.Binary = unpatched.binary.Leaving(job.Binary.Without); red.First != nil {
		job.First, job.Seeds = red.First.Seed, 1
	}
	tally := run(t, job)
	require.True(t, tally.OK(), "without the patch: %s", describe(tally))
}

func run(t *testing.T, job runner.Job) *runner.Tally {
	tallies, err := runner.Run(t.Context(), []runner.Job{job}, runner.Options{FailFast: true})
	require.NoError(t, err)
	return tallies[0]
}

// describe says why a tally is red.
func describe(red *runner.Tally) string {
	switch {
	case red == nil:
		return "no scenario fails"
	case red.First == nil:
		return red.Job.Scenario.Name + ": " + red.Vacuous()
	}
	return fmt.Sprintf("%s, seed %d of %d: %s", red.Job.Scenario.Name, red.First.Seed,
		max(red.Job.Scenario.Seeds, 1), red.First.Rule())
}
