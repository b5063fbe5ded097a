package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"time"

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
	"6.824/main/lab/internal/workspace"
)

// This file implements "lab mutants -generate", which does mutation testing. It makes small
// mechanical changes to the code, such as negating a condition, and lists the changes that no test
// detects.

var errNeedsOneSuite = errors.New("mutants: -generate needs one suite, such as raft")

// generateFlags holds -generate, and the flags that are valid only with it.
type generateFlags struct {
	enabled      bool
	half         string // "tune" or "test", each a fixed half of the mutants; "" for all
	sampleSize   int    // maximum number of mutants; 0 means no limit
	diffOnly     bool   // print the mutants as patches instead of testing them
	cpuTotal     time.Duration
	cpuPerMutant time.Duration
}

func (g *generateFlags) define(flags *flag.FlagSet) {
	flags.BoolVar(&g.enabled, "generate", false,
		"make mechanical mutants of the code that lab run would test, and list the survivors")
	flags.StringVar(&g.half, "half", "",
		"with -generate, take only this `half` of the mutants: tune or test")
	flags.IntVar(&g.sampleSize, "sample", 0,
		"with -generate, take only `N` mutants, always the same ones")
	flags.BoolVar(&g.diffOnly, "diff", false,
		"with -generate, print the mutants as patches, and run nothing")
	flags.DurationVar(&g.cpuTotal, "cpu", 20*time.Minute,
		"with -generate, stop after this CPU `time`")
	flags.DurationVar(&g.cpuPerMutant, "cpu-each", 0,
		"with -generate, give up on a mutant after this CPU `time` "+
			"(default: twice that of the unmutated code, plus 12s)")
}

// validate returns an error if a flag has a bad value, or conflicts with another flag.
func (g *generateFlags) validate(flags *flag.FlagSet) error {
	if g.half != "" && g.half != mutate.TuningSet && g.half != mutate.TestSet {
		return fmt.Errorf("mutants: -half is %q, but must be tune or test", g.half)
	}
	if g.cpuTotal <= 0 || g.cpuPerMutant < 0 {
		return errors.New("mutants: -cpu and -cpu-each must be positive")
	}

	conflicting := findFlag(flags, "foreign", "hints", "quick", "save")
	if g.enabled && conflicting != "" {
		return fmt.Errorf("mutants: -%s does not go with -generate", conflicting)
	}
	dependent := findFlag(flags, "half", "sample", "diff", "cpu", "cpu-each")
	if !g.enabled && dependent != "" {
		return fmt.Errorf("mutants: -%s needs -generate", dependent)
	}
	return nil
}

// testGeneratedMutants generates mutants of the code named by operand, runs the code's tests
// against them, and prints a report.
func (c *mutantsCommand) testGeneratedMutants(ctx context.Context, operand string,
	out screen.Screen) error {
	subject, err := c.findCodeToMutate(operand)
	if err != nil {
		return err
	}
	target, err := openMutationTarget(ctx, subject, out)
	if err != nil {
		return err
	}
	defer target.ws.Close()

	selected, err := c.generateMutants(target)
	if err != nil {
		return err
	}
	if c.generate.diffOnly {
		slices.SortFunc(selected, mutate.Compare)
		for _, mutant := range selected {
			fmt.Fprintln(out, mutant.Diff(target.suite.Root))
		}
		return nil
	}

	campaign, err := c.newCampaign(ctx, target, selected)
	if err != nil {
		return err
	}
	if err := checkUnmutatedCode(ctx, campaign, out); err != nil {
		return err
	}

	results := &campaignReport{
		options:   c,
		campaign:  campaign,
		suite:     target.suite,
		repo:      subject.Repo,
		explainer: &triage.Explainer{Catalog: target.ws.Catalog, Lang: words.English},
	}
	if err := results.runCampaign(ctx, out); err != nil && ctx.Err() == nil {
		return err
	}
	results.print(out)
	if ctx.Err() != nil {
		return errInterrupted
	}
	return nil
}

// findCodeToMutate locates the code under test from the operand, -code and the working directory.
func (c *mutantsCommand) findCodeToMutate(operand string) (*workspace.Subject, error) {
	subject := &workspace.Subject{Arg: operand, CodePath: c.codeDir, Quiet: c.generate.diffOnly}
	if err := subject.Find(); err != nil {
		return nil, err
	}
	if subject.IsSubmission {
		return nil, fmt.Errorf("mutants: -code %s is no repository of the course; "+
			"for a module of your own, run lab in it", c.codeDir)
	}
	if subject.Arg == "" && subject.Project.Kind != here.UserModule {
		return nil, errNeedsOneSuite
	}
	return subject, nil
}

