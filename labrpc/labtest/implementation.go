package labtest

import (
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/race"
	"6.824/labrpc/labtest/sim"
)

// Ability is something that not every implementation can do. A scenario that needs it is skipped
// for those that can't. Each suite declares its own.
type Ability string

// Machines is the ability to live on a simulated machine: the implementation's timers follow the
// machine's clock, it stands still while the machine is paused (see sim.Process.Gate), and it
// holds no mutex that others may want while it waits for its disk. Package labrpc/loop provides
// the first two.
const Machines Ability = "machines"

// Option describes the implementation that a suite is run against. All suites take the same ones.
type Option func(*Suite)

// Can says that the implementation has abilities that the suite can't see for itself.
func Can(abilities ...Ability) Option {
	return func(s *Suite) { s.abilities = append(s.abilities, abilities...) }
}

// Cannot says that the implementation lacks abilities that its methods seem to show: a method may
// be a stub.
func Cannot(abilities ...Ability) Option {
	return func(s *Suite) {
		s.abilities = slices.DeleteFunc(s.abilities,
			func(a Ability) bool { return slices.Contains(abilities, a) })
	}
}

// MayDiffer allows one seed to have several histories, for implementations that draw random
// numbers from other sources than the one that the suite gives them. A failure may then not come
// back.
func MayDiffer() Option { return func(s *Suite) { s.MayDiffer = true } }

// MayLeak tolerates goroutines that are still blocked long after Kill, as many course solutions
// leave them.
func MayLeak() Option { return func(s *Suite) { s.MayLeak = true } }

// Learners is for code written for the course. It includes [MayDiffer] and [MayLeak], and runs one
// seed at a time: then the numbers that such code draws from package math/rand follow from the
// seed, if the test file says //go:debug randseednop=0.
func Learners() Option {
	return func(s *Suite) { s.MayDiffer, s.MayLeak, s.learners = true, true, true }
}

// Seeds makes each scenario run at most n seeds by default.
func Seeds(n int) Option { return func(s *Suite) { s.mostSeeds = n } }

// FewSeeds is [Seeds], except that scenarios with long stalls keep all their seeds: they find
// little in a few, and go test skips them.
func FewSeeds(n int) Option { return func(s *Suite) { s.mostSeeds, s.allStalls = n, true } }

// Strict fails runs that could not try what their scenario is about. A scenario's conditions on
// its counters, such as how many elections there must be, are made for the pace of the lab's own
// implementation. With any other, a run that does not meet them is reported as "could not be
// tried" and does not fail.
func Strict() Option { return func(s *Suite) { s.Foreign = false } }

// NewSuite returns a suite without scenarios for an implementation with some abilities. It counts
// as a foreign one unless [Strict] is among the options.
func NewSuite(name string, abilities []Ability, opts ...Option) *Suite {
	s := &Suite{Name: name, Foreign: true, abilities: slices.Clone(abilities)}
	for _, opt := range opts {
		opt(s)
	}
	return s
}

// Has reports whether the implementation has an ability.
func (s *Suite) Has(a Ability) bool { return slices.Contains(s.abilities, a) }

// Generators lists the fault generators that make sense for the implementation: only one that
// lives on its machine can be expected to survive failing disks, pauses and wrong clocks.
func (s *Suite) Generators() []string {
	return slices.DeleteFunc(fault.GeneratorNames(), func(name string) bool {
		return !s.Has(Machines) &&
			(name == "disk-faults" || name == "pauses" || name == "clock-skew")
	})
}

// Add adds a scenario. If the implementation lacks an ability that it needs, the scenario will be
// skipped. A scenario with [sim.FreeRun] is left out unless the race detector is on.
func (s *Suite) Add(sc Scenario) {
	if sc.Stalls == sim.FreeRun && !race.Enabled {
		s.needRace = append(s.needRace, sc.Name)
		return
	}
	var lacks []string
	for _, a := range s.lacks(sc) {
		lacks = append(lacks, fmt.Sprintf("%q", a))
	}
	if lacks != nil && sc.Skip == "" {
		sc.Skip = contract.Lacks + strings.Join(lacks, " or ") + ": see labtest.Can"
	}
	if s.mostSeeds > 0 && (!s.allStalls || sc.Stalls != sim.LongStalls) {
		sc.Seeds = min(max(sc.Seeds, 1), s.mostSeeds)
	}
	s.Scenarios = append(s.Scenarios, sc)
}

// lacks returns the abilities that a scenario needs and the implementation does not have.
func (s *Suite) lacks(sc Scenario) []Ability {
	return slices.DeleteFunc(slices.Clone(sc.Needs), s.Has)
}

// cause returns the kind of reason why a scenario is skipped: see [contract.Scenario].
func (s *Suite) cause(sc Scenario) (cause contract.Cause, ability string) {
	switch lacks := s.lacks(sc); {
	case sc.Skip == "":
	case s.refusal() != "":
		return contract.Excluded, ""
	case len(lacks) == 1:
		return contract.NoAbility, string(lacks[0])
	case len(lacks) > 1:
		return contract.NoAbility, ""
	case sc.cannotStall():
		return contract.NoStalls, ""
	}
	return "", ""
}
