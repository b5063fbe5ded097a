// Package testbin runs test binaries that are built on the kit, 6.824/labrpc/labtest. Package
// contract says what the two sides agree on.
package testbin

import "6.824/labrpc/labtest/contract"

type (
	// Scenario is a line of -lab.list.
	Scenario = contract.Scenario
	// Result is a line of -lab.results.
	Result = contract.Result
	// Shrunk is a failure after shrinking.
	Shrunk = contract.Shrunk
)
