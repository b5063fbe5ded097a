package cli

import (
	"errors"
	"flag"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/main/internal/goenv"
	"6.824/main/lab/internal/run/sweep"
	"6.824/main/lab/internal/workspace"
)

// runOptions holds the flags of "lab run". [runOptions.define] describes each flag.
type runOptions struct {
	// What to test, and in which mode.
	subject      workspace.Subject
	race         bool
	forceStalls  bool // inject goroutine delays even where they are off by default
	useProcesses bool
	compare      bool // benchmark the code against our solutions
	listFaults   bool // set by "-inject help"

	// Which seeds to run, and when to stop.
	seeds       seedRange
	timeLimit   time.Duration // -for
	jobs        int
	maxFailures int
	failFast    bool
	hangTimeout time.Duration // -patience
	shardSpec   string        // -shard, such as "2/4"

	// How to report the results.
	resultFile   string
	pageDir      string
	csvFile      string
	shrink       bool // minimize the failing runs
	shrinkBudget time.Duration
	saveCases    bool // save the minimized runs as regression tests
	verbose      bool
	hints        *hintFlags

	// Set by validate.
	share             sweep.Share // the parsed shardSpec
	hasExplicitBudget bool        // whether -budget is on the command line
	allowsFallback    bool        // whether all flags on the command line are in fallbackFlags
}

var (
	// compareFlags lists the flags that may be combined with -compare.
	compareFlags = []string{"compare", "code", "year", "seed", "seeds", "jobs", "patience", "lang",
		"inject", "csv", "page"}

	// processFlags lists the flags that may be combined with -processes.
	processFlags = []string{"processes", "code", "race", "v"}

	// fallbackFlags lists the flags that still allow an automatic fallback to real processes when
	// a MapReduce cannot be simulated. The fallback obeys processFlags and -failfast. The others
	// only tune the simulation and its reports.
	fallbackFlags = slices.Concat(processFlags, []string{
		"jobs", "seeds", "failures", "failfast", "patience", "shrink", "budget", "hints", "lang",
	})
)

// define defines the flags of "lab run".
func (o *runOptions) define(flags *flag.FlagSet) {
	flags.StringVar(&o.subject.CodePath, "code", "", codeUsage)
	flags.IntVar(&o.subject.Year, "year", 0,
		"use the tests and parts of the course's `YEAR` (default: the code's own)")
	flags.BoolVar(&o.subject.UseRepoTests, "own", false,
		"run the tests of your repository of the course instead of our suites")
	flags.BoolVar(&o.subject.Reference, "reference", false,
		"test our reference, even from a folder of your code")
	flags.Func("without", "do without these `PIECES` of the lab, as an earlier part does: "+
		"log,persistence,snapshots", o.parseWithout)
	flags.Func("inject", "add these `FAULTS` to each scenario, such as drop=30%,crash=1s or "+
		"swarm; help lists them", o.parseInject)
	flags.BoolVar(&o.race, "race", goenv.Read().Race(),
		"enable the race detector, and add the scenarios TestDataRaces*")
	flags.BoolVar(&o.forceStalls, "stalls", false,
		"let goroutines stall also in our references, and in the tests of -own")
	flags.BoolVar(&o.useProcesses, "processes", false,
		"run your MapReduce as real processes, not in the simulator")
	flags.BoolVar(&o.compare, "compare", false,
		"measure your code beside our small and full solutions, on the same seeds")

	flags.IntVar(&o.seeds.count, "seeds", 0,
		"run `N` seeds of each scenario (default: the scenario's own number)")
	flags.Int64Var(&o.seeds.first, "seed", 0,
		"start with seed `S`; without -seeds, run only this one (default 1)")
	flags.DurationVar(&o.timeLimit, "for", 0,
		"run what failed last time, then new seeds, until `TIME` is over: 10m, say")
	flags.IntVar(&o.jobs, "jobs", defaultJobs(), "run `N` processes at a time, on one core each")
	flags.IntVar(&o.maxFailures, "failures", 10,
		"stop a scenario after `K` failures; 0 means never")
	flags.BoolVar(&o.failFast, "failfast", false, "stop all scenarios at the first failure")
	flags.DurationVar(&o.hangTimeout, "patience", 0,
		"cut off a seed whose virtual time stands still for this CPU time, and scale the bound "+
			"on a whole seed with it (default 10s for your lab without -race, else 30s)")
	flags.StringVar(&o.shardSpec, "shard", "",
		"run only share `I/N` of the seeds, 1/4 to 4/4 say; env takes the share from the job array")

	flags.StringVar(&o.resultFile, "result", "",
		"write the results to `FILE`, for lab merge; a second start continues an interrupted run")
	flags.StringVar(&o.pageDir, "page", "",
		"write each seed's page, with its plot of latencies, and its trace to `DIR`")
	flags.StringVar(&o.csvFile, "csv", "", "write the table of a sweep of -inject to `FILE`")
	flags.BoolVar(&o.shrink, "shrink", true, "shrink the failures that are printed in full")
	flags.DurationVar(&o.shrinkBudget, "budget", time.Minute,
		"spend at most this wall time on shrinking a failure; "+
			"the default is 5s without -v or -save, and else 20s if lab has stopped the run early")
	flags.BoolVar(&o.saveCases, "save", false,
		"save shrunk failures in the suite's testdata/regressions, which go test runs first")
	flags.BoolVar(&o.verbose, "v", false,
		"print a row for each scenario, and if seeds fail up to three whole reports")
	o.hints = defineHintFlags(flags)
}

