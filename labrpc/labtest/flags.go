package labtest

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/gotest"
)

// flags holds the flags of every test binary that imports this package. On the command line of go
// test, they must come after the package: go test ./raft -run TestFigure82C -lab.seed=7.
var flags = struct {
	seed          *int64
	seeds         *int
	digest        *bool
	traceDir      *string
	pageDir       *string
	csv           *string
	faults        *string
	results       *string
	list          *bool
	freezeTimeout *time.Duration
	shrink        *bool
	shrinkBudget  *time.Duration
	save          *bool
	replay        *string
	breakAt       *time.Duration
	reproCommand  *string
	isolate       *bool
}{
	seed: flag.Int64("lab.seed", 0,
		"run this seed (with -lab.seeds: the first of them) instead of the default ones"),
	seeds: flag.Int("lab.seeds", 0,
		"run this many seeds per scenario, side by side on all cores"),
	digest: flag.Bool("lab.digest", false,
		"print a line `digest <TestName> seed=<N> <hex>` per run"),
	traceDir: flag.String("lab.trace", "",
		"record each run as a JSON-lines trace file in this `directory`"),
	pageDir: flag.String("lab.page", "",
		"write each run's page, with its plot of latencies, and its trace to this `directory`"),
	csv: flag.String("lab.csv", "", "write the table of a sweep of -lab.inject to this `file`"),
	faults: flag.String("lab.faults", "",
		"inject the fault schedule of this `file` instead of the drawn ones, to replay a failure"),
	results: flag.String("lab.results", "", "append one JSON line per run to this `file`"),
	list: flag.Bool("lab.list", false, "print one JSON line per scenario instead of running it; "+
		"other tests still run, unless -run leaves them out"),
	freezeTimeout: flag.Duration("lab.patience", 30*time.Second,
		"processor time without virtual progress after which a run counts as frozen; "+
			"the bound on a whole run is a multiple of it"),
	shrink: flag.Bool("lab.shrink", false, "shrink the first failure of each scenario"),
	shrinkBudget: flag.Duration("lab.budget", time.Minute,
		"wall time that -lab.shrink may take for a failure"),
	save: flag.Bool("lab.save", false,
		"with -lab.shrink: save the case below testdata/regressions, "+
			"so that every run of the tests repeats it"),
	replay: flag.String("lab.replay", "",
		"run only the case in this `file`, which -lab.shrink has made"),
	breakAt: flag.Duration("lab.break", 0,
		"stop in the debugger just before this virtual `time`; without one, the process dies"),
	isolate: flag.Bool("lab.apart", false, "run each scenario in a process of its own, "+
		"so that a panic on any goroutine ends only that one"),
	reproCommand: flag.String("lab.again", "",
		"`command` that reports and traces show for running it again, instead of go test; "+
			"{scenario} and {seed} stand for the run's"),
}

// unwrittenParts holds the values of -lab.unwritten: the parts of the lab that the user has not
// implemented yet.
var unwrittenParts []contract.Part

// addedFaults holds the value of -lab.inject: the faults to add to every scenario.
var addedFaults fault.Added

// injectFlag is the name of the flag that sets addedFaults.
const injectFlag = "lab.inject"

// noAddedFaults is the value of -lab.inject that adds nothing, whatever LAB_INJECT says.
const noAddedFaults = "none"

// flagVariables maps each flag that was set from the environment to the name of its variable.
var flagVariables = map[string]string{}

// flagOrigin returns the name under which the user has set a flag: "-lab.seed" or "LAB_SEED".
func flagOrigin(flagName string) string { return cmp.Or(flagVariables[flagName], "-"+flagName) }

// exitUsage is the exit code with which package flag rejects a command line.
const exitUsage = 2

func init() {
	flag.Func(injectFlag, "add these `faults` to each scenario; help lists them", parseInjectFlag)
	flag.Func("lab.unwritten", "do without this `part` of the lab, which is not written yet",
		parseUnwrittenFlag)
}

// parseUnwrittenFlag validates one value of -lab.unwritten, and adds it to unwrittenParts.
func parseUnwrittenFlag(name string) error {
	part := contract.Part(name)
	if !slices.Contains(contract.Parts(), part) {
		return fmt.Errorf("the parts are %q", contract.Parts())
	}
	unwrittenParts = append(unwrittenParts, part)
	return nil
}

