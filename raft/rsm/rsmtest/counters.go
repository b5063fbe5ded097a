package rsmtest

// The counters of this package. Scenarios use them to require that a run has tried what it claims
// to test: see sim.World.AtLeast. Results store the names.
const (
	countClientsAtLeaderThatIsCutOff = "clients at a leader that is cut off"
	countExecutedOnceCannotTell      = "executed once: can't tell"
	countFaults                      = "faults"
	countLaggingServers              = "lagging servers"
	countRefusals                    = "refusals"
	countRepeatedAttempts            = "repeated attempts"
	countStragglers                  = "stragglers"
)

// CountOldRequests names the counter of the old requests that were delivered once more.
const CountOldRequests = "old requests"
