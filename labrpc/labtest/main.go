package labtest

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// heldBack is set in the environment of a process whose standard output [Main] holds back.
const heldBack = "LAB_HELD_BACK"

// reportsTo is where reports go without -v; nil means the standard output.
var reportsTo io.Writer

// Main is m.Run for the TestMain of a package that has unit tests beside a suite. go test runs
// those first, and their output would bury the reports of broken rules. So Main runs all tests in
// a second process, and prints the other output after the reports, shortened. It does not with -v,
// -run, or a flag that asks for other output.
func Main(m *testing.M) (code int) {
	flag.Parse()
	asked := false
	flag.Visit(func(f *flag.Flag) {
		asked = asked || slices.Contains([]string{"test.v", "test.run", "test.list", "test.bench",
			"test.fuzz", "lab.list", "lab.digest", "lab.results", "lab.break", "lab.apart",
			"lab.replay"}, f.Name)
	})
	self, err := os.Executable()
	if asked || err != nil {
		return m.Run()
	} else if os.Getenv(heldBack) != "" {
		reportsTo = os.Stderr
		log.SetOutput(os.Stdout)
		return m.Run()
	}
	var held bytes.Buffer
	cmd := exec.Command(self, os.Args[1:]...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), heldBack+"=1"), &held, os.Stderr
	if cmd.Start() != nil { // as under an emulator
		return m.Run()
	}
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt, syscall.SIGTERM, syscall.SIGQUIT)
	go func() { _ = cmd.Process.Signal(<-interrupts) }()
	if err = cmd.Wait(); err == nil {
		fmt.Print(held.String())
		return 0
	}
	if fmt.Print(shortened(held.String())); !cmd.ProcessState.Exited() {
		fmt.Println(err)
	}
	return max(1, cmd.ProcessState.ExitCode())
}

// dated matches a line of package log.
var dated = regexp.MustCompile(`^\d{4}/\d\d/\d\d `)

// shortened keeps the first lines of what each test has logged in the output of package testing,
// and the first lines of the process's log.
func shortened(output string) string {
	const most = 8
	var b strings.Builder
	ofTest, ofLog := 0, 0
	for line := range strings.Lines(output) {
		count := &ofTest
		if text := strings.TrimLeft(line, " "); dated.MatchString(line) {
			count = &ofLog
		} else if text == line || strings.HasPrefix(text, "--- ") {
			ofTest = -1
		}
		if *count++; *count <= most {
			b.WriteString(bounded(line))
		} else if *count == most+1 {
			b.WriteString("        (-run or -v shows the rest)\n")
		}
	}
	return b.String()
}
