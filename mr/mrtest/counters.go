package mrtest

// The counters of this package. Scenarios use them to require that a run has tried what it claims
// to test: see sim.World.AtLeast. Results store the names.
const (
	countConcurrentCalls    = "concurrent calls"
	countCoordinatorCrashes = "coordinator crashes"
	countCrashedAtMessage   = "crashed at a message"
	countCrashedAtStep      = "crashed at a step"
	countDamaged            = "damaged"
	countFinished           = "finished"
	countFull               = "full"
	countJobsDone           = "jobs done"
	countLateMaps           = "late maps"
	countLateMessages       = "late messages"
	countLocal              = "local"
	countMapCalls           = "map calls"
	countOutputs            = "outputs"
	countPoison             = "poison"
	countPowerFailures      = "power failures"
	countRefused            = "refused"
	countRepeated           = "repeated"
	countStragglerPercent   = "straggler percent"
	countWords              = "words"
	countWorkersThatGaveUp  = "workers that gave up"
	countWorkersThatLeft    = "workers that left"
)