// parseInjectFlag parses the value of -lab.inject. It exits instead of returning an error, because
// package flag would then list all flags, and push the error off the screen.
func parseInjectFlag(faults string) error {
	switch faults {
	case "help":
		requestFaultHelp()
	case noAddedFaults:
		addedFaults = fault.Added{}
	default:
		if err := addFaults(faults); err != nil {
			fmt.Fprintf(os.Stderr, "%s=%s: %v\n%[1]s=help lists the faults that this lab takes.\n",
				flagOrigin(injectFlag), faults, err)
			os.Exit(exitUsage)
		}
	}
	return nil
}

// addFaults adds settings to addedFaults, and checks the file of faults that they may name.
func addFaults(settings string) (err error) {
	if err := addedFaults.Set(settings); err != nil {
		return errors.Unwrap(err)
	}
	if addedFaults.File != "" {
		addedFaults.File = gotest.Locate(addedFaults.File)
	}
	_, _, err = addedFaults.WithFile()
	return err
}

// isFlagSet reports whether the named flag has been given a value.
func isFlagSet(name string) bool {
	found := false
	flag.Visit(func(f *flag.Flag) {
		if f.Name == name {
			found = true
		}
	})
	return found
}

// flagDefaultsOnce ensures that applyFlagDefaults changes the flags only once.
var flagDefaultsOnce sync.Once

// applyFlagDefaults copies the directory of -lab.page, if any, to -lab.trace. It also fills in
// missing flags from the environment variables LAB_SEED, LAB_SEEDS and LAB_INJECT. Unlike the
// flags, these variables work with go test ./..., where packages that don't import labtest would
// reject the flags.
func applyFlagDefaults() {
	// Read the variables on every call: go test's cache tracks only reads made during a test.
	seed := os.Getenv("LAB_SEED")
	seeds := os.Getenv("LAB_SEEDS")
	faults := os.Getenv("LAB_INJECT")

	flagDefaultsOnce.Do(func() {
		if *flags.pageDir != "" {
			*flags.traceDir = *flags.pageDir
		}
		if !printsReports() || *flags.list || *flags.replay != "" {
			return // The calling program or the replayed file determines the seeds and faults.
		}
		if !userChoseSeeds() {
			setFlagFromVariable("lab.seed", "LAB_SEED", seed)
			setFlagFromVariable("lab.seeds", "LAB_SEEDS", seeds)
		}
		if !isFlagSet(injectFlag) {
			setFlagFromVariable(injectFlag, "LAB_INJECT", faults)
		}
	})
}

// setFlagFromVariable sets a flag to the value of an environment variable, unless the value is
// empty. It exits if the value is invalid.
func setFlagFromVariable(flagName, variable, value string) {
	if value == "" {
		return
	}
	flagVariables[flagName] = variable
	if err := flag.Set(flagName, value); err != nil {
		fmt.Fprintf(os.Stderr, "%s must be a number, not %q\n", variable, value)
		os.Exit(exitUsage)
	}
}

// validateSeedFlags returns an error if -lab.seed or -lab.seeds was set to less than 1.
func validateSeedFlags() error {
	var err error
	flag.Visit(func(f *flag.Flag) {
		badSeed := f.Name == "lab.seed" && *flags.seed < 1
		badCount := f.Name == "lab.seeds" && *flags.seeds < 1
		if badSeed || badCount {
			err = fmt.Errorf("%s must be 1 or more, not %s", flagOrigin(f.Name), f.Value)
		}
	})
	return err
}

// userChoseOneSeed reports whether the flags select a single seed, presumably to inspect its run.
func userChoseOneSeed() bool { return *flags.seed != 0 && *flags.seeds <= 1 }

// userChoseSeeds reports whether -lab.seed or -lab.seeds is set.
func userChoseSeeds() bool { return *flags.seed != 0 || *flags.seeds > 0 }

// printsReports reports whether this process prints failure reports for a person. With
// -lab.results, it writes them to a file for another program instead.
func printsReports() bool { return *flags.results == "" }

// scheduleFromFlag loads the file that -lab.faults names, and checks its names of machines. It
// returns nil if the flag is not set.
func scheduleFromFlag(targets Targets) (fault.Schedule, error) {
	if *flags.faults == "" {
		return nil, nil
	}
	file, err := os.Open(*flags.faults)
	if err != nil {
		return nil, fmt.Errorf("-lab.faults: %w; -lab.inject takes faults without a file", err)
	}
	defer file.Close()
	schedule, err := fault.Load(file)
	if err != nil {
		return nil, fmt.Errorf("-lab.faults %s: %w", *flags.faults, err)
	}
	for _, f := range schedule {
		if mistake := targets.unknownNumberedNameIn(f); mistake != "" {
			return nil, fmt.Errorf("-lab.faults %s: the lab does not take %q: %s",
				*flags.faults, f, mistake)
		}
	}
	return schedule, nil
}
