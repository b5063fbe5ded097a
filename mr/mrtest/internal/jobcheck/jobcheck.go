// Package jobcheck declares the checks that the two MapReduce suites share. Package mrtest tests
// implementations of this library's API, and package lab1 tests solutions with the course's API.
package jobcheck

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// Checks is the set of the checks below. Each suite includes it in its own set.
var Checks = sim.NewCheckSet()

var (
	// ReduceBeginsWhenMapIsDone fails if a reduce task runs before all its input exists.
	ReduceBeginsWhenMapIsDone = Checks.Add(sim.Check{
		Name:  "reduce begins when map is done",
		Kind:  contract.Safety,
		Paper: "MapReduce §3.1",
	})

	// NoTaskIsRepeatedWithoutNeed fails if a task is reassigned while its worker is healthy.
	NoTaskIsRepeatedWithoutNeed = Checks.Add(sim.Check{
		Name:  "no task is repeated without need",
		Kind:  contract.Cost,
		Paper: "course lab 1",
	})

	// OutputIsSequential fails if the output differs from that of a single process.
	OutputIsSequential = Checks.Add(sim.Check{
		Name:  "the output is that of a sequential run",
		Kind:  contract.Safety,
		Paper: "MapReduce §3.3",
	})

	// WorkersStayUntilJobIsOver fails if a worker exits while there is still work to do.
	WorkersStayUntilJobIsOver = Checks.Add(sim.Check{
		Name:  "workers stay until the job is over",
		Kind:  contract.Safety,
		Paper: "course lab 1",
	})

	// JobEnds fails if the job does not finish in time.
	JobEnds = Checks.Add(sim.Check{
		Name:  "the job ends",
		Kind:  contract.Liveness,
		Paper: "MapReduce §3.3",
	})

	// WorkersExitWhenJobIsOver fails if a worker keeps running long after the job is done.
	WorkersExitWhenJobIsOver = Checks.Add(sim.Check{
		Name:  "workers exit when the job is over",
		Kind:  contract.Liveness,
		Paper: "course lab 1",
	})

	// TasksRunInParallel fails if several workers never run tasks at the same time.
	TasksRunInParallel = Checks.Add(sim.Check{
		Name:  "tasks run in parallel",
		Kind:  contract.Cost,
		Paper: "course lab 1",
	})
)
