package consensus

import (
	"flag"
	"runtime"
	"runtime/debug"
	"testing"

	_ "6.824/labrpc/labtest" // the -lab flags, so that go test ./raft/... accepts them
	"6.824/labrpc/labtest/tier"
)

var chosenSchedules = flag.Int("schedules", 0,
	"number of random schedules per test (default 40, and 200 with the long tier)")

// schedules returns how many random schedules a test runs.
func schedules(t *testing.T) int {
	if *chosenSchedules > 0 {
		return *chosenSchedules
	}
	if _, long := tier.Chosen(t); long {
		return 200
	}
	return 40
}

// On one processor, a goroutine that a node starts is still there when the step ends, so the spec
// can check that there is none. No test here runs in parallel.
func TestMain(m *testing.M) {
	flag.Parse()
	if flag.Lookup("test.bench").Value.String()+flag.Lookup("test.fuzz").Value.String() == "" {
		runtime.GOMAXPROCS(1)
		debug.SetGCPercent(400) // the spec copies a node for each step
	}
	m.Run()
}