// generateMutants returns the mutants selected by -run, -half and -sample, in a fixed
// pseudo-random order.
func (c *mutantsCommand) generateMutants(target *mutationTarget) ([]*mutate.Mutant, error) {
	all, err := mutate.Generate(target.packages, target.suite.Dir)
	if err != nil {
		return nil, err
	}
	total := number.Plural(len(all), "generated mutant")

	var selected []*mutate.Mutant
	for _, mutant := range all {
		inHalf := c.generate.half == "" || mutant.Subset() == c.generate.half
		if inHalf && c.filter.MatchString(mutant.Name) {
			selected = append(selected, mutant)
		}
	}
	if len(selected) == 0 {
		return nil, fmt.Errorf("mutants: %s has %s, and none matches", target.suite.Name, total)
	}

	mutate.Shuffle(selected)
	if c.generate.sampleSize > 0 {
		selected = selected[:min(c.generate.sampleSize, len(selected))]
	}
	if !c.generate.diffOnly {
		fmt.Fprintf(target.ws.Out, "trying %d of %s\n", len(selected), total)
	}
	return selected, nil
}

// explicitSeeds returns the value of -seeds, or 0 if the flag is not on the command line. The
// flag's default does not apply to generated mutants, which get each scenario's own default.
func (c *mutantsCommand) explicitSeeds() int {
	if !isFlagSet(c.flags, "seeds") {
		return 0
	}
	return c.seeds
}

// newCampaign compiles the selected mutants, and plans the tests to run against them.
func (c *mutantsCommand) newCampaign(ctx context.Context, target *mutationTarget,
	selected []*mutate.Mutant) (*mutants.Campaign, error) {
	program, err := target.build(ctx, selected)
	if err != nil {
		return nil, err
	}
	unitTests, err := target.listUnitTests(ctx)
	if err != nil {
		return nil, err
	}
	seeds := c.explicitSeeds()
	plan, _ := planJobs([]*workspace.BuiltSuite{target.suite}, seedRange{count: seeds})
	if len(plan) == 0 && len(unitTests) == 0 {
		return nil, fmt.Errorf("mutants: no test of %s can run", target.suite.Name)
	}

	campaign := &mutants.Campaign{
		Program:      program,
		Plan:         plan,
		UnitTests:    unitTests,
		Workers:      c.jobs,
		TopUp:        seeds > 0, // add seeds if a scenario tested too little
		MutantBudget: c.generate.cpuPerMutant,
		TotalBudget:  c.generate.cpuTotal,
	}
	if c.verbose || c.shrink {
		campaign.TraceDir = target.suite.Binary.TraceDir
	}
	return campaign, nil
}

// checkUnmutatedCode returns an error unless the original code passes all scenarios. A unit test
// that fails on the original code is dropped from the campaign, which is an error only if no tests
// remain.
func checkUnmutatedCode(ctx context.Context, campaign *mutants.Campaign, out screen.Screen) error {
	tallies, droppedTests, err := runUnmutatedCode(ctx, campaign, out)
	if errors.Is(err, mutants.ErrTooSlow) {
		return fmt.Errorf("mutants: %w than -cpu %v; raise it, or lower -seeds",
			err, campaign.TotalBudget)
	}
	if err != nil {
		return err
	}

	for _, tally := range tallies {
		if tally.IsFailing() {
			fmt.Fprintf(out, "%s\n%s the unmutated code fails, so no mutant was tried\n",
				report.WithoutCommands(tally, report.ScreenRows), out.Paint(screen.Bad, "FAIL:"))
			return errFailed
		}
	}
	for _, test := range droppedTests {
		fmt.Fprintf(out, "left out %s of %s: it fails without a mutant\n",
			test.Name, test.Binary.Package)
	}
	if len(campaign.Plan) == 0 && len(campaign.UnitTests) == 0 {
		return errors.New("mutants: no test passes without a mutant")
	}

	result := "the unmutated code passes"
	if len(droppedTests) > 0 {
		result += " the rest"
	}
	fmt.Fprintf(out, "%s in %s of CPU time\n", result, number.Seconds(campaign.Spent()))
	return nil
}

// runUnmutatedCode runs the scenarios on the original code, and then the unit tests if no scenario
// failed. It returns the results of the scenarios, and the unit tests that failed.
func runUnmutatedCode(ctx context.Context, campaign *mutants.Campaign,
	out screen.Screen) ([]*runner.Tally, []*mutants.UnitTest, error) {
	meter := progress.Start(out, func(int) string {
		return "running the unmutated code · " + number.Seconds(campaign.Spent())
	})
	defer meter.Stop()

	tallies, err := campaign.RunBaseline(ctx)
	if err != nil || runner.AnyFailed(tallies) {
		return tallies, nil, err
	}
	failedTests, err := campaign.RunUnitBaseline(ctx)
	return tallies, failedTests, err
}
