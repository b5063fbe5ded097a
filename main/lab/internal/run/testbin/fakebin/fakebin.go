// Package fakebin provides fake test binaries, for testing the code that runs real ones. A fake
// accepts the flags of a binary built on labrpc/labtest, but its results are scripted by a [Plan].
//
// The fake is the executable of the calling test, started a second time. For that to work, the
// test's TestMain must call [Main].
package fakebin

import (
	"encoding/json"
	"os"
	"syscall"
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/testbin"
)

// A Plan scripts the behavior of a fake. By default, every seed passes. All maps are keyed by the
// name of a test.
type Plan struct {
	Scenarios []testbin.Scenario

	Fail  map[string][]int64 // seeds that fail
	Check string             // check that these seeds violate; by default "election safety"
	Class contract.Class     // class of their failures; by default [contract.Violation]

	Crash      map[string][]int64 // seeds in which the process panics without reporting a result
	Hang       map[string][]int64 // seeds that block for a minute
	Unmodelled map[string][]int64 // seeds that report behavior which the simulator cannot model
	Deaths     []Death            // signals that the process sends to itself

	// "go test" runs either the quick or the long tier of seeds; see package tier.
	LongTierSeed map[string]int64 // seed for the long tier; the quick tier uses seed 1
	LongTierOnly []string         // tests that run no seed in the quick tier
	MinElections map[string]int64 // elections that a test requires in total; each seed reports one

	Spin         bool          // whether the process loops forever before it parses its flags
	NoResults    bool          // whether the process reports no results at all
	ExitStatus   int           // exit status if no seed fails
	SeedDuration time.Duration // wall time of each seed

	// StartLog is a file to which each process appends its -test.run, first seed and seed count.
	StartLog string
}

// A Death makes the first few processes that reach a certain point kill themselves with a signal.
type Death struct {
	Seed   int64 // seed at which to die, or [WhileListing] or [AtExit]
	Signal syscall.Signal
	Times  int // number of processes that die
}

// Special values of [Death.Seed].
const (
	WhileListing = -1 // Die after listing the first scenario.
	AtExit       = -2 // Die after reporting the last result.
)

// A fake reads its plan as JSON from the environment, or from a file next to its executable.
const (
	planVariable = "LAB_FAKE_PLAN"
	planSuffix   = ".plan"
)

// Binary returns a fake that follows plan.
func Binary(t *testing.T, plan Plan) testbin.Binary {
	t.Helper()
	data, err := json.Marshal(plan)
	if err != nil {
		t.Fatal(err)
	}
	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv(planVariable, string(data))
	return testbin.Binary{
		Path:    executable,
		Dir:     t.TempDir(),
		Scratch: t.TempDir(),
		Package: "example.com/fake",
	}
}

// Link creates a second fake that follows a different plan. The new fake is a symbolic link at
// path to the executable of fake.
func Link(fake testbin.Binary, path string, plan Plan) error {
	data, err := json.Marshal(plan)
	if err != nil {
		return err
	}
	if err := os.WriteFile(path+planSuffix, data, 0o644); err != nil {
		return err
	}
	return os.Symlink(fake.Path, path)
}

// Main implements TestMain. It runs the package's tests, unless this process was started as a
// fake.
func Main(m *testing.M) {
	data := []byte(os.Getenv(planVariable))
	if len(data) == 0 {
		os.Exit(m.Run())
	}
	if linkedPlan, err := os.ReadFile(os.Args[0] + planSuffix); err == nil {
		data = linkedPlan
	}

	var plan Plan
	if err := json.Unmarshal(data, &plan); err != nil {
		panic(err)
	}
	os.Exit(plan.execute())
}
