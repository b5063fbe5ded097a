package testbin

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// These checks apply to a test process as a whole. A process that violates one cannot report the
// violation itself, so the lab command, its parent process, detects it.
var (
	// CheckTestsBegin fails if the process gets stuck before its first test.
	CheckTestsBegin = sim.Check{Name: "the tests begin", Kind: contract.Liveness}
	// CheckProcessLives fails if the process exits in the middle of a test.
	CheckProcessLives = sim.Check{Name: "the process lives", Kind: contract.Safety}
	// CheckExitStatus fails if the process reports an error after its last test has passed.
	CheckExitStatus = sim.Check{Name: "the process ends with status 0", Kind: contract.Safety}
	// CheckMemoryLimit fails if the process runs out of memory.
	CheckMemoryLimit = sim.Check{Name: "memory has a limit", Kind: contract.Space}
	// CheckNoDataRace fails if the race detector reports a race.
	CheckNoDataRace = sim.Check{Name: "no data race", Kind: contract.Safety}
)
