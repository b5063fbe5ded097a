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

// mutantsCommand implements "lab mutants", which tests the test suites. A mutant is a patch that
// puts one known bug into a correct solution. A suite "kills" a mutant if it detects the bug.
type mutantsCommand struct {
	flags *flag.FlagSet

	// Which mutants to test.
	codeDir         string
	pattern         string
	filter          *regexp.Regexp // the compiled pattern; set by validate
	useAlternatives bool           // test the alternative implementations, not the references
	generate        generateFlags

	// How to test them.
	seeds        int
	jobs         int
	shrink       bool // minimize the failing run that killed each mutant
	shrinkBudget time.Duration
	checkHints   bool // check that the hints name each mutant's bug
	checkGoTest  bool // check that a plain "go test" kills each mutant too
	saveSeeds    bool // record the seeds that "go test" needs to do so
	verbose      bool
}

// defineMutants defines the flags of "lab mutants" and returns its action.
func defineMutants(flags *flag.FlagSet) action {
	c := &mutantsCommand{flags: flags}
	c.generate.define(flags)
	flags.StringVar(&c.codeDir, "code", "", codeUsage)
	flags.StringVar(&c.pattern, "run", "",
		"run only mutants whose file or name matches this `regexp`")
	flags.BoolVar(&c.useAlternatives, "foreign", false,
		"test the mutants of all implementations that are not the labs' own, by default with as "+
			"many seeds as lab run")

	flags.IntVar(&c.seeds, "seeds", mutants.DefaultKillerSeeds,
		"run up to `N` seeds of the scenarios that should kill a mutant, and N/10 of the "+
			"others; with -generate, N of each (default: as many as lab run)")
	flags.IntVar(&c.jobs, "jobs", defaultJobs(), "run `N` mutants at a time, on one core each")
	flags.BoolVar(&c.shrink, "shrink", false, "shrink the failure that killed each mutant")
	flags.DurationVar(&c.shrinkBudget, "budget", time.Minute,
		"spend at most this wall time on shrinking a failure")
	flags.BoolVar(&c.checkHints, "hints", false,
		"check that the hints know each mutant's mistake, and count how often it comes first")
	flags.BoolVar(&c.checkGoTest, "quick", false,
		"also check that a plain go test kills each mutant, or else the long tier with a seed "+
			"that is recorded for it")
	flags.BoolVar(&c.saveSeeds, "save", false,
		"like -quick, but record the seeds that go test lacks, in "+tier.SeedsFile)
	flags.BoolVar(&c.verbose, "v", false, "print the failure that killed each mutant")
	return c.run
}

// run tests the mutants of the suite named by args[0], or of all suites if args is empty.
func (c *mutantsCommand) run(ctx context.Context, args []string, out screen.Screen) error {
	if err := c.validate(); err != nil {
		return err
	}
	if c.generate.enabled {
		return c.testGeneratedMutants(ctx, optionalOperand(args), out)
	}

	suiteIsNamed := len(args) > 0
	switch {
	case suiteIsNamed && strings.HasPrefix(path.Base(args[0]), "Test"):
		return errors.New("mutants: needs a suite, not a scenario")
	case suiteIsNamed && c.useAlternatives:
		return errors.New("mutants: -foreign takes no suite")
	case !suiteIsNamed && c.codeDir != "":
		return errors.New("mutants: -code needs a suite, such as mr")
	}

	if c.useAlternatives {
		args = []string{workspace.AlternativesArg}
	}
	ws, built, err := workspace.OpenCode(ctx, c.codeDir, args, gotool.BuildOptions{}, out)
	if err != nil {
		return err
	}
	defer ws.Close()
	if c.useAlternatives {
		// The MapReduce written against the course's API is built separately.
		mapReduce, err := ws.OpenCourseMapReduce(ctx)
		if err != nil {
			return err
		}
		built = append(built, mapReduce...)
	}
	return c.testSuites(ctx, ws, built, suiteIsNamed, out)
}

// validate checks the parsed flags, and sets c.filter.
func (c *mutantsCommand) validate() error {
	if err := requirePositive(c.flags, "seeds", "jobs", "sample"); err != nil {
		return err
	}
	if c.shrinkBudget <= 0 {
		return errors.New("mutants: -budget must be positive")
	}
	filter, err := regexp.Compile(c.pattern)
	if err != nil {
		return fmt.Errorf("mutants: -run: %w", err)
	}
	c.filter = filter
	return c.generate.validate(c.flags)
}

// testSuites tests the selected mutants of each suite, and prints a report per suite. A suite
// without selected mutants is an error if mustMatch is set, and is skipped otherwise.
func (c *mutantsCommand) testSuites(ctx context.Context, ws *workspace.Workspace,
	built []*workspace.BuiltSuite, mustMatch bool, out screen.Screen) error {
	var reports []*mutantReport
	var totalScore hintScore
	for _, suite := range built {
		selected, err := c.selectMutants(suite)
		if err != nil {
			return err
		}
		cases, err := c.selectCases(suite)
		if err != nil {
			return err
		}
		if len(selected)+len(cases) == 0 {
			if mustMatch {
				return noMutantsError(suite)
			}
			continue
		}

		result, err := c.testSuite(ctx, ws, suite, selected, cases)
		if err != nil {
			return err
		}
		result.print(out, c.verbose)
		reports = append(reports, result)
		totalScore.add(result.hints)
		if ctx.Err() != nil {
			break
		}
	}
	if len(built) > 1 {
		totalScore.printCounts(out, "In all, of")
	}

	switch {
	case slices.ContainsFunc(reports, (*mutantReport).failed):
		return errFailed
	case ctx.Err() != nil:
		return errInterrupted
	case len(reports) == 0 && c.pattern != "":
		return fmt.Errorf("mutants: no mutant matches -run %s", shell.Quote(c.pattern))
	}
	return nil
}

