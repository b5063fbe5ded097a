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
	"6.824/main/lab/internal/gotool"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/testbin"
	"6.824/main/lab/internal/workspace"
)

// mutantsCmd runs suites against their mutants.
func mutantsCmd(ctx context.Context, args []string, out screen.Screen) error {
	f := flag.NewFlagSet("mutants", flag.ContinueOnError)
	seeds := f.Int("seeds", mutants.DefaultBudget,
		"run up to `N` seeds of the scenarios that should kill a mutant, and N/10 of the "+
			"others; with -generate, N of each (default: as many as lab run)")
	others := f.Bool("foreign", false,
		"test the mutants of all implementations that are not the labs' own, by default with as "+
			"many seeds as lab run")
	pattern := f.String("run", "", "run only mutants whose file or name matches this `regexp`")
	jobs := f.Int("jobs", cores(), "run `N` mutants at a time, on one core each")
	shrink := f.Bool("shrink", false,
		"shrink the failure that killed each mutant")
	budget := f.Duration("budget", time.Minute,
		"spend at most this wall time on shrinking a failure")
	guided := f.Bool("hints", false,
		"check that the hints know each mutant's mistake, and count how often it comes first")
	quick := f.Bool("quick", false,
		"also check that a plain go test, which runs only the quick tier, kills each mutant")
	save := f.Bool("save", false,
		"like -quick, but record the seeds that go test lacks, in "+tier.SeedsFile)
	verbose := f.Bool("v", false, "print the failure that killed each mutant")
	gen := newGenerateFlags(f)
	args, err := parse(f, "mutants [suite] [flags]", args, 1, out)
	if err != nil {
		return err
	}
	if err := positive(f, "seeds", "jobs", "sample"); err != nil {
		return err
	}
	if err := checkBudget("mutants", *budget); err != nil {
		return err
	}
	chosen, err := regexp.Compile(*pattern)
	if err != nil {
		return fmt.Errorf("mutants: -run: %w", err)
	}
	if err := gen.check(f); err != nil {
		return err
	}
	if gen.on {
		gen.chosen, gen.jobs, gen.verbose = chosen, *jobs, *verbose
		if *shrink {
			gen.shrink = &testbin.ShrinkOptions{Budget: *budget}
		}
		return gen.run(ctx, strings.Join(args, ""), out)
	}
	if len(args) > 0 && strings.HasPrefix(path.Base(args[0]), "Test") {
		return errors.New("mutants: needs a suite, not a scenario")
	}
	if *others && len(args) > 0 {
		return errors.New("mutants: -foreign takes no suite")
	}
	if gen.code != "" && len(args) == 0 {
		return errors.New("mutants: -code needs a suite, such as mr")
	}
	if *others {
		args = []string{workspace.Foreign}
	}
	asGoTest := *others
	f.Visit(func(set *flag.Flag) { asGoTest = asGoTest && set.Name != "seeds" })
	ws, all, err := workspace.OpenCode(ctx, gen.code, args, gotool.BuildOptions{}, out)
	if err != nil {
		return err
	}
	defer ws.Close()
	if *others {
		more, err := ws.OpenCourseMapReduce(ctx)
		if err != nil {
			return err
		}
		all = append(all, more...)
	}
	alive, matched := false, false
	var score hintScore
	for _, o := range all {
		found, err := matchingMutants(o, chosen)
		if err != nil {
			return err
		}
		if len(found) == 0 && len(args) > 0 && !*others {
			if o.Repo != nil {
				return fmt.Errorf("mutants: no patch in %s matches; -generate makes mutants",
					o.Mutants())
			}
			return fmt.Errorf("mutants: no mutant of %s matches", o.Name)
		}
		if len(found) == 0 {
			continue
		}
		matched = true
		if (*quick || *save) && o.Conformance == "" {
			return fmt.Errorf("mutants: -quick and -save are only for the labs' references: lab "+
				"builds %s with stalls and a seeded runtime, unlike go test", o.Name)
		}
		var opt *testbin.ShrinkOptions
		if *shrink {
			opt = &testbin.ShrinkOptions{Budget: *budget,
				Dir: o.Binary.Traces}
		}
		if !*shrink && !*verbose && !*guided { // nobody will look at a failure, so record no traces
			o.Binary.Traces = os.DevNull
		}
		if asGoTest {
			*seeds = 1
			for _, sc := range o.Scenarios {
				if !mutants.AboutStalls(sc) { // which go test skips
					*seeds = max(*seeds, sc.Seeds)
				}
			}
		}
		report, err := testMutants(ctx, ws, o, found, *seeds, *jobs, opt, *quick || *save)
		if err != nil && ctx.Err() == nil {
			return err
		}
		if *save {
			if err := report.saveSeeds(o.Dir); err != nil {
				return err
			}
		}
		if *guided {
			if err := report.guide(ws.Catalog, o.Scenarios[0].Suite); err != nil {
				return err
			}
		}
		report.print(out, *verbose)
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
	case !matched && *pattern != "":
		return fmt.Errorf("mutants: no mutant matches -run %s", shell.Quote(*pattern))
	}
	return nil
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
	tester.Budget, tester.Others, tester.Jobs, tester.Shrink = seeds, (seeds+9)/10, jobs, shrink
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
