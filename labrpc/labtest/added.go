package labtest

import (
	"fmt"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/checks"
	"6.824/labrpc/labtest/sim"
)

// This file decides which faults of -lab.inject a suite and its scenarios take.

// excludes returns why users can't add the faults of a generator, "" if they can.
func (s *Suite) excludes(generator string) string {
	switch generator {
	case "bit-rot", "lost-disks", "mix-ups":
		return "the lab assumes that a server keeps its identity and what it has synced. " +
			"Scenarios such as TestOperatorSwarm inject this fault when it can be survived"
	case "disk-faults", "hung-disks", "zeroed-tails", "pauses", "clock-skew":
		if !s.Has(Machines) {
			return "the code is not declared to use its simulated machine's clock and " +
				"disk. If it does, pass the option labtest.Can(labtest.Machines) where the suite " +
				"is made; for a Suite literal, call labtest.Can(labtest.Machines)(suite)"
		}
	}
	return s.Excludes[generator]
}

// swarm returns the generators that an added swarm mixes.
func (s *Suite) swarm() []string {
	return slices.DeleteFunc(s.Generators(),
		func(name string) bool { return s.excludes(name) != "" })
}

// refusal returns why the suite excludes one of the added faults, "" if it takes them all.
func (s *Suite) refusal() string {
	for _, name := range added.Named() {
		if why := s.excludes(name); why != "" {
			return fmt.Sprintf("%s does not take the fault %s: %s", s.Name, name, why)
		}
	}
	return ""
}

// withoutAdded returns why the scenario is skipped because of added faults, "" if it is not.
func (sc Scenario) withoutAdded() string {
	const skipped = "it takes no added faults: "
	switch {
	case added.IsZero():
	case sc.Stalls == sim.FreeRun:
		return skipped + "it runs without the simulator's engine, to find data races"
	case sc.NoAddedFaults != "":
		return skipped + sc.NoAddedFaults
	}
	return ""
}

// countAdded marks the result of a run with added faults. It does not pass without a whole
// verdict.
func (res *result) countAdded() {
	res.countDisturbed()
	if res.violation == nil && res.run.Frozen == "" && res.Counters[contract.Recovered] == 0 {
		res.Class = contract.Untried
		res.Untried = "only safety was judged, since no check of progress was completed: see " +
			"Fixture.Recover"
	}
	res.Counters[res.extent()] = 1
}

// countDisturbed counts the seed among those that have had added faults.
func (res *result) countDisturbed() {
	if res.Counters == nil { // a run in which virtual time stopped has no counters
		res.Counters = map[string]int64{}
	}
	res.Counters[contract.Disturbed] = 1
}

// extent returns the counter that says how much a run has done under added faults.
func (res *result) extent() string {
	switch {
	case res.Counters[contract.Idle] > 0:
		return checks.RanNothing
	case res.Counters[contract.Recovered] == 0:
		return checks.RanUnproven
	case !contract.SetAside(res.Counters).IsZero():
		return checks.RanOnlyLoad
	}
	return checks.RanOwnSteps
}
