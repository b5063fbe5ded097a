package labtest

import (
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
)

// An Ability is an optional feature of an implementation, such as snapshots. A scenario is skipped
// if it needs an ability that the implementation lacks. Each suite declares its own abilities.
type Ability string

// Machines is the ability to run on a simulated machine. An implementation must meet three
// requirements to have this ability. Code that is built on package labrpc/loop meets the first two
// automatically.
//
//   - The implementation's timers follow the machine's clock.
//   - The implementation does no work while the machine is paused: see sim.Process.Gate.
//   - The implementation holds no contended mutex while it waits for its disk.
const Machines Ability = "machines"

// Can declares that the implementation has the given abilities. Use it for abilities that the
// suite can't detect by itself.
func Can(abilities ...Ability) Option {
	return func(s *Suite) { s.abilities = append(s.abilities, abilities...) }
}

// Cannot declares that the implementation lacks the given abilities. A suite may infer an ability
// from the presence of a method, so use Cannot if such a method is only a stub.
func Cannot(abilities ...Ability) Option {
	return func(s *Suite) {
		s.abilities = slices.DeleteFunc(s.abilities,
			func(a Ability) bool { return slices.Contains(abilities, a) })
	}
}

// Has reports whether the implementation has an ability.
func (s *Suite) Has(a Ability) bool { return slices.Contains(s.abilities, a) }

// Generators returns the names of the default fault generators that apply to the implementation.
// Disk faults, pauses and clock skew apply only if the implementation has the ability [Machines].
func (s *Suite) Generators() []string {
	names := fault.GeneratorNames()
	if s.Has(Machines) {
		return names
	}
	return removeAll(names, []string{"disk-faults", "pauses", "clock-skew"})
}

// missingAbilities returns the abilities that sc needs and the implementation lacks.
func (s *Suite) missingAbilities(sc Scenario) []Ability {
	return slices.DeleteFunc(slices.Clone(sc.Needs), s.Has)
}

// abilitySkipReason returns a message that lists the abilities that are missing for sc, or "" if
// none is missing.
func (s *Suite) abilitySkipReason(sc Scenario) string {
	var names []string
	for _, ability := range s.missingAbilities(sc) {
		names = append(names, strconv.Quote(string(ability)))
	}
	if len(names) == 0 {
		return ""
	}
	return contract.Lacks + strings.Join(names, " or ") + ": see labtest.Can"
}
