package labtest

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"6.824/labrpc/labtest/sim"
)

// A world does one thing at a time, so it is fastest on one thread: with more, each wake-up may
// move it to another core. So [ParallelMain] runs the scenarios in a process per core. Unit tests
// and free runs need goroutines that run side by side, and get one more process with all cores.

// mostWorkers bounds the processes for scenarios. Each takes some hundred MB with -race.
const mostWorkers = 8

// claimsVariable tells these processes the folder in which they claim work.
const claimsVariable = "LAB_CLAIMS"

// claims is that folder, "" if this process works alone.
var claims string

// claim reports whether this process is the first to ask for a piece of work. If the folder
// fails, every process does the work.
func claim(work string) bool {
	if claims == "" {
		return true
	}
	name := fmt.Sprintf("%x", sha256.Sum256([]byte(work)))
	return !errors.Is(os.Mkdir(filepath.Join(claims, name), 0o700), fs.ErrExist)
}

// simulatedTests returns a pattern for the tests that have the names of scenarios, except for free
// runs.
func (s *Suite) simulatedTests() string {
	var names []string
	for _, sc := range s.Scenarios {
		if sc.Stalls != sim.FreeRun {
			names = append(names, regexp.QuoteMeta(sc.Name))
		}
	}
	return "^(" + strings.Join(names, "|") + ")$"
}

// maySpread reports whether all flags mean the same for several processes as for one.
func maySpread() bool {
	may := flag.NArg() == 0
	flag.Visit(func(f *flag.Flag) {
		may = may && ((f.Name == "test.count" && f.Value.String() == "1") || slices.Contains(
			[]string{"test.paniconexit0", "test.timeout", "test.testlogfile"}, f.Name))
	})
	return may
}

// runSpread is [runHeldBack] for all tests, in several processes.
func runSpread(suite *Suite) (*heldRun, error) {
	dir, err := os.MkdirTemp("", "labtest")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	runs := make([]*heldRun, 1+min(runtime.GOMAXPROCS(0), mostWorkers))
	logs := make([]string, len(runs))
	var processes errgroup.Group
	for i := range runs {
		choice := "-test.run="
		env := []string{"GOMAXPROCS=1", claimsVariable + "=" + dir}
		if i == 0 {
			choice, env = "-test.skip=", env[1:]
		}
		logs[i] = filepath.Join(dir, fmt.Sprint("log", i))
		args := []string{choice + suite.simulatedTests(), "-test.testlogfile=" + logs[i]}
		processes.Go(func() (err error) {
			runs[i], err = runHeldBack(slices.Concat(os.Args[1:], args), env...)
			return err
		})
	}
	if err := processes.Wait(); err != nil {
		return nil, err
	}
	all := joinRuns(runs)
	if all.state.Success() {
		err = joinLogs(logs)
	}
	return all, err
}

// joinRuns returns a run with the output of all, and the worst of their ends.
func joinRuns(runs []*heldRun) *heldRun {
	all := &heldRun{state: runs[0].state}
	for _, run := range runs {
		for line := range bytes.Lines(run.held.Bytes()) {
			switch string(line) { // what package testing says of one process is not true of all
			case "PASS\n", "FAIL\n", "testing: warning: no tests to run\n":
			default:
				all.held.Write(line)
			}
		}
		if uint(run.state.ExitCode()) > uint(all.state.ExitCode()) { // that of a signal is -1
			all.state = run.state
		}
	}
	if all.state.Success() {
		all.held.WriteString("PASS\n")
	} else {
		all.held.WriteString("FAIL\n")
	}
	return all
}

// joinLogs tells go test which files and variables the processes have read. It caches the result
// for as long as these stay the same.
func joinLogs(logs []string) error {
	file := flag.Lookup("test.testlogfile").Value.String()
	if file == "" {
		return nil
	}
	const header = "# test log\n"
	all := []byte(header)
	for _, log := range logs {
		lines, err := os.ReadFile(log)
		if err != nil {
			return err
		}
		all = append(all, bytes.TrimPrefix(lines, []byte(header))...)
	}
	return os.WriteFile(file, all, 0o666)
}
