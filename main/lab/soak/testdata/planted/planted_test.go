// Package planted has a scenario for each way in which a seed can be red.
package planted

import (
	"os"
	"testing"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

var suite = &labtest.Suite{Name: "planted", Foreign: true, Scenarios: scenarios()}

func scenarios() []labtest.Scenario {
	all := []labtest.Scenario{
		{Name: "TestSound", Run: idle},
		{Name: "TestFrail", Run: idle, NoAddedFaults: "it is frail"},
		{Name: "TestRare", Run: func(w *sim.World) {
			if w.Seed() == 4 || w.Seed() == 1002 {
				w.Violate("no planted bug", "", "seed %d has one", w.Seed())
			}
		}},
		{Name: "TestExits", Run: func(w *sim.World) {
			if w.Seed() == 2 || w.Seed() == 5 {
				os.Exit(3)
			}
		}},
		// For a learner, such a seed is only "not tried".
		{Name: "TestNoVerdict", Run: func(w *sim.World) {
			idle(w)
			if w.Seed() == 1001 {
				w.FailCheck(sim.CheckNotVacuous, "nothing happens")
			}
		}},
	}
	if name := os.Getenv("FORGOTTEN_SCENARIO"); name != "" {
		all = append(all, labtest.Scenario{Name: name, Run: idle})
	}
	return all
}

// idle waits until added faults have begun.
func idle(w *sim.World) {
	for _, name := range []string{"node/0", "node/1", "node/2"} {
		w.AddMachine(name, func(*sim.Process) (stop func()) { return nil }).Start()
	}
	w.Sleep(30 * time.Second)
}

func TestSound(t *testing.T)     { suite.Test(t) }
func TestFrail(t *testing.T)     { suite.Test(t) }
func TestRare(t *testing.T)      { suite.Test(t) }
func TestExits(t *testing.T)     { suite.Test(t) }
func TestNoVerdict(t *testing.T) { suite.Test(t) }
