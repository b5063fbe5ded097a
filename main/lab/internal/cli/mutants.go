package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// mutantsOptions are the flags of lab mutants.
type mutantsOptions struct {
	flags                        *flag.FlagSet
	seeds, jobs                  int
	pattern                      string // -run
	budget                       time.Duration
	others, guided               bool // -foreign, -hints
	shrink, quick, save, verbose bool
	gen                          *generateFlags
}

// mutantsCmd runs suites against their mutants.
func mutantsCmd(f *flag.FlagSet) action {
	o := &mutantsOptions{flags: f, gen: newGenerateFlags(f)}
	f.IntVar(&o.seeds, "seeds", mutants.DefaultBudget,
		"run up to `N` seeds of the scenarios that should kill a mutant, and N/10 of the "+
			"others; with -generate, N of each (default: as many as lab run)")
	f.BoolVar(&o.others, "foreign", false,
		"test the mutants of all implementations that are not the labs' own, by default with as "+
			"many seeds as lab run")
	f.StringVar(&o.pattern, "run", "", "run only mutants whose file or name matches this `regexp`")
	f.IntVar(&o.jobs, "jobs", cores(), "run `N` mutants at a time, on one core each")
	f.BoolVar(&o.shrink, "shrink", false,
		"shrink the failure that killed each mutant")
	f.DurationVar(&o.budget, "budget", time.Minute,
		"spend at most this wall time on shrinking a failure")
	f.BoolVar(&o.guided, "hints", false,
		"check that the hints know each mutant's mistake, and count how often it comes first")
	f.BoolVar(&o.quick, "quick", false,
		"also check that a plain go test kills each mutant, or else the long tier with a seed "+
			"that is recorded for it")
	f.BoolVar(&o.save, "save", false,
		"like -quick, but record the seeds that go test lacks, in "+tier.SeedsFile)
	f.BoolVar(&o.verbose, "v", false, "print the failure that killed each mutant")
	return o.run
}

func (o *mutantsOptions) run(ctx context.Context, args []string, out screen.Screen) error {
	f, gen := o.flags, o.gen
	if err := positive(f, "seeds", "jobs", "sample"); err != nil {
		return err
	}
	if err := checkBudget("mutants", o.budget); err != nil {
		return err
	}
	chosen, err := regexp.Compile(o.pattern)
	if err != nil {
		return fmt.Errorf("mutants: -run: %w", err)
	}
	if err := gen.check(f); err != nil {
		return err
	}
	if gen.on {
		gen.chosen = chosen
		gen.jobs = o.jobs
		gen.verbose = o.verbose
		if o.shrink {
			gen.shrink = &testbin.ShrinkOptions{Budget: o.budget}
		}
		return gen.run(ctx, strings.Join(args, ""), out)
	}
	if len(args) > 0 && strings.HasPrefix(path.Base(args[0]), "Test") {
		return errors.New("mutants: needs a suite, not a scenario")
	}
	if o.others && len(args) > 0 {
		return errors.New("mutants: -foreign takes no suite")
	}
	if gen.code != "" && len(args) == 0 {
		return errors.New("mutants: -code needs a suite, such as mr")
	}
	if o.others {
		args = []string{workspace.Foreign}
	}
	asGoTest := o.others
	f.Visit(func(set *flag.Flag) { asGoTest = asGoTest && set.Name != "seeds" })
	ws, all, err := workspace.OpenCode(ctx, gen.code, args, gotool.BuildOptions{}, out)
	if err != nil {
		return err
	}
	defer ws.Close()
	if o.others {
		more, err := ws.OpenCourseMapReduce(ctx)
		if err != nil {
			return err
		}
		all = append(all, more...)
	}
	alive, matched := false, false
	var score hintScore
	for _, suite := range all {
		found, err := matchingMutants(suite, chosen)
		if err != nil {
			return err
		}
		if len(found) == 0 && len(args) > 0 && !o.others {
			if suite.Repo != nil {
				return fmt.Errorf("mutants: no patch in %s matches; -generate makes mutants",
					suite.Mutants())
			}
			return fmt.Errorf("mutants: no mutant of %s matches", suite.Name)
		}
		if len(found) == 0 {
			continue
		}
		matched = true
		if (o.quick || o.save) && suite.Conformance == "" {
			return fmt.Errorf("mutants: -quick and -save are only for the labs' references: lab "+
				"builds %s with stalls and a seeded runtime, unlike go test", suite.Name)
		}
		var opt *testbin.ShrinkOptions
		if o.shrink {
			opt = &testbin.ShrinkOptions{Budget: o.budget,
				Dir: suite.Binary.Traces}
		}
		if !o.shrink && !o.verbose && !o.guided { // nobody will look at a failure
			suite.Binary.Traces = os.DevNull
		}
		if asGoTest {
			o.seeds = seedsOfGoTest(suite)
		}
		report, err := testMutants(ctx, ws, suite, found, o.seeds, o.jobs, opt, o.quick || o.save)
		if err != nil && ctx.Err() == nil {
			return err
		}
		if o.save {
			if err := report.saveSeeds(suite.Dir); err != nil {
				return err
			}
		}
		if o.guided {
			if err := report.guide(ws.Catalog, suite.Scenarios[0].Suite); err != nil {
				return err
			}
		}
		report.print(out, o.verbose)
		score.add(report.hints)
		alive = alive || report.failed()
		if ctx.Err() != nil {
			break
		}
	}
	if len(all) > 1 {
		score.print(out, "In all, of", false)
	}
	switch {
	case alive:
		return errFailed
	case ctx.Err() != nil:
		return errInterrupted
	case !matched && o.pattern != "":
		return fmt.Errorf("mutants: no mutant matches -run %s", shell.Quote(o.pattern))
	}
	return nil
}

