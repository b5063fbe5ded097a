package cli

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/goenv"
	"6.824/main/lab/internal/run/sweep"
	"6.824/main/lab/internal/workspace"
)

// runOptions are the flags of lab run.
type runOptions struct {
	listFaults bool // -inject help

	what            workspace.Subject // -code, -year, -own and -reference
	race, stalls    bool
	processes       bool
	comparing       bool
	seed            int64
	seeds           int
	limit           time.Duration // -for
	jobs, failures  int
	failFast        bool
	patience        time.Duration
	shardOf, result string
	shrink, save    bool
	budget          time.Duration
	verbose         bool
	hint            *hintFlags

	// These are set by check.
	share           sweep.Share
	hasBudget       bool // -budget is given
	allowsProcesses bool // no flag prevents lab from choosing real processes for a MapReduce
}

// The flags of lab run that go with real processes. If lab itself chooses real processes, it also
// ignores the flags that only say how much to simulate and how to report a failed seed.
const (
	processFlags  = "code race processes v"
	fallBackFlags = processFlags +
		" jobs seeds failures failfast patience shrink budget hints lang"
)

// compareFlags are the flags of lab run that go with -compare.
const compareFlags = "compare code year seed seeds jobs patience lang"

// declare declares the flags.
func (o *runOptions) declare(f *flag.FlagSet) {
	f.IntVar(&o.seeds, "seeds", 0,
		"run `N` seeds of each scenario (default: the scenario's own number)")
	f.Int64Var(&o.seed, "seed", 0,
		"start with seed `S`; without -seeds, run only this one (default 1)")
	f.DurationVar(&o.limit, "for", 0,
		"run what failed last time, then new seeds, until `TIME` is over: 10m, say")
	f.BoolVar(&o.race, "race", goenv.Read().Race(),
		"enable the race detector, and add the scenarios TestDataRaces*")
	f.IntVar(&o.jobs, "jobs", cores(), "run `N` processes at a time, on one core each")
	f.IntVar(&o.failures, "failures", 10, "stop a scenario after `K` failures; 0 means never")
	f.BoolVar(&o.failFast, "failfast", false, "stop all scenarios at the first failure")
	f.DurationVar(&o.patience, "patience", 0,
		"cut off a seed whose virtual time stands still for this CPU time, and scale the bound "+
			"on a whole seed with it (default 10s for your lab without -race, else 30s)")
	f.StringVar(&o.shardOf, "shard", "",
		"run only share `I/N` of the seeds, 1/4 to 4/4 say; "+
			"env takes the share from the job array")
	f.StringVar(&o.result, "result", "",
		"write the results to `FILE`, for lab merge; a second start continues an interrupted run")
	f.BoolVar(&o.shrink, "shrink", true, "shrink the failures that are printed in full")
	f.DurationVar(&o.budget, "budget", time.Minute,
		"spend at most this wall time on shrinking a failure; "+
			"the default is 5s without -v or -save, and else 20s if lab has stopped the run early")
	f.BoolVar(&o.save, "save", false,
		"save shrunk failures in the suite's testdata/regressions, which go test runs first")
	f.BoolVar(&o.verbose, "v", false,
		"print a row for each scenario, and if seeds fail up to three whole reports")
	o.hint = newHintFlags(f)
	f.StringVar(&o.what.Code, "code", "", codeUsage)
	f.IntVar(&o.what.Year, "year", 0,
		"use the tests and parts of the course's `YEAR` (default: the code's own)")
	f.Func("without", "do without these `PIECES` of the lab, as an earlier part does: "+
		"log,persistence,snapshots", o.leaveOut)
	f.Func("inject", "add these `FAULTS` to each scenario, such as drop=30%,crash=1s or swarm; "+
		"help lists them", o.inject)
	f.BoolVar(&o.what.Own, "own", false,
		"run the tests of your repository of the course instead of our suites")
	f.BoolVar(&o.comparing, "compare", false,
		"measure your code beside our small and full solutions, on the same seeds")
	f.BoolVar(&o.processes, "processes", false,
		"run your MapReduce as real processes, not in the simulator")
	f.BoolVar(&o.what.Reference, "reference", false,
		"test our reference, even from a folder of your code")
	f.BoolVar(&o.stalls, "stalls", false,
		"let goroutines stall also in our references, and in the tests of -own")
}

// inject parses the value of -inject.
func (o *runOptions) inject(faults string) error {
	if faults == "help" {
		o.listFaults = true
		return nil
	}
	return o.what.Added.Set(faults)
}

// leaveOut parses the value of -without.
func (o *runOptions) leaveOut(pieces string) error {
	for piece := range strings.SplitSeq(pieces, ",") {
		if !slices.Contains(contract.Parts(), contract.Part(piece)) {
			return fmt.Errorf("the pieces are %q", contract.Parts())
		}
		o.what.Without = append(o.what.Without, contract.Part(piece))
	}
	return nil
}

// check returns an error if a parsed flag has a bad value, or does not go with another.
func (o *runOptions) check(f *flag.FlagSet) (err error) {
	if err := positive(f, "seeds", "seed", "jobs"); err != nil {
		return err
	}
	if o.what.Own && !o.what.Added.IsZero() {
		return errors.New("run: -inject does not go with -own, whose tests have their own network")
	}
	if o.failures < 0 {
		return errors.New("run: -failures must be 0 or more")
	}
	if o.patience < 0 || (o.patience > 0 && o.patience < time.Second) {
		return errors.New("run: -patience must be 1s or more")
	}
	if err := o.hint.check(f); err != nil {
		return err
	}
	if o.share, err = shareOf(o.shardOf); err != nil {
		return fmt.Errorf("run: %w", err)
	}
	if err := checkBudget("run", o.budget); err != nil {
		return err
	}
	if o.result != "" {
		if err := sweep.Check(o.result); err != nil {
			return fmt.Errorf("run: -result: %w", err)
		}
	}
	if err := checkFor(f, o.limit); err != nil {
		return err
	}
	if other := flagBeyond(f, processFlags); other != "" && o.processes {
		return fmt.Errorf("run: -processes does not go with -%s", other)
	}
	if other := flagBeyond(f, compareFlags); other != "" && o.comparing {
		return fmt.Errorf("run: -compare does not go with -%s", other)
	}
	f.Visit(func(given *flag.Flag) { o.hasBudget = o.hasBudget || given.Name == "budget" })
	o.allowsProcesses = flagBeyond(f, fallBackFlags) == ""
	return nil
}

// fixedSeeds reports whether the run must keep to its plan, so that its results can be merged.
func (o *runOptions) fixedSeeds() bool { return o.shardOf != "" || o.result != "" }

// checkFor returns an error if -for is given, and is not positive or does not fit the other flags.
func checkFor(f *flag.FlagSet, limit time.Duration) (err error) {
	f.Visit(func(given *flag.Flag) {
		switch name := given.Name; {
		case name == "for" && limit <= 0:
			err = errors.New("run: -for must be a time above 0, such as 10m")
		case limit > 0 && (name == "shard" || name == "result"):
			err = fmt.Errorf("run: -%s needs a fixed set of seeds: use -seeds, not -for", name)
		}
	})
	return err
}

// flagBeyond returns a flag that is given but not among some names, "" if there is none.
func flagBeyond(f *flag.FlagSet, names string) (other string) {
	f.Visit(func(given *flag.Flag) {
		if !slices.Contains(strings.Fields(names), given.Name) {
			other = given.Name
		}
	})
	return other
}
