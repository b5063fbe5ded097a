package labtest

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"syscall"
	"time"

	"6.824/labrpc/labtest/fault"
)

// This file answers -lab.inject=help. The answer depends on the suite, which is unknown until a
// test names it. Perhaps no test does, and without a TestMain, no code of ours runs after the last
// test. So a child process looks for the suite, and its parent prints the answer.

// faultHelpVariable is set in the environment of the child.
const faultHelpVariable = "LAB_FAULT_HELP"

// faultHelpHeading follows the name of the suite in the first line of its answer.
const faultHelpHeading = " takes these faults. Separate them by commas.\n"

// wantsFaultHelp is true in the child. The first suite must then call exitWithFaultHelp.
var wantsFaultHelp bool

// requestFaultHelp prints the list of faults and exits, unless this process is the child.
func requestFaultHelp() {
	if os.Getenv(faultHelpVariable) != "" {
		wantsFaultHelp = true
		return
	}
	help := faultHelpFromChild()
	if help == "" {
		help = fault.AddedHelp() + "\n"
	}
	fmt.Print(help)
	if goTestShowsOutput() {
		syscall.Exit(0) // Package testing panics at os.Exit(0) during a test.
	}
	os.Exit(exitUsage)
}

// goTestShowsOutput reports whether the output of this process is seen even if it succeeds: go
// test has the flag -v, or has not started the process. The flags may not all be parsed yet.
func goTestShowsOutput() bool {
	has := func(arg string) bool { return slices.Contains(os.Args[1:], arg) }
	return has("-test.v=true") || has("-test.v=test2json") || !has("-test.paniconexit0")
}

// faultHelpFromChild returns the answer of the first suite that the selected tests reach. It
// returns "" if they reach none, or if the child can't be started.
func faultHelpFromChild() string {
	if runtime.GOARCH == "wasm" { // This keeps package exec out of the playground.
		return ""
	}
	self, err := os.Executable()
	if err != nil {
		return ""
	}
	child := exec.Command(self, os.Args[1:]...)
	child.Env = append(os.Environ(), faultHelpVariable+"=1")
	// A process that a test has left behind may keep the pipes open.
	child.WaitDelay = time.Second
	output, _ := child.Output() // The child fails even if it has answered.
	answer := regexp.MustCompile(`.*` + regexp.QuoteMeta(faultHelpHeading) + `(  .*\n)+`)
	return string(answer.Find(output))
}

// exitWithFaultHelp lists the faults that the suite takes, and exits.
func (s *Suite) exitWithFaultHelp() {
	takes := func(setting string) bool { return s.exclusionReason(setting) == "" }
	fmt.Println(s.Name + faultHelpHeading + fault.AddedSettings(takes))
	takesKind := func(f fault.Fault) bool { return s.kindExclusionReason(f) == "" }
	fmt.Println(fault.AimHelp(takesKind, s.allTargets().help()))
	os.Exit(exitUsage)
}