// seedsOfGoTest returns the most seeds that go test runs of any scenario of a suite.
func seedsOfGoTest(o *workspace.Built) int {
	seeds := 1
	for _, sc := range o.Scenarios {
		if !mutants.AboutStalls(sc) { // which go test skips
			seeds = max(seeds, sc.Seeds)
		}
	}
	return seeds
}

// matchingMutants returns the suite's mutants whose file or name matches.
func matchingMutants(o *workspace.Built, chosen *regexp.Regexp) ([]*mutants.Mutant, error) {
	all, err := mutants.Load(o.Mutants())
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(m *mutants.Mutant) bool {
		return !chosen.MatchString(m.File) && !chosen.MatchString(m.Name)
	}), nil
}

// testMutants runs the suite against mutants and shows the progress.
func testMutants(ctx context.Context, ws *workspace.Workspace, o *workspace.Built,
	all []*mutants.Mutant, seeds, jobs int, shrink *testbin.ShrinkOptions, quick bool) (
	*mutantReport, error) {
	start := time.Now()
	var done, killed atomic.Int64
	meter := progress.Start(ws.Out, func(int) string {
		return fmt.Sprintf("%s: %d/%d mutants tried, %d killed · %s", o.Name, done.Load(),
			len(all), killed.Load(), number.Clock(time.Since(start)))
	})
	tester := o.Tester(ws)
	tester.Budget = seeds
	tester.Others = (seeds + 9) / 10
	tester.Jobs = jobs
	tester.Shrink = shrink
	if quick {
		tester.Quick = o.Scenarios
	}
	tester.Done = func(v *mutants.Verdict) {
		done.Add(1)
		if v.Killed() {
			killed.Add(1)
		}
		status := statusOf(v)
		meter.Say("%s %s: %s, %s", ws.Out.Paint(status.Style, status.word), v.Mutant.Name,
			status.Text, number.Seconds(v.Took))
	}
	verdicts, err := tester.Test(ctx, all)
	meter.Stop()
	return &mutantReport{suite: o.Name, mutants: all, verdicts: verdicts,
		took: time.Since(start)}, err
}
