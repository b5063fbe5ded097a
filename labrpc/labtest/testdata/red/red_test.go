// Package red has tests that fail, for TestOutputOfGoTest.
package red

import (
	"log"
	"os"
	"strings"
	"testing"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

func TestMain(m *testing.M) {
	if dir := os.Getenv("RED_PROCESSES"); dir != "" { // each process leaves a folder there
		_, _ = os.MkdirTemp(dir, "")
	}
	if os.Getenv("RED_PARALLEL") != "" {
		os.Exit(labtest.ParallelMain(m, suite()))
	}
	os.Exit(labtest.Main(m, suite()))
}

func TestUnit(t *testing.T) {
	if os.Getenv("RED_UNITS") != "pass" {
		t.Error(strings.Repeat(strings.Repeat("x", 9000)+"\n", 100))
	}
}

func TestLog(t *testing.T) {
	for range 100 {
		log.Print("noise")
	}
}

func TestPanic(t *testing.T) {
	if os.Getenv("RED_PANIC") != "" {
		go panic("in a unit test")
		select {}
	}
}

func TestIdle(t *testing.T)  { suite().Test(t) }
func TestGreen(t *testing.T) { suite().Test(t) }
func TestA(t *testing.T)     { suite().Test(t) }
func TestB(t *testing.T)     { suite().Test(t) }

func suite() *labtest.Suite {
	green := func(w *sim.World) {
		w.AddMachine("a", func(*sim.Process) func() { return nil }).Start()
		for i := range 100 {
			w.Sleep(time.Second)
			w.Annotate("a", "takes step %d", i)
		}
	}
	red := func(w *sim.World) {
		green(w)
		if os.Getenv("RED_SCENARIOS") != "pass" {
			w.Violate("a rule", "", "it read %s", strings.Repeat("y", 9000))
		}
	}
	return &labtest.Suite{Name: "red", Scenarios: []labtest.Scenario{
		{Name: "TestGreen", Doc: "all is well", Run: green, Seeds: 2},
		{Name: "TestIdle", NoAddedFaults: "it is frail",
			Run: func(w *sim.World) { w.AtLeast("work", int64(len(os.Getenv("RED_IDLE")))) }},
		{Name: "TestA", Run: red}, {Name: "TestB", Run: red},
		{Name: "TestDataRaces", Run: green, Stalls: sim.FreeRun}}}
}
