package fakebin

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/run/testbin"
)

// This file is the program that a fake test binary runs.

// The exit statuses of a Go test binary.
const (
	exitTestFailed = 1
	exitCrashed    = 2 // also used for invalid flags
)

// With [Plan.Spin], a fake imitates an init function that loops forever, so it must stay on the
// main thread. SIGQUIT is delivered to that thread, and its stack dump omits goroutines that are
// running on other threads.
func init() {
	if os.Getenv(planVariable) != "" {
		runtime.LockOSThread()
	}
}

// options holds the command-line flags that a fake acts on.
type options struct {
	runPattern string
	firstSeed  int64
	seeds      int
	resultFile string
	list       bool
}

// parseFlags parses the flags that lab passes to a test binary.
func parseFlags(args []string) (options, error) {
	var opts options
	flags := flag.NewFlagSet("fake", flag.ContinueOnError)
	flags.StringVar(&opts.runPattern, "test.run", "", "")
	flags.Int64Var(&opts.firstSeed, "lab.seed", 1, "")
	flags.IntVar(&opts.seeds, "lab.seeds", 1, "")
	flags.StringVar(&opts.resultFile, "lab.results", "", "")
	flags.BoolVar(&opts.list, "lab.list", false, "")
	// These flags are accepted and ignored.
	flags.String("lab.again", "", "")
	flags.String("lab.replay", "", "")
	flags.String("lab.unwritten", "", "")
	err := flags.Parse(args)
	return opts, err
}

// execute carries out the plan, and returns the exit status.
func (p Plan) execute() int {
	// Loop forever if p.Spin is set. The loop must not yield. A signal that arrives inside the
	// scheduler would produce a stack dump without this function.
	for iterations := 0; p.Spin; {
		iterations++
	}

	opts, err := parseFlags(os.Args[1:])
	if err != nil {
		return exitCrashed
	}
	pattern := regexp.MustCompile(opts.runPattern)
	selected := slices.DeleteFunc(p.Scenarios, func(scenario testbin.Scenario) bool {
		return !pattern.MatchString(scenario.Test)
	})
	if opts.list {
		for _, scenario := range selected {
			fmt.Print(jsonLine(scenario))
			p.dieIfPlanned(WhileListing)
		}
		return 0
	}

	appendToFile(p.StartLog, fmt.Sprintln(opts.runPattern, opts.firstSeed, opts.seeds))
	status := p.ExitStatus
	for _, scenario := range selected {
		if passed := p.runScenario(scenario, opts); !passed {
			status = exitTestFailed
		}
	}
	p.dieIfPlanned(AtExit)
	return status
}

// runScenario reports a result for each seed of scenario, and returns true if all passed.
func (p Plan) runScenario(scenario testbin.Scenario, opts options) bool {
	first := opts.firstSeed
	switch os.Getenv(tier.Variable) {
	case "quick":
		if slices.Contains(p.LongTierOnly, scenario.Test) {
			return true
		}
	case "long":
		first = cmp.Or(p.LongTierSeed[scenario.Test], first)
	}

	passed := true
	for seed := first; seed < first+int64(opts.seeds); seed++ {
		p.runSeed(scenario.Test, seed)
		if p.NoResults {
			continue
		}
		result := p.result(scenario, seed)
		appendToFile(opts.resultFile, jsonLine(result))
		passed = passed && result.OK
	}
	return passed
}

// runSeed waits for the duration of a seed, and dies, crashes or hangs if the plan says so.
func (p Plan) runSeed(test string, seed int64) {
	time.Sleep(p.SeedDuration)
	p.dieIfPlanned(seed)
	if slices.Contains(p.Crash[test], seed) {
		fmt.Println("panic: the fake was told to crash")
		os.Exit(exitCrashed)
	}
	if slices.Contains(p.Hang[test], seed) {
		time.Sleep(time.Minute)
	}
}

// result returns the planned result of a seed. Its statistics are arbitrary constants.
func (p Plan) result(scenario testbin.Scenario, seed int64) testbin.Result {
	result := testbin.Result{
		Suite:     scenario.Suite,
		Scenario:  scenario.Name,
		Seed:      seed,
		OK:        !slices.Contains(p.Fail[scenario.Test], seed),
		Digest:    "d1",
		VirtualNS: int64(10 * time.Second),
		WallNS:    int64(time.Millisecond),
		Faults:    map[string]int64{"cut": 2},
		Counters: map[string]int64{
			"sent": 5, "dropped": 1, "reply-dropped": 2, "replied": 3, "election": 1,
		},
	}
	if slices.Contains(p.Unmodelled[scenario.Test], seed) {
		result.OK = false
		result.Unmodelled = "this is not simulated"
	}
	if required, ok := p.MinElections[scenario.Test]; ok {
		result.Overall = map[string]int64{"election": required}
	}
	if !result.OK {
		result.Check = cmp.Or(p.Check, "election safety")
		result.Class = cmp.Or(p.Class, contract.Violation)
		result.Failure = fmt.Sprintf("%s seed=%d failed\n  check   %s",
			scenario.Name, seed, result.Check)
	}
	return result
}

// dieIfPlanned kills the process if the plan has a [Death] at seed that has occurred fewer than
// [Death.Times] times. To count across processes, each death creates a numbered directory in the
// working directory.
func (p Plan) dieIfPlanned(seed int64) {
	for _, death := range p.Deaths {
		if death.Seed != seed {
			continue
		}
		for n := range death.Times {
			if err := os.Mkdir(fmt.Sprint("death ", seed, n), 0o755); err != nil {
				continue // An earlier process took this number.
			}
			self, _ := os.FindProcess(os.Getpid()) // Finding our own process cannot fail.
			_ = self.Signal(death.Signal)
			time.Sleep(time.Minute) // Wait for the signal to arrive.
		}
	}
}

// jsonLine encodes value as one line of JSON.
func jsonLine(value any) string {
	data, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(data) + "\n"
}

// appendToFile appends text to the file at path. It does nothing if path is "".
func appendToFile(path, text string) {
	if path == "" {
		return
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		panic(err)
	}
	defer file.Close()
	if _, err := file.WriteString(text); err != nil {
		panic(err)
	}
}
