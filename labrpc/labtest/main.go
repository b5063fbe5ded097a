package labtest

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// heldBack is set in the environment of a process whose output [Main] holds back.
const heldBack = "LAB_HELD_BACK"

// quickDetector keeps the race detector from sleeping for a second at the end, and from mapping
// new shadow memory for each allocation of more than 64 KiB. The user's settings override it.
const quickDetector = "atexit_sleep_ms=0 clear_shadow_mmap_threshold=16777216 "

// reportsTo is where reports go without -v; nil means the standard output.
var reportsTo io.Writer

// Main is m.Run for the TestMain of a package that has unit tests beside a suite. go test runs
// those first, and their output would bury the reports of broken rules. So Main runs all tests in
// a child process, and prints the other output after the reports, shortened. That process runs
// TestMain, too. If a panic ends it before any report, the tests that have the names of the suite's
// scenarios run again alone. Main does none of this with -v, -run, or a flag that asks for other
// output.
func Main(m *testing.M, suite *Suite) (code int) { return runMain(m, suite, false) }

// ParallelMain is a faster [Main]. Without flags, it spreads the tests that have the names of the
// suite's scenarios over a process per core. These processes run side by side. Each runs TestMain,
// and those tests up to their call of [Suite.Test], so that code must share no file and no port.
func ParallelMain(m *testing.M, suite *Suite) (code int) { return runMain(m, suite, true) }

func runMain(m *testing.M, suite *Suite, parallel bool) (code int) {
	flag.Parse()
	readEnvironment()
	if os.Getenv(heldBack) != "" {
		claims = os.Getenv(claimsVariable)
		_ = os.Unsetenv(heldBack) // a test may start this program too
		_ = os.Unsetenv(claimsVariable)
		reportsTo, os.Stdout = os.Stdout, os.Stderr
		return runHere(m)
	}
	asked := false
	flag.Visit(func(f *flag.Flag) {
		asked = asked || slices.Contains([]string{"test.v", "test.run", "test.list", "test.bench",
			"test.fuzz", "lab.list", "lab.digest", "lab.results", "lab.break", "lab.apart",
			"lab.replay", "lab.page"}, f.Name)
	})
	if asked {
		return runHere(m)
	}
	var all *heldRun
	var err error
	spread := parallel && maySpread()
	if spread {
		all, err = runSpread(suite)
	} else {
		all, err = runHeldBack(os.Args[1:])
	}
	if err != nil { // as under an emulator
		return runHere(m)
	} else if all.state.Success() {
		fmt.Print(all.held.String())
		return 0
	}
	const panicked = 2 // the exit code
	if !spread && all.state.ExitCode() == panicked && !all.reported && !all.interrupted.Load() {
		only := "-test.run=" + suite.simulatedTests()
		if alone, err := runHeldBack(append([]string{only}, os.Args[1:]...)); err == nil &&
			alone.reported {
			fmt.Print(shortened(alone.held.String()))
		}
	}
	fmt.Print(shortened(all.held.String()))
	if !all.state.Exited() {
		fmt.Println(all.state)
	}
	return max(1, all.state.ExitCode())
}

// runHere runs the tests in this process.
func runHere(m *testing.M) (code int) {
	thisRun.begin()
	code = m.Run()
	if !thisRun.end() {
		return max(code, 1)
	}
	return code
}

// A heldRun is a run of the tests in a second process.
type heldRun struct {
	state       *os.ProcessState
	held        bytes.Buffer // all of its output but the reports
	reported    bool
	interrupted atomic.Bool
}

// runHeldBack runs this program, and prints only its reports. The error says why it did not start.
func runHeldBack(args []string, env ...string) (*heldRun, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	var run heldRun
	var reports bytes.Buffer
	cmd := exec.Command(self, args...)
	cmd.Env = slices.Concat(os.Environ(), env,
		[]string{heldBack + "=1", "GORACE=" + quickDetector + os.Getenv("GORACE")})
	cmd.Stdout = io.MultiWriter(os.Stdout, &reports)
	cmd.Stderr = &run.held
	cmd.WaitDelay = time.Second // a process that a test has left behind may keep the pipes open
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt, syscall.SIGTERM, syscall.SIGQUIT)
	go func() {
		s := <-interrupts
		run.interrupted.Store(true)
		_ = cmd.Process.Signal(s)
	}()
	_ = cmd.Wait() // the state says how it ended
	run.state, run.reported = cmd.ProcessState, reports.Len() > 0
	return &run, nil
}

// dated matches a line of package log.
var dated = regexp.MustCompile(`^\d{4}/\d\d/\d\d `)

// shortened keeps the first lines of what each test has logged in the output of package testing,
// and the first lines of the process's log. Panics and data races keep all their lines.
func shortened(output string) string {
	const most = 8
	var b strings.Builder
	ofTest := 0
	ofLog := 0
	inTest := false
	for line := range strings.Lines(output) {
		count := &ofTest
		switch text := strings.TrimLeft(line, " "); {
		case dated.MatchString(line):
			count = &ofLog
		case strings.HasPrefix(text, "--- "):
			ofTest, inTest = -1, true
		case text == line || !inTest:
			ofTest, inTest = -1, false
		}
		*count++
		if *count <= most {
			b.WriteString(bounded(line))
		} else if *count == most+1 {
			b.WriteString("        (-run or -v shows the rest)\n")
		}
	}
	return b.String()
}
