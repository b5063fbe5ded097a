// Package testbin runs test binaries that are built on the simulator 6.824/labrpc/labtest, and
// reads their results. Package [contract] defines the flags and the JSON that both sides use.
package testbin

import "6.824/labrpc/labtest/contract"

type (
	// Scenario describes one simulated test, as the flag -lab.list prints it.
	Scenario = contract.Scenario
	// Result is the result of one seed, as the flag -lab.results writes it.
	Result = contract.Result
	// Shrunk describes a failure that has been minimized.
	Shrunk = contract.Shrunk
)
