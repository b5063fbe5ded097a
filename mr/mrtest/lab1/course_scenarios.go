package lab1

import (
	"time"

	"6.824/labrpc/labtest"
	"6.824/mr/mrtest/internal/system"
)

// The years in which the course changed its tests.
const (
	shortLimitsYear = 2023 // the test script got shorter time limits
	goTestYear      = 2026 // Go tests replaced the script
)

// courseTests returns the course's tests as they were in the suite's year, under the names that
// they have had since 2026. Each test makes its final check after all processes have had time to
// exit, so it is no stricter than the original.
func courseTests(suite *labtest.Suite) []scenario {
	usesScript := !suite.Since(goTestYear)
	jobCountWorkers := 4
	earlyExitWorkers := 4
	if usesScript {
		jobCountWorkers = 2 // the script starts two more, but only after the second has exited
		earlyExitWorkers = 3
	}
	limit, crashLimit := courseTimeLimits(suite)

	tests := []scenario{{
		Name:  "TestWc",
		Doc:   "three workers count words",
		Setup: setup{app: wordCount, numWorkers: 3, courseCheck: checkFinalOutput},
	}, {
		Name: "TestIndexer",
		Doc:  "two workers list the files that have each word",
		Setup: setup{
			app:                indexer,
			numWorkers:         2,
			waitsForLastWorker: usesScript,
			courseCheck:        checkFinalOutput,
		},
	}, {
		Name:  "TestMapParallel",
		Doc:   "two workers run map tasks at the same time",
		Setup: setup{app: mapTiming, numWorkers: 2, courseCheck: checkParallelMaps},
	}, {
		Name:  "TestReduceParallel",
		Doc:   "two workers run reduce tasks at the same time",
		Setup: setup{app: reduceTiming, numWorkers: 2, courseCheck: checkParallelReduces},
	}, {
		Name:  "TestJobCount",
		Doc:   "8 map tasks take 2 to 5 s each: Map is called 8 times",
		Setup: setup{app: jobCount, numWorkers: jobCountWorkers, courseCheck: checkMapCount},
	}, {
		Name:  "TestEarlyExit",
		Doc:   "no process exits before the output is complete",
		Setup: setup{app: earlyExit, numWorkers: earlyExitWorkers, courseCheck: checkNoEarlyExit},
	}}
	for i := range tests {
		tests[i].Course = true
		tests[i].Run = noFaults
		tests[i].Setup.timeLimit = limit
	}

	return append(tests, scenario{
		Name:   "TestCrashWorker",
		Doc:    "a third of the calls of Map and Reduce crash, and many take up to 10 s",
		Course: true,
		Seeds:  6,
		Run:    crashInMapAndReduce,
		Setup: setup{
			app:             fewKeys,
			numWorkers:      3,
			replacesWorkers: true,
			timeLimit:       crashLimit,
			courseCheck:     checkFinalOutput,
		},
	})
}

// courseTimeLimits returns the [setup.timeLimit] of the tests without and with crashes.
func courseTimeLimits(suite *labtest.Suite) (limit, crashLimit time.Duration) {
	switch {
	case suite.Since(shortLimitsYear) && suite.Before(goTestYear):
		return 45 * time.Second, 2 * time.Minute
	case suite.Since(goTestYear):
		return 0, 0
	}
	return 0, maxJobTime
}

// noFaults is the Run function of a scenario that injects no faults.
func noFaults(*job) {}

// crashInMapAndReduce kills the worker in a third of all calls of Map and Reduce. The crashes stop
// after maxJobTime, so that a correct job ends with every seed.
func crashInMapAndReduce(j *job) {
	random := j.Rand("crashes")
	j.injectFault = func(p *system.Process, step system.Step) {
		callsApp := step.Op == system.OpMap || step.Op == system.OpReduce
		j.mu.Lock()
		crashes := callsApp && j.Now() < maxJobTime && random.IntN(3) == 0
		j.mu.Unlock()
		if crashes {
			j.kill(p)
		}
	}
}
