// Package jobcheck declares the checks that both suites of MapReduce make.
package jobcheck

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// Checks has all checks of this package.
var Checks = sim.NewCheckSet()

// The checks, which their names describe.
var (
	ReduceBeginsWhenMapIsDone = Checks.Add(sim.Check{
		Name:  "reduce begins when map is done",
		Kind:  contract.Safety,
		Paper: "MapReduce §3.1",
	})
	NoTaskIsRepeatedWithoutNeed = Checks.Add(sim.Check{
		Name:  "no task is repeated without need",
		Kind:  contract.Cost,
		Paper: "course lab 1",
	})
	OutputIsSequential = Checks.Add(sim.Check{
		Name:  "the output is that of a sequential run",
		Kind:  contract.Safety,
		Paper: "MapReduce §3.3",
	})
	WorkersStayUntilJobIsOver = Checks.Add(sim.Check{
		Name:  "workers stay until the job is over",
		Kind:  contract.Safety,
		Paper: "course lab 1",
	})
	JobEnds = Checks.Add(sim.Check{
		Name:  "the job ends",
		Kind:  contract.Liveness,
		Paper: "MapReduce §3.3",
	})
	WorkersExitWhenJobIsOver = Checks.Add(sim.Check{
		Name:  "workers exit when the job is over",
		Kind:  contract.Liveness,
		Paper: "course lab 1",
	})
	TasksRunInParallel = Checks.Add(sim.Check{
		Name:  "tasks run in parallel",
		Kind:  contract.Cost,
		Paper: "course lab 1",
	})
)
