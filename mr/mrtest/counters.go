package mrtest

// Names of event counters. A scenario can require a minimum count with sim.World.AtLeast, so that
// it cannot pass without exercising what it tests. The names appear in stored results.
const (
	countConcurrentCalls    = "concurrent calls"
	countCoordinatorCrashes = "coordinator crashes"
	countCrashesAtMessage   = "crashed at a message"
	countCrashesAtStep      = "crashed at a step"
	countDamagedFiles       = "damaged"
	countFinishedTasks      = "finished"
	countDiskFullErrors     = "full"
	countJobsDone           = "jobs done"
	countLateMaps           = "late maps"
	countLateMessages       = "late messages"
	countLocalMaps          = "local"
	countMapCalls           = "map calls"
	countOutputs            = "outputs"
	countPoisonedRecords    = "poison"
	countPowerFailures      = "power failures"
	countRefusedOperations  = "refused"
	countRequestReplays     = "repeated"
	countStragglerPercent   = "straggler percent"
	countWords              = "words"
	countWorkersThatGaveUp  = "workers that gave up"
	countWorkersThatLeft    = "workers that left"
)
