package labtest

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"6.824/labrpc/labtest/sim"
)

// A simulated world does one thing at a time, so it is fastest on one thread: with more threads,
// each goroutine wake-up may move the work to another core. [ParallelMain] therefore runs the
// scenarios in single-threaded worker processes, one per core. Unit tests and searches for data
// races need real parallelism, so they run in one additional process that may use all cores.

// maxWorkers limits the number of workers, each of which takes hundreds of MB under -race.
const maxWorkers = 8

// claimsVariable is the environment variable that passes claimsDir to the processes.
const claimsVariable = "LAB_CLAIMS"

// claimsDir is the directory through which the processes agree on which of them runs each test or
// prints each report. It is "" if there is only one process.
var claimsDir string

// claim reports whether this process is the first to claim the named work. A claim is the atomic
// creation of a subdirectory. If claimsDir is unusable, every process does the work.
func claim(work string) bool {
	if claimsDir == "" {
		return true
	}
	name := fmt.Sprintf("%x", sha256.Sum256([]byte(work)))
	err := os.Mkdir(filepath.Join(claimsDir, name), 0o700)
	return !errors.Is(err, fs.ErrExist)
}

// simulatedTestsPattern returns a pattern for -test.run, such as "^(TestA|TestB)$", that matches
// all of the suite's scenarios except for the searches for data races.
func (s *Suite) simulatedTestsPattern() string {
	var names []string
	for _, sc := range s.Scenarios {
		if sc.Stalls != sim.FreeRun {
			names = append(names, regexp.QuoteMeta(sc.Name))
		}
	}
	return "^(" + strings.Join(names, "|") + ")$"
}

// flagsAllowWorkers reports whether the tests can be split over several processes without changing
// the meaning of the command line. Only -test.count=1 and the flags that go test passes by default
// are known to be safe.
func flagsAllowWorkers() bool {
	allowed := flag.NArg() == 0
	flag.Visit(func(f *flag.Flag) {
		switch f.Name {
		case "test.paniconexit0", "test.timeout", "test.testlogfile":
			// The go command passes these flags by default.
		case "test.count":
			allowed = allowed && f.Value.String() == "1"
		default:
			allowed = false
		}
	})
	return allowed
}

// runWorkers runs all tests in several child processes, and returns their merged outcome.
func runWorkers(suite *Suite) (*childRun, error) {
	dir, err := os.MkdirTemp("", "labtest")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)

	// Process 0 runs the unit tests, and the others are the workers.
	runs := make([]*childRun, 1+min(runtime.GOMAXPROCS(0), maxWorkers))
	logs := make([]string, len(runs))
	var processes errgroup.Group
	for i := range runs {
		logs[i] = filepath.Join(dir, fmt.Sprint("log", i))
		args := append(slices.Clone(os.Args[1:]), "-test.testlogfile="+logs[i])
		env := []string{claimsVariable + "=" + dir}
		if i == 0 {
			args = append(args, "-test.skip="+suite.simulatedTestsPattern())
		} else {
			args = append(args, "-test.run="+suite.simulatedTestsPattern())
			env = append(env, "GOMAXPROCS=1")
		}
		processes.Go(func() error {
			run, err := runChild(args, env...)
			runs[i] = run
			return err
		})
	}
	if err := processes.Wait(); err != nil {
		return nil, err
	}

	merged := mergeRuns(runs)
	if !merged.state.Success() {
		return merged, nil
	}
	return merged, mergeTestLogs(logs)
}

// mergeRuns returns a run with the output of all runs, and with the most severe exit status.
func mergeRuns(runs []*childRun) *childRun {
	// Drop each child's own verdict, which does not apply to the merged run.
	verdicts := []string{"PASS\n", "FAIL\n", "testing: warning: no tests to run\n"}

	merged := &childRun{state: runs[0].state}
	for _, run := range runs {
		for line := range strings.Lines(run.output.String()) {
			if !slices.Contains(verdicts, line) {
				merged.output.WriteString(line)
			}
		}
		if exitSeverity(run.state) > exitSeverity(merged.state) {
			merged.state = run.state
		}
	}

	if merged.state.Success() {
		merged.output.WriteString("PASS\n")
	} else {
		merged.output.WriteString("FAIL\n")
	}
	return merged
}

// exitSeverity ranks ended processes by exit code. Death by a signal ranks highest.
func exitSeverity(state *os.ProcessState) int {
	if state.ExitCode() < 0 {
		return math.MaxInt
	}
	return state.ExitCode()
}

// mergeTestLogs concatenates the children's test logs into the file of -test.testlogfile. From
// that file, go test learns which files and environment variables a cached result depends on.
func mergeTestLogs(logs []string) error {
	file := flag.Lookup("test.testlogfile").Value.String()
	if file == "" {
		return nil
	}
	const header = "# test log\n"
	merged := []byte(header)
	for _, log := range logs {
		lines, err := os.ReadFile(log)
		if err != nil {
			return err
		}
		merged = append(merged, bytes.TrimPrefix(lines, []byte(header))...)
	}
	return os.WriteFile(file, merged, 0o666)
}
