package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/here"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/mutants/mutate"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// generateFlags are the settings of lab mutants -generate.
type generateFlags struct {
	on, diff    bool
	code, half  string
	sample      int
	each, total time.Duration

	// from the flags that other mutants have too
	chosen      *regexp.Regexp
	seeds, jobs int
	verbose     bool
	shrink      *testbin.ShrinkOptions
}

func newGenerateFlags(f *flag.FlagSet) *generateFlags {
	g := &generateFlags{}
	with := "with -generate, "
	f.BoolVar(&g.on, "generate", false,
		"make mechanical mutants of the code that lab run would test, and list the survivors")
	f.StringVar(&g.code, "code", "", codeUsage)
	f.StringVar(&g.half, "half", "", with+"take only this `half` of the mutants: tune or test")
	f.IntVar(&g.sample, "sample", 0, with+"take only `N` mutants, always the same ones")
	f.BoolVar(&g.diff, "diff", false, with+"print the mutants as patches, and run nothing")
	f.DurationVar(&g.total, "cpu", 20*time.Minute, with+"stop after this CPU `time`")
	f.DurationVar(&g.each, "cpu-each", 0, with+"give up on a mutant after this CPU `time` "+
		"(default: twice that of the unmutated code, plus 12s)")
	return g
}

// check returns an error if the flags don't fit together. It also reads -seeds, whose default is
// not meant for generated mutants.
func (g *generateFlags) check(f *flag.FlagSet) (err error) {
	f.Visit(func(given *flag.Flag) {
		switch name := given.Name; name {
		case "seeds":
			g.seeds = given.Value.(flag.Getter).Get().(int)
		case "half", "sample", "diff", "cpu", "cpu-each":
			if !g.on {
				err = fmt.Errorf("mutants: -%s needs -generate", name)
			}
		case "foreign", "hints", "quick", "save":
			if g.on {
				err = fmt.Errorf("mutants: -%s does not go with -generate", name)
			}
		}
	})
	switch {
	case g.half != "" && g.half != mutate.Tune && g.half != mutate.Test:
		return fmt.Errorf("mutants: -half is %q, but must be tune or test", g.half)
	case g.total <= 0 || g.each < 0:
		return errors.New("mutants: -cpu and -cpu-each must be positive")
	}
	return err
}

// mutantMemory is what a generated mutant may allocate, in bytes. A loop that has lost its
// condition would take all that the machine has.
const mutantMemory = 2 << 30

var errOneSuite = errors.New("mutants: -generate needs one suite, such as raft")

// run generates the mutants of the code that arg names, and runs its suite against them.
func (g *generateFlags) run(ctx context.Context, arg string, out screen.Screen) error {
	what := workspace.Subject{Arg: arg, Code: g.code, Quiet: g.diff}
	switch err := what.Find(); {
	case err != nil:
		return err
	case what.HandedIn:
		return fmt.Errorf("mutants: -code %s is no repository of the course; for a module of "+
			"your own, run lab in it", g.code)
	case what.Arg == "" && what.Place.Kind != here.Module:
		return errOneSuite
	}
	s, err := openScope(ctx, &what, out)
	if s.ws != nil {
		defer s.ws.Close()
	}
	if err != nil {
		return err
	}
	o := s.suite
	r := &generatedReport{flags: g, suite: o.Name, root: o.Root,
		explainer: &triage.Explainer{Catalog: s.ws.Catalog, Lang: words.English}}
	if what.Repo != nil {
		r.code = what.Repo.String()
	}
	chosen, err := g.choose(s)
	if err != nil {
		return err
	}
	if g.diff {
		slices.SortFunc(chosen, mutate.Compare)
		for _, m := range chosen {
			fmt.Fprintln(out, m.Diff(r.root))
		}
		return nil
	}
	c := &mutants.Campaign{Jobs: g.jobs, TopUp: g.seeds > 0, Each: g.each, Total: g.total}
	if c.Program, err = s.build(ctx, chosen); err != nil {
		return err
	}
	if c.Others, err = s.otherTests(ctx); err != nil {
		return err
	}
	c.Plan, _ = jobsOf([]*workspace.Built{o}, 0, g.seeds)
	if len(c.Plan)+len(c.Others) == 0 {
		return fmt.Errorf("mutants: no test of %s can run", o.Name)
	}
	if g.verbose || g.shrink != nil {
		c.Traces = o.Binary.Traces
	}
	if err := checkUnmutated(ctx, c, out); err != nil {
		return err
	}
	if err := r.collect(ctx, c, out); err != nil && ctx.Err() == nil {
		return err
	}
	r.print(out, c)
	if ctx.Err() != nil {
		return errInterrupted
	}
	return nil
}

// choose returns the mutants that the flags ask for, in random order.
func (g *generateFlags) choose(s scope) ([]*mutate.Mutant, error) {
	all, err := mutate.Generate(s.code, s.suite.Dir)
	if err != nil {
		return nil, err
	}
	total := len(all)
	all = slices.DeleteFunc(all, func(m *mutate.Mutant) bool {
		return !g.chosen.MatchString(m.Name) || (g.half != "" && m.Half() != g.half)
	})
	if len(all) == 0 {
		return nil, fmt.Errorf("mutants: %s has %s, and none matches", s.suite.Name,
			number.Plural(total, "generated mutant"))
	}
	mutate.Shuffle(all)
	if g.sample > 0 {
		all = all[:min(g.sample, len(all))]
	}
	if !g.diff {
		fmt.Fprintf(s.ws.Out, "trying %d of %s\n", len(all),
			number.Plural(total, "generated mutant"))
	}
	return all, nil
}

// checkUnmutated returns an error unless the code passes without a mutant.
func checkUnmutated(ctx context.Context, c *mutants.Campaign, out screen.Screen) error {
	meter := progress.Start(out, func(int) string {
		return "running the unmutated code · " + number.Seconds(c.Spent())
	})
	var failed []*mutants.Test
	tallies, err := c.Check(ctx)
	if err == nil && !runner.AnyFailed(tallies) {
		failed, err = c.CheckOthers(ctx)
	}
	meter.Stop()
	if errors.Is(err, mutants.ErrTooSlow) {
		return fmt.Errorf("mutants: %w than -cpu %v; raise it, or lower -seeds", err, c.Total)
	} else if err != nil {
		return err
	}
	for _, t := range tallies {
		if t.Red() {
			fmt.Fprintf(out, "%s\n%s the unmutated code fails, so no mutant was tried\n",
				report.Alone(t), out.Paint(screen.Bad, "FAIL:"))
			return errFailed
		}
	}
	for _, t := range failed {
		fmt.Fprintf(out, "left out %s of %s: it fails without a mutant\n", t.Name, t.Binary.Package)
	}
	if len(c.Plan)+len(c.Others) == 0 {
		return errors.New("mutants: no test passes without a mutant")
	}
	rest := ""
	if failed != nil {
		rest = " the rest"
	}
	fmt.Fprintf(out, "the unmutated code passes%s in %s of CPU time\n", rest,
		number.Seconds(c.Spent()))
	return nil
}

// again returns the command that tries a mutant again, with a scenario if that is not "".
func (r *generatedReport) again(name, scenario string) string {
	command := shell.Join("lab", "mutants", strings.TrimSuffix(r.suite+"/"+scenario, "/"),
		"-generate", "-v", "-run", "^"+name+"$")
	if r.flags.seeds > 0 {
		command += fmt.Sprint(" -seeds ", r.flags.seeds)
	}
	if r.code != "" {
		command += " -code " + shell.Path(r.code)
	}
	return command
}
