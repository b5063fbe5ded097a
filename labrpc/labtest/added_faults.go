package labtest

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/checks"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/sim"
)

// Added faults are the faults that a user adds to every scenario with -lab.inject. This file
// decides which of them a suite accepts, and records how much a run has tested under them.

// machineExclusionReason returns why the suite takes no faults of clocks and disks, and no pauses.
// It returns "" if the suite takes them.
func (s *Suite) machineExclusionReason() string {
	switch {
	case s.Has(Machines):
		return ""
	case s.isCourseCode:
		return "the code for the course uses no simulated clock or disk, so such faults " +
			"don't reach it. To hold a server up, use hold=any@2s, or under lab run pause=any@2s"
	}
	return "the code is not declared to use its simulated machine's clock and disk. " +
		"If it does, pass the option labtest.Can(labtest.Machines) where the suite is " +
		"made; for a Suite literal, call labtest.Can(labtest.Machines)(&suite)"
}

// exclusionReason returns why a setting of -lab.inject can't be used with the suite, or "" if it
// can. The setting is crash=leader, or the name of a generator, such as "pauses".
func (s *Suite) exclusionReason(setting string) string {
	switch setting {
	case fault.CrashLeaderSetting:
		if !s.HasLeaders {
			return "it has no leader, or its suite does not set HasLeaders. To crash any " +
				"server, give a time, as in crash=1s"
		}
	case "bit-rot", "lost-disks", "mix-ups":
		return "even correct code fails if any server can lose its identity or its synced data " +
			"at any time. Only a scenario can inject this fault, at moments that it chooses"
	case "pauses":
		if s.isCourseCode && stalls.Instrumented.Load() {
			break
		}
		fallthrough
	case "disk-faults", "hung-disks", "zeroed-tails", "clock-skew":
		return cmp.Or(s.machineExclusionReason(), s.Excludes[setting])
	}
	return s.Excludes[setting]
}

// kindExclusionReason is [Suite.exclusionReason] for a fault that is aimed, or listed in a file. A
// suite that excludes a generator also excludes the faults that only this generator makes.
func (s *Suite) kindExclusionReason(f fault.Fault) string {
	if reason := s.Excludes[f.Kind]; reason != "" {
		return reason
	}
	switch f.Kind {
	case fault.KindLie, fault.KindTwin, fault.KindQuorum, fault.Stall, fault.Stalls:
		return "only a scenario can inject this fault"
	case fault.KindWipe, fault.KindBackup, fault.KindOldDisk, fault.KindRot, fault.KindWrongDisk,
		fault.KindWrongPeers, fault.KindMisroute:
		return s.exclusionReason("mix-ups")
	case fault.KindSlowDisk, fault.KindCrashAtWrite:
		return s.machineExclusionReason()
	case fault.KindPause:
		return s.exclusionReason("pauses")
	case fault.KindSkew:
		return s.exclusionReason("clock-skew")
	case fault.KindHangDisk:
		return s.exclusionReason("hung-disks")
	case fault.KindFailWrites:
		return s.exclusionReason("disk-faults")
	case fault.KindLink:
		if f.Link.Duplicate > 0 {
			return s.exclusionReason("duplicates")
		}
	}
	return ""
}

// swarmGenerators returns the names of the generators from which -lab.inject=swarm draws a random
// mix of faults.
func (s *Suite) swarmGenerators() []string {
	return slices.DeleteFunc(s.Generators(),
		func(name string) bool { return s.exclusionReason(name) != "" })
}

// addedFaultsRefusal returns a message about the first added fault that the suite excludes, or ""
// if the suite accepts them all.
func (s *Suite) addedFaultsRefusal() string {
	points, _ := addedFaults.Points() // The flag has reported the errors.
	for _, point := range points {
		if refusal := s.refusalOf(point.Added); refusal != "" {
			return refusal
		}
	}
	return ""
}

// refusalOf is [Suite.addedFaultsRefusal] for settings without a sweep.
func (s *Suite) refusalOf(added fault.Added) string {
	added, listed, _ := added.WithFile()
	settings := added.Named()
	if added.CrashLeader {
		settings = append(settings, fault.CrashLeaderSetting)
	}
	refuse := func(name, reason string) string {
		refusal := fmt.Sprintf("%s does not take the fault %s: %s", s.Name, name, reason)
		if variable, ok := flagVariables[injectFlag]; ok {
			return variable + ": " + refusal
		}
		return refusal
	}
	for _, name := range settings {
		if reason := s.exclusionReason(name); reason != "" {
			return refuse(name, reason)
		}
	}
	for _, aim := range added.Aims() {
		reason := cmp.Or(s.kindExclusionReason(aim.Fault), s.allTargets().mistakeIn(aim))
		if reason != "" {
			return refuse(aim.Name, reason)
		}
	}
	for _, f := range listed {
		reason := cmp.Or(s.kindExclusionReason(f), s.allTargets().unknownNameIn(f))
		if reason != "" {
			return refuse(strconv.Quote(f.String()), reason)
		}
	}
	return ""
}

// addedFaultsSkipReason returns why the scenario can't run with the added faults, or "" if it can.
func (sc Scenario) addedFaultsSkipReason() string {
	if addedFaults.IsZero() {
		return ""
	}
	const prefix = "it takes no added faults: "
	if sc.Stalls == sim.FreeRun {
		return prefix + "it runs without the simulator's engine, to find data races"
	}
	if sc.NoAddedFaults != "" {
		return prefix + sc.NoAddedFaults
	}
	return ""
}

// countAddedFaults sets the counters of a run that had added faults. If the run did not fail, but
// never verified that the system recovers from the faults, the run is marked as inconclusive
// ([contract.Untried]).
func (res *result) countAddedFaults() {
	res.markAddedFaults()
	if res.endedCleanly() && res.Counters[contract.Recovered] == 0 {
		res.Class = contract.Untried
		res.Untried = "only safety was judged, since no check of progress was completed: see " +
			"Fixture.Recover"
	}
	res.Counters[res.coverageCounter()] = 1
}

// markAddedFaults records in the counter [contract.Disturbed] that the seed was run with added
// faults.
func (res *result) markAddedFaults() {
	if res.Counters == nil { // a run in which virtual time stopped has no counters
		res.Counters = map[string]int64{}
	}
	res.Counters[contract.Disturbed] = 1
}

// coverageCounter classifies how much the run tested under the added faults, and returns the name
// of the counter for that class.
func (res *result) coverageCounter() string {
	switch {
	case res.Counters[contract.Idle] > 0 && !contract.AnyFaultStruck(res.Counters):
		return checks.RanUnstruck
	case res.Counters[contract.Idle] > 0:
		return checks.RanNothing // No work was completed during the faults.
	case res.Counters[contract.Recovered] == 0:
		return checks.RanUnproven // Progress after the faults was never verified.
	case res.wasCutShort():
		return checks.RanOnlyLoad // The scenario stopped early; only the standard workload ran on.
	}
	return checks.RanOwnSteps // The scenario ran to its end.
}

// wasCutShort reports whether the scenario stopped early, at a check that even correct code can
// fail under added faults.
func (res *result) wasCutShort() bool {
	earlyStopNotice := contract.SetAside(res.Counters)
	return !earlyStopNotice.IsZero()
}
