package labtest

import (
	"fmt"
	"os"
	"reflect"
	"runtime"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/gotest"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/syllabus"
)

// A Scenario is a test that runs in a simulated world, once for each of several seeds.
type Scenario struct {
	Name   string        // the name of the Go test, such as "TestBackup2B"
	Doc    string        // a one-line description of what is tested
	Paper  string        // the section of a paper that states the tested property, if any
	Course bool          // whether the scenario reproduces a test of the MIT course
	Needs  []Ability     // the abilities without which [Suite.Add] skips the scenario
	Seeds  int           // the number of seeds that run by default; 0 means 1
	Limit  time.Duration // the limit on a run's virtual time; 0 means 10 minutes

	// Run is the body of the scenario.
	Run func(*sim.World)
	// Play, if not nil, replays recorded client requests. With Play, -lab.shrink can minimize a
	// failing run by removing requests as well as faults.
	Play sim.Player

	// Skip, if not empty, is the reason why the scenario can't run with this implementation.
	Skip string
	// SkipCause is the machine-readable category of Skip, which -lab.list prints. It may be empty.
	SkipCause contract.Cause
	// NoAddedFaults, if not empty, is the reason why the scenario is skipped when the user adds
	// faults with -lab.inject.
	NoAddedFaults string

	// Breaks marks a scenario that injects one fault more than the system tolerates. At least one
	// seed must then violate a check, which shows that the stated fault tolerance is exact and
	// that the check works. With -lab.shrink, the test prints the smallest violating run that it
	// finds.
	Breaks bool
	// ReplaysToEnd makes the replay of a saved failure run the scenario to its end. Without it, a
	// replay stops soon after the time of that failure. It is for a scenario that checks little
	// until its end, as an ordinary Go test does. It does not apply to a case that Play replays.
	ReplaysToEnd bool
	// Stalls selects how goroutines are delayed in code that the lab command has instrumented.
	Stalls sim.Stalls
	// Confirm, if not nil, is a slower version of Run with the inputs and speeds of the course's
	// own test. A failed seed counts as a failure of the course's test only if Confirm fails too.
	Confirm func(*sim.World)
	// Parts lists the parts of the lab that the scenario tests, such as persistence. The lab
	// command skips the scenario until the user has implemented all of these parts. Individual
	// steps may need a part that is not listed; the scenario guards such steps with
	// [sim.World.SkipIfMissing]. Besides the predefined parts, a suite may define its own, for use
	// in [Suite.Stages].
	Parts []contract.Part

	// body is the function that Run wraps, or nil if Run is not a wrapper. Failure reports show
	// the source position of body instead of the wrapper's.
	body any
}

// defaultLimit is the default of [Scenario.Limit].
const defaultLimit = 10 * time.Minute

// withDefaultLimit returns sc with a Limit that is not zero.
func (sc Scenario) withDefaultLimit() Scenario {
	if sc.Limit == 0 {
		sc.Limit = defaultLimit
	}
	return sc
}

// source returns the position of the scenario's body as "file:line", or "" if it is unknown.
func (sc Scenario) source() string {
	body := sc.body
	if body == nil {
		body = sc.Run
	}
	function := runtime.FuncForPC(reflect.ValueOf(body).Pointer())
	// The suffix "-fm" marks the compiler's wrapper for a method value, which has no source.
	if function == nil || strings.HasSuffix(function.Name(), "-fm") {
		return ""
	}
	file, line := function.FileLine(function.Entry())
	return fmt.Sprintf("%s:%d", gotest.FromRoot(file), line)
}

// cannotStall reports whether the scenario needs to delay goroutines, but this binary was built
// without the necessary instrumentation.
func (sc Scenario) cannotStall() bool {
	return sc.Stalls == sim.LongStalls && !stalls.Instrumented.Load()
}

// withSetup returns a copy of sc that calls setup first in each run and in each replay.
func withSetup(sc Scenario, setup func(*sim.World)) Scenario {
	run, play := sc.Run, sc.Play
	sc.Run = func(w *sim.World) {
		setup(w)
		run(w)
	}
	if play == nil {
		return sc
	}
	sc.Play = func(w *sim.World, nodes int) func(*sim.Actor, sim.Operation) {
		setup(w)
		return play(w, nodes)
	}
	return sc
}

// displayName returns a scenario's name as it appears in the user's year of the course. For
// example, TestBackup2B is shown as TestBackup3B if Raft was lab 3 in that year.
func displayName(name string) string {
	return syllabus.Renumbered(name, os.Getenv(contract.NumberVariable))
}
