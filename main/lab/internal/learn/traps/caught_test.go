package traps

import (
	"cmp"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/run/runner"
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
			tryPatches(t, lab, l, entries)
		})
	}
}

func tryPatches(t *testing.T, lab string, l *list, entries []*entry) {
	a := readAssignment(t, lab)
	unpatched, patched := buildAll(t, lab, readSolution(t, l.solution), entries)
	var leads []lead // for each job of the plan
	for i := range unpatched.plan() {
		leads = append(leads, unpatched.leadOf(t, i))
	}
	// plan saves seeds in the jobs that don't lead to a step.
	plan := func(m module, inFull place) []runner.Job {
		jobs := m.plan()
		for i, job := range jobs {
			if l.seeds > 0 && !leads[i].reaches(inFull) {
				jobs[i].Seeds = min(job.Seeds, l.seeds)
			}
		}
		return jobs
	}
	t.Run("unpatched", func(t *testing.T) {
		t.Parallel()
		got, red := unpatched.follow(t, plan(unpatched, place{}), failFast, anyJob)
		if len(red) > 0 || l.seeds == 0 { // with fewer seeds, a step may count as untested
			require.Zero(t, got, describe(red...))
		}
	})
	for i, e := range entries {
		t.Run(e.name(), func(t *testing.T) {
			t.Parallel()
			at := fmt.Sprintf("%s:%d", listFile(lab), e.line)
			want, _ := e.step()
			opt, decides := howToStop(leads, want)
			got, reds := patched[i].follow(t, plan(patched[i], want), opt, decides)
			if len(reds) == 0 || !got.reaches(want) {
				t.Fatalf("%s: the patch must lead to %v\nnext: %v; read: %v\n%s", at, want,
					got.next, got.about, describe(reds...))
			}
			t.Logf("%s: %v: %s", at, got.next, describe(reds...))
			red := reds[0]
			if check := e.fields["check"]; check != "" {
				red = breaking(t, check, reds, plan(patched[i], want),
					func(job int) bool { return leads[job].reaches(want) })
				require.NotNil(t, red, "%s: no test of %v fails the check %q", at, want, check)
			}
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

var failFast = runner.Options{FailFast: true}

// howToStop returns how to run as little as it takes to see whether a run leads to a step. The
// first failure decides, unless a whole part runs tests that this later step explains. Then all
// failures of that part count, since the most telling one is explained.
func howToStop(leads []lead, step place) (opt runner.Options, decides func(job int) bool) {
	explained := func(l lead) bool { return l.next != step && l.about == step }
	if !slices.ContainsFunc(leads, explained) {
		return failFast, anyJob
	}
	return runner.Options{MaxFailures: 1}, func(job int) bool { return leads[job].next == step }
}

// breaking returns a tally whose first failure is of a check, nil if there is none. If reds have
// no such failure, it runs all seeds of the plan's jobs that count.
func breaking(t *testing.T, check string, reds []*runner.Tally, plan []runner.Job,
	counts func(job int) bool) *runner.Tally {
	among := func(tallies []*runner.Tally) *runner.Tally {
		for _, f := range runner.RankFailures(tallies) {
			if f.FirstCheck() == check {
				return &runner.Tally{Job: f.Tally.Job, Sums: runner.Sums{FirstFailure: f.Failure}}
			}
		}
		return nil
	}
	found := among(reds)
	for i := 0; found == nil && i < len(plan); i++ {
		if counts(i) {
			tallies, err := runner.Run(t.Context(), plan[i:i+1], runner.Options{})
			require.NoError(t, err)
			found = among(tallies)
		}
	}
	return found
}

var testName = regexp.MustCompile(`\bTest[A-Z]\w*`)

// requireRed requires that a scenario fails, as the text of a trap promises.
func requireRed(t *testing.T, m module, name, at string) *runner.Tally {
	plan := m.plan()
	i := slices.IndexFunc(plan, func(j runner.Job) bool { return j.Scenario.Name == name })
	require.NotEqual(t, -1, i, "%s: the trap names %s, which does not run", at, name)
	tally := run(t, plan[i])
	require.True(t, tally.IsFailing(), "%s: the trap names %s, which passes", at, name)
	return tally
}

// requireInnocent requires that a failure is due to the patch: the solution passes that seed.
func requireInnocent(t *testing.T, unpatched module, red *runner.Tally) {
	job := red.Job
	if job.Binary = unpatched.binary.WithoutFeatures(
		job.Binary.DisabledFeatures); red.FirstFailure != nil {
		job.FirstSeed, job.Seeds = red.FirstFailure.Seed, 1
	}
	tally := run(t, job)
	require.True(t, tally.OK(), "without the patch: %s", describe(tally))
}

func run(t *testing.T, job runner.Job) *runner.Tally {
	tallies, err := runner.Run(t.Context(), []runner.Job{job}, failFast)
	require.NoError(t, err)
	return tallies[0]
}

// describe says why tallies are red.
func describe(reds ...*runner.Tally) string {
	var lines []string
	for _, red := range reds {
		why := red.VacuityText()
		if f := red.FirstFailure; f != nil {
			why = fmt.Sprintf("seed %d of %d: %s", f.Seed, red.Job.Seeds, f.FirstCheck())
		}
		lines = append(lines, red.Job.Scenario.Name+", "+why)
	}
	return cmp.Or(strings.Join(lines, "\n"), "no scenario fails")
}
