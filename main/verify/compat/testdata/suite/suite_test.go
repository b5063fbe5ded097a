// A user's suite that compiles with every release.
package suite

import (
	"testing"
	"time"

	"6.824/labrpc/labtest"
)

// world is a constraint because the releases have the type World in different packages.
type world interface {
	Seed() int64
	Sleep(time.Duration)
	Logf(format string, args ...any)
	Violate(check, paper, format string, args ...any)
}

func passes[W world](w W) {
	w.Sleep(time.Duration(w.Seed()) * time.Second)
	w.Logf("seed %d", w.Seed())
}

func fails[W world](w W) {
	passes(w)
	w.Violate("planted", "§1", "it always fails")
}

func TestSuite(t *testing.T) {
	good := labtest.Scenario{Name: "TestPasses", Doc: "passes", Paper: "§1", Seeds: 2}
	bad := labtest.Scenario{Name: "TestFails", Doc: "fails", Paper: "§1", Seeds: 1}
	good.Run, bad.Run = passes, fails
	suite := &labtest.Suite{Name: "suite", Scenarios: []labtest.Scenario{good, bad}}
	suite.Run(t)
}