// selectMutants returns the suite's mutants whose file or name matches -run.
func (c *mutantsCommand) selectMutants(suite *workspace.BuiltSuite) ([]*mutants.Mutant, error) {
	all, err := mutants.Load(suite.MutantsDir())
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, c.leavesOut), nil
}

// selectCases returns the suite's regression cases whose patch matches -run.
func (c *mutantsCommand) selectCases(suite *workspace.BuiltSuite) ([]mutants.SavedCase, error) {
	all, err := mutants.LoadCases(suite.Root, suite.Dir, suite.Scenarios)
	return slices.DeleteFunc(all, func(saved mutants.SavedCase) bool {
		return c.leavesOut(saved.Patch)
	}), err
}

func (c *mutantsCommand) leavesOut(m *mutants.Mutant) bool {
	return !c.filter.MatchString(m.File) && !c.filter.MatchString(m.Name)
}

func noMutantsError(suite *workspace.BuiltSuite) error {
	if suite.Repo != nil {
		return fmt.Errorf("mutants: no patch in %s matches; -generate makes mutants",
			suite.MutantsDir())
	}
	return fmt.Errorf("mutants: no mutant of %s matches", suite.Name)
}

// testSuite runs one suite against the selected mutants, and each of cases against its patch. After
// an interrupt, it returns a report on those that have finished.
func (c *mutantsCommand) testSuite(ctx context.Context, ws *workspace.Workspace,
	suite *workspace.BuiltSuite, selected []*mutants.Mutant,
	cases []mutants.SavedCase) (*mutantReport, error) {
	tester, err := c.newTester(ws, suite)
	if err != nil {
		return nil, err
	}

	start := time.Now()
	verdicts, err := testWithProgress(ctx, tester, suite.Name, selected, ws.Out)
	if err != nil && ctx.Err() == nil {
		return nil, err
	}
	result := &mutantReport{
		suite:    suite.Name,
		total:    len(selected),
		verdicts: slices.DeleteFunc(verdicts, func(v *mutants.Verdict) bool { return v == nil }),
	}
	result.checkCases(ctx, tester, cases)
	result.elapsed = time.Since(start)

	if c.saveSeeds {
		if err := result.saveMissingSeeds(suite.Dir); err != nil {
			return nil, err
		}
	}
	if c.checkHints {
		if err := result.scoreHints(ws.Catalog, suite.Scenarios[0].Suite); err != nil {
			return nil, err
		}
	}
	return result, nil
}

// newTester returns a tester for the suite's mutants, configured by the flags.
func (c *mutantsCommand) newTester(ws *workspace.Workspace,
	suite *workspace.BuiltSuite) (*mutants.Tester, error) {
	checkGoTest := c.checkGoTest || c.saveSeeds
	if checkGoTest && !suite.IsReference() {
		return nil, fmt.Errorf("mutants: -quick and -save are only for the labs' references: lab "+
			"builds %s with stalls and a seeded runtime, unlike go test", suite.Name)
	}

	needsTraces := c.shrink || c.verbose || c.checkHints
	if !needsTraces {
		suite.Binary.TraceDir = os.DevNull
	}
	seeds := c.seeds
	if c.useAlternatives && !isFlagSet(c.flags, "seeds") {
		seeds = maxDefaultSeeds(suite)
	}

	// The scenarios that are not expected to kill a mutant get a tenth of the seeds, rounded up.
	tester := suite.MutantTester(ws)
	tester.KillerSeeds = seeds
	tester.OtherSeeds = (seeds + 9) / 10
	tester.Workers = c.jobs
	if c.shrink {
		tester.Shrink = &testbin.ShrinkOptions{Budget: c.shrinkBudget, Dir: suite.Binary.TraceDir}
	}
	if checkGoTest {
		tester.GoTestScenarios = suite.Scenarios
	}
	return &tester, nil
}

// maxDefaultSeeds returns the largest number of seeds that "go test" runs for any scenario of the
// suite. "go test" skips the scenarios that stall goroutines.
func maxDefaultSeeds(suite *workspace.BuiltSuite) int {
	seeds := 1
	for _, scenario := range suite.Scenarios {
		if !scenario.LongStalls {
			seeds = max(seeds, scenario.Seeds)
		}
	}
	return seeds
}

// testWithProgress tests the selected mutants, and prints a line as each one finishes. After an
// interrupt, the verdicts of the unfinished mutants are nil.
func testWithProgress(ctx context.Context, tester *mutants.Tester, suiteName string,
	selected []*mutants.Mutant, out screen.Screen) ([]*mutants.Verdict, error) {
	var finished, killed atomic.Int64
	start := time.Now()
	meter := progress.Start(out, func(int) string {
		return fmt.Sprintf("%s: %d/%d mutants tried, %d killed · %s", suiteName, finished.Load(),
			len(selected), killed.Load(), number.Clock(time.Since(start)))
	})
	defer meter.Stop()

	tester.OnVerdict = func(verdict *mutants.Verdict) {
		finished.Add(1)
		if verdict.Killed() {
			killed.Add(1)
		}
		meter.Say("%s", formatMutantVerdict(out, verdict))
	}
	return tester.Test(ctx, selected)
}
