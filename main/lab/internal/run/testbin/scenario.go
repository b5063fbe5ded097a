package testbin

import (
	"6.824/labrpc/labtest/contract"
)

// WireFormat names the ability of a proof-of-work node to use the standard message format; see
// [contract.Scenario.Ability]. Scenarios with dishonest nodes require it. Solutions based on the
// starter code of earlier releases lack it.
const WireFormat = "wire format"

// IsCoverageGap reports whether scenario is skipped although a complete solution of the assignment
// would run it. That happens if its test is missing, if the code could not be instrumented to
// delay its goroutines, or if the code lacks [WireFormat].
func IsCoverageGap(scenario Scenario) bool {
	return scenario.Skip == NoTest ||
		scenario.Cause == contract.NoStalls ||
		scenario.Ability == WireFormat
}

// NeedsUnsupportedFeature reports whether a skipped scenario needs something that the code under
// test does not claim to support. That is an optional ability, or a cluster of a single server.
func NeedsUnsupportedFeature(scenario Scenario) bool {
	return scenario.Cause == contract.NoAbility || scenario.Cause == contract.NotInCourse
}
