package labtest

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/quote"
)

// The flags of every test binary that uses the kit. `go test` passes them on
// when they follow the package: go test ./raft -run TestFigure82C -lab.seed=7.
var flags = struct {
	seed     *int64
	seeds    *int
	digest   *bool
	trace    *string
	page     *string
	faults   *string
	results  *string
	list     *bool
	patience *time.Duration
	shrink   *bool
	budget   *time.Duration
	save     *bool
	replay   *string
	breakAt  *time.Duration
	again    *string
	apart    *bool
}{
	seed: flag.Int64("lab.seed", 0,
		"run this seed (with -lab.seeds: the first of them) instead of the default ones"),
	seeds: flag.Int("lab.seeds", 0,
		"run this many seeds per scenario, side by side on all cores"),
	digest: flag.Bool("lab.digest", false,
		"print a line `digest <TestName> seed=<N> <hex>` per run"),
	trace: flag.String("lab.trace", "",
		"record each run as a JSON-lines trace file in this `directory`"),
	page: flag.String("lab.page", "",
		"write each run's page, with its plot of latencies, and its trace to this `directory`"),
	faults: flag.String("lab.faults", "",
		"inject the fault schedule of this `file` instead of the drawn ones"),
	results: flag.String("lab.results", "", "append one JSON line per run to this `file`"),
	list:    flag.Bool("lab.list", false, "print one JSON line per scenario and run nothing"),
	patience: flag.Duration("lab.patience", 30*time.Second,
		"processor time without virtual progress after which a run counts as frozen; "+
			"the bound on a whole run is a multiple of it"),
	shrink: flag.Bool("lab.shrink", false, "shrink the first failure of each scenario"),
	budget: flag.Duration("lab.budget", time.Minute,
		"wall time that -lab.shrink may take for a failure"),
	save: flag.Bool("lab.save", false,
		"with -lab.shrink: save the case below testdata/regressions, "+
			"so that every run of the tests repeats it"),
	replay: flag.String("lab.replay", "",
		"run only the case in this `file`, which -lab.shrink has made"),
	breakAt: flag.Duration("lab.break", 0,
		"stop in the debugger just before this virtual `time`; without one, the process dies"),
	apart: flag.Bool("lab.apart", false, "run each scenario in a process of its own, "+
		"so that a panic on any goroutine ends only that one"),
	again: flag.String("lab.again", "",
		"`command` that reports and traces show for running it again, instead of go test; "+
			"{scenario} and {seed} stand for the run's"),
}

// unwritten has the parts of -lab.unwritten.
var unwritten []contract.Part

// added has the faults of -lab.inject.
var added fault.Added

func init() {
	flag.Func("lab.inject", "add these `faults` to each scenario; help lists them", inject)
	flag.Func("lab.quote", "let a report quote what a node ran at this `moment`, given as JSON",
		func(moment string) error { return json.Unmarshal([]byte(moment), &quote.Asked) })
	flag.Func("lab.unwritten", "do without this `part` of the lab, which is not written yet",
		func(name string) error {
			if !slices.Contains(contract.Parts(), contract.Part(name)) {
				return fmt.Errorf("the parts are %q", contract.Parts())
			}
			unwritten = append(unwritten, contract.Part(name))
			return nil
		})
}

// inject parses the value of -lab.inject. At a mistake it ends the process, as package flag would,
// but without the list of all flags, which would push the choices off the screen.
func inject(faults string) error {
	if faults == "help" {
		fmt.Println(fault.AddedHelp())
		os.Exit(2) // go test hides the output of a package that passes
	}
	if err := added.Set(faults); err != nil {
		fmt.Fprintf(os.Stderr, "-lab.inject=%s: %v\n", faults, err)
		os.Exit(2)
	}
	return nil
}

// readEnvironment lets LAB_SEED, LAB_SEEDS and LAB_INJECT stand in for flags that are not given.
// Packages without the kit refuse its flags, but ignore these.
func readEnvironment() {
	// They are read during a test, so that go test's cache knows of them.
	seed := os.Getenv("LAB_SEED")
	seeds := os.Getenv("LAB_SEEDS")
	faults := os.Getenv("LAB_INJECT")
	set := func(variable, name, value string) {
		if value != "" && flag.Set(name, value) != nil {
			fmt.Fprintf(os.Stderr, "%s must be a number, not %q\n", variable, value)
			os.Exit(2)
		}
	}
	environment.Do(func() {
		if *flags.page != "" {
			*flags.trace = *flags.page
		}
		if !isPlain() || *flags.list || *flags.replay != "" { // a program or a case decides
			return
		}
		if !chosenSeeds() {
			set("LAB_SEED", "lab.seed", seed)
			set("LAB_SEEDS", "lab.seeds", seeds)
		}
		if added.IsZero() {
			set("LAB_INJECT", "lab.inject", faults)
		}
	})
}

var environment sync.Once

// seedsToRun returns the seeds that the flags ask for; byDefault is the scenario's own number of
// them.
func seedsToRun(byDefault int) []int64 {
	first, count := *flags.seed, *flags.seeds
	switch {
	case first != 0 && count <= 0:
		count = 1
	case first == 0 && count <= 0:
		first = 1
		count = max(byDefault, 1)
	case first == 0:
		first = 1
	}
	seeds := make([]int64, count)
	for i := range seeds {
		seeds[i] = first + int64(i)
	}
	return seeds
}

// checkSeeds returns an error if the caller picked a seed or a number of seeds below 1.
func checkSeeds() (err error) {
	flag.Visit(func(f *flag.Flag) {
		if f.Name == "lab.seed" && *flags.seed < 1 || f.Name == "lab.seeds" && *flags.seeds < 1 {
			err = fmt.Errorf("-%s must be 1 or more, not %s", f.Name, f.Value)
		}
	})
	return err
}

// oneSeed reports whether the caller picked a single one, and so will look at it.
func oneSeed() bool { return *flags.seed != 0 && *flags.seeds <= 1 }

// chosenSeeds reports whether the caller picked the seeds.
func chosenSeeds() bool { return *flags.seed != 0 || *flags.seeds > 0 }
