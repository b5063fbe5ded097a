package lab1

import (
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// faultToleranceSection is the section of the MapReduce paper that most of these scenarios test.
const faultToleranceSection = "MapReduce §3.3"

// faultTests returns the scenarios that go beyond the course's tests. They stay within the lab's
// fault model: any worker may die or be slow at any time, but the coordinator never dies.
func faultTests() []scenario {
	standard := setup{app: wordCount, numWorkers: 3, replacesWorkers: true, hasRandomSpeeds: true}
	lateWorkers := standard
	lateWorkers.hasLateWorkers = true
	// Scenarios with slow workers need this feature, which part 1 of the lab does not ask for.
	concurrentAttempts := []contract.Part{"two attempts at a task at once"}

	return []scenario{{
		Name:  "TestSlowMap",
		Doc:   "the last map task takes 5 s: no worker fails for lack of its files",
		Paper: "MapReduce §3.1",
		Seeds: 5,
		Setup: setup{app: slowLastMap, numWorkers: 3, checksPhaseOrder: true},
		Run:   noFaults,
	}, {
		Name:  "TestKills",
		Doc:   "workers are killed at any file operation or call, also within a write",
		Paper: faultToleranceSection,
		Seeds: 30,
		Setup: standard,
		Run:   func(j *job) { j.injectFaults(faultMix{killWeight: 1}) },
	}, {
		Name:  "TestFreezes",
		Doc:   "workers freeze anywhere for more than 10 s, and go on as if nothing had happened",
		Paper: faultToleranceSection,
		Seeds: 60,
		Parts: concurrentAttempts,
		Setup: standard,
		Run:   func(j *job) { j.injectFaults(faultMix{freezeWeight: 1}) },
	}, {
		Name:  "TestKillsAndFreezes",
		Doc:   "both, and a worker that wakes up may die a few steps later",
		Paper: faultToleranceSection,
		Seeds: 50,
		Parts: concurrentAttempts,
		Setup: standard,
		Run:   func(j *job) { j.injectFaults(faultMix{killWeight: 1, freezeWeight: 2}) },
	}, {
		Name:  "TestLateWorkers",
		Doc:   "workers start up to half a minute after the coordinator",
		Seeds: 10,
		Setup: lateWorkers,
		Run:   noFaults,
	}, {
		Name:   "TestStalls",
		Doc:    "the coordinator's goroutines stall while workers ask, report and time out",
		Paper:  faultToleranceSection,
		Seeds:  30,
		Stalls: sim.LongStalls,
		Parts:  concurrentAttempts,
		Setup:  standard,
		Run: func(j *job) {
			j.Stall(time.Minute, j.coordinator.Name())
			if j.Seed()%2 == 0 {
				j.injectFaults(faultMix{freezeWeight: 1, wakesNearTimeout: true})
			}
		},
	}, {
		Name:   "TestDataRaces",
		Doc:    "goroutines run freely while workers ask, report and time out",
		Seeds:  10,
		Stalls: sim.FreeRun,
		Setup:  standard,
		Run:    func(j *job) { j.injectFaults(faultMix{killWeight: 1}) },
	}}
}
