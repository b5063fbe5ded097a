package testbin

import (
	"6.824/labrpc/labtest/contract"
)

// WireFormat is the [contract.Scenario.Ability] that the proof-of-work scenarios with dishonest
// nodes need. Code that was started from the skeleton of an earlier release lacks it.
const WireFormat = "wire format"

// IsCoverageGap reports whether scenario is skipped although a complete solution of the assignment
// would run it. That happens if its test is missing, if the code could not be instrumented for
// stalls, or if the code lacks [WireFormat].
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
