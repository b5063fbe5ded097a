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

// reportsTo is where reports go without -v; nil means the standard output.
var reportsTo io.Writer

// Main is m.Run for the TestMain of a package that has unit tests beside a suite. go test runs
// those first, and their output would bury the reports of broken rules. So Main runs all tests in
// a second process, and prints the other output after the reports, shortened. If a panic ends that
// process before any report, the tests that have the names of the suite's scenarios run alone.
// Main does none of this with -v, -run, or a flag that asks for other output.
func Main(m *testing.M, suite *Suite) (code int) {
	flag.Parse()
	if os.Getenv(heldBack) != "" {
		_ = os.Unsetenv(heldBack) // a test may start this program too
		reportsTo, os.Stdout = os.Stdout, os.Stderr
		return m.Run()
	}
	asked := false
	flag.Visit(func(f *flag.Flag) {
		asked = asked || slices.Contains([]string{"test.v", "test.run", "test.list", "test.bench",
			"test.fuzz", "lab.list", "lab.digest", "lab.results", "lab.break", "lab.apart",
			"lab.replay"}, f.Name)
	})
	if asked {
		return m.Run()
	}
	all, err := runHeldBack(os.Args[1:])
	if err != nil { // as under an emulator
		return m.Run()
	} else if all.state.Success() {
		fmt.Print(all.held.String())
		return 0
	}
	const panicked = 2 // the exit code
	if all.state.ExitCode() == panicked && !all.reported && !all.interrupted.Load() {
		var names []string
		for _, sc := range suite.Scenarios {
			names = append(names, regexp.QuoteMeta(sc.Name))
		}
		only := "-test.run=^(" + strings.Join(names, "|") + ")$"
		if alone, err := runHeldBack(append([]string{only}, os.Args[1:]...)); err == nil &&
			alone.reported {
			fmt.Print(shortened(alone.held.String()))
		}
	}
	if fmt.Print(shortened(all.held.String())); !all.state.Exited() {
		fmt.Println(all.state)
	}
	return max(1, all.state.ExitCode())
}

// A heldRun is a run of the tests in a second process.
type heldRun struct {
	state       *os.ProcessState
	held        bytes.Buffer // all of its output but the reports
	reported    bool
	interrupted atomic.Bool
}

// runHeldBack runs this program, and prints only its reports. The error says why it did not start.
func runHeldBack(args []string) (*heldRun, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	var run heldRun
	var reports bytes.Buffer
	cmd := exec.Command(self, args...)
	cmd.Env = append(os.Environ(), heldBack+"=1")
	cmd.Stdout, cmd.Stderr = io.MultiWriter(os.Stdout, &reports), &run.held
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
	ofTest, ofLog, inTest := 0, 0, false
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
		if *count++; *count <= most {
			b.WriteString(bounded(line))
		} else if *count == most+1 {
			b.WriteString("        (-run or -v shows the rest)\n")
		}
	}
	return b.String()
}
