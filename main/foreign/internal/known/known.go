// Package known, for suites, checks that the suite finds bugs that libraries are known to have.
package known

import (
	"flag"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/shrink"
	"6.824/labrpc/labtest/sim"
)

// A Bug is something that a library does wrong.
type Bug struct {
	Report   string // where it is described
	Scenario string // finds it
	Check    string // fails then
	Seeds    int64  // it must show in this many runs; 0 means 10
	Case     string // a shrunk run that shows it, in testdata
}

// tries is how often Find repeats a case, since two runs of one seed may differ.
const tries = 10

// Find checks that each bug's case still shows it, and runs the scenarios until they find it, too.
// With -lab.replay or -lab.shrink, it runs the suite as usual.
func Find(t *testing.T, s *labtest.Suite, bugs ...Bug) {
	if flag.Lookup("lab.replay").Value.String() != "" ||
		flag.Lookup("lab.shrink").Value.String() == "true" {
		s.Run(t)
		return
	}
	if flag.Lookup("lab.list").Value.String() == "true" {
		return // lab run is for suites that pass
	}
	for _, b := range bugs {
		t.Run(b.Scenario, func(t *testing.T) {
			b.replay(t, s)
			for seed := int64(1); seed <= max(b.Seeds, 10); seed++ {
				if v := b.run(t, s, seed, nil); v != nil {
					what, _, _ := strings.Cut(v.Failure.What.String(), "\n")
					t.Logf("%s: found with seed %d, after %v of virtual time: %s", b.Report, seed,
						v.At.Round(time.Millisecond), what)
					return
				}
			}
			t.Errorf("%s: not found", b.Report)
		})
	}
}

// replay runs the bug's case until it shows the bug.
func (b Bug) replay(t *testing.T, s *labtest.Suite) {
	c, err := shrink.LoadFile(filepath.Join("testdata", b.Case))
	if err != nil {
		t.Fatal(err)
	}
	b.Scenario, b.Check = c.Scenario, c.Check
	for range tries {
		if b.run(t, s, c.Seed, &c.Plan) != nil {
			return
		}
	}
	t.Errorf("%s: not shown by %s any more", b.Report, b.Case)
}

// run runs the bug's scenario, or the plan that replaces it. It returns nil if that does not show
// the bug.
func (b Bug) run(t *testing.T, s *labtest.Suite, seed int64, plan *sim.Plan) *sim.Violation {
	i := slices.IndexFunc(s.Scenarios,
		func(sc labtest.Scenario) bool { return sc.Name == b.Scenario })
	if i < 0 {
		t.Fatalf("there is no scenario %s", b.Scenario)
	}
	sc := s.Scenarios[i]
	v := sim.Run(t, sim.Config{Label: fmt.Sprintf("%s seed=%d", sc.Name, seed),
		Scenario: sc.Name, Seed: seed, Seeds: max(sc.Seeds, 1), Limit: 10 * time.Minute,
		Patience: 30 * time.Second, MayLeak: true, Plan: plan, Play: sc.Play}, sc.Run).Violation
	if v == nil || v.Check != b.Check {
		return nil
	}
	return v
}