// parseInject parses the value of -inject, such as "drop=30%,crash=1s" or "help".
func (o *runOptions) parseInject(value string) error {
	if value == "help" {
		o.listFaults = true
		return nil
	}
	if value == "none" {
		o.subject.InjectedFaults = fault.Added{}
		return nil
	}
	if err := o.subject.InjectedFaults.Set(value); err != nil {
		mistake := errors.Unwrap(err)
		return fmt.Errorf("%w\n-inject help lists the faults that the lab takes", mistake)
	}
	faults := &o.subject.InjectedFaults
	if faults.File == "" {
		return nil
	}
	var err error
	if faults.File, err = filepath.Abs(faults.File); err != nil { // The tests run elsewhere.
		return err
	}
	_, _, err = faults.WithFile()
	return err
}

// parseWithout parses the value of -without, such as "persistence,snapshots".
func (o *runOptions) parseWithout(value string) error {
	for name := range strings.SplitSeq(value, ",") {
		feature := contract.Part(name)
		if !slices.Contains(contract.Parts(), feature) {
			return fmt.Errorf("the pieces are %q", contract.Parts())
		}
		o.subject.DisabledParts = append(o.subject.DisabledParts, feature)
	}
	return nil
}

// validate checks the parsed flags, and sets the fields that are derived from them.
func (o *runOptions) validate(flags *flag.FlagSet) error {
	if err := requirePositive(flags, "seeds", "seed", "jobs"); err != nil {
		return err
	}
	if o.subject.UseRepoTests && !o.subject.InjectedFaults.IsZero() {
		return errors.New("run: -inject does not go with -own, whose tests have their own network")
	}
	if o.maxFailures < 0 {
		return errors.New("run: -failures must be 0 or more")
	}
	if o.hangTimeout != 0 && o.hangTimeout < time.Second {
		return errors.New("run: -patience must be 1s or more")
	}
	if err := o.hints.validate(flags); err != nil {
		return err
	}
	share, err := parseShardFlag(o.shardSpec)
	if err != nil {
		return fmt.Errorf("run: %w", err)
	}
	if o.shrinkBudget <= 0 {
		return errors.New("run: -budget must be positive")
	}
	if o.resultFile != "" {
		if err := sweep.CheckWritable(o.resultFile); err != nil {
			return fmt.Errorf("run: -result: %w", err)
		}
	}
	if err := o.validateModes(flags); err != nil {
		return err
	}
	if err := o.validateSweep(); err != nil {
		return err
	}
	if err := o.preparePageDir(); err != nil {
		return fmt.Errorf("run: -page: %w", err)
	}

	o.share = share
	o.hasExplicitBudget = isFlagSet(flags, "budget")
	o.allowsFallback = findFlagNotIn(flags, fallbackFlags) == ""
	return nil
}

// validateModes checks -for, -processes and -compare, each of which excludes some other flags.
func (o *runOptions) validateModes(flags *flag.FlagSet) error {
	if isFlagSet(flags, "for") {
		if o.timeLimit <= 0 {
			return errors.New("run: -for must be a time above 0, such as 10m")
		}
		if other := findFlag(flags, "shard", "result"); other != "" {
			return fmt.Errorf("run: -%s needs a fixed set of seeds: use -seeds, not -for", other)
		}
	}
	if other := findFlagNotIn(flags, processFlags); o.useProcesses && other != "" {
		return fmt.Errorf("run: -processes does not go with -%s", other)
	}
	if other := findFlagNotIn(flags, compareFlags); o.compare && other != "" {
		return fmt.Errorf("run: -compare does not go with -%s", other)
	}
	return nil
}

// hasCustomSeeds reports whether -seed, -seeds or -for replaces the scenarios' default seeds.
func (o *runOptions) hasCustomSeeds() bool {
	return o.seeds.first != 0 || o.seeds.count != 0 || o.timeLimit != 0
}

// isMergeable reports whether the results may later be merged with those of other shards. Such a
// run must not add seeds to its plan.
func (o *runOptions) isMergeable() bool {
	return o.shardSpec != "" || o.resultFile != ""
}

// altersScenarios reports whether -without or -inject changes what the scenarios do.
func (o *runOptions) altersScenarios() bool {
	return o.subject.DisabledParts != nil || !o.subject.InjectedFaults.IsZero()
}
