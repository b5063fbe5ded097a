package testbin

import (
	"6.824/labrpc/labtest/contract"
)

// WireFormat names the ability of a proof-of-work node to use the standard message format; see
// [contract.Scenario.Ability]. Scenarios with dishonest nodes require it. Solutions based on the
// starter code of earlier releases lack it.
const WireFormat = "wire format"

// The reasons for skipping a scenario that lab can't run on a solution of a lab as it is written.
const (
	unseenWrites = "lab can't see the writes of your Persister. Assign to its fields directly, " +
		"and only in its methods."
	uninstrumented = "lab can't make your goroutines stall. A warning above names the obstacle."
)

// ExplainObstacle replaces the reason for skipping a scenario if lab could not adapt the code to
// it. The code must be a solution of a lab, which can't opt out of such a scenario.
func ExplainObstacle(scenario *Scenario) {
	switch {
	case scenario.Cause == contract.NoAbility && scenario.Ability == "disk":
		scenario.Skip = unseenWrites
		scenario.Cause = ""
	case scenario.Cause == contract.NoStalls:
		scenario.Skip = uninstrumented
	}
}

// IsObstacle reports whether reason was set by [ExplainObstacle].
func IsObstacle(reason string) bool { return reason == unseenWrites || reason == uninstrumented }

// IsCoverageGap reports whether scenario is skipped although a complete solution of the assignment
// would run it. That happens if its test is missing, if the code could not be instrumented, or
// if the code lacks [WireFormat].
func IsCoverageGap(scenario Scenario) bool {
	return scenario.Skip == NoTest ||
		IsObstacle(scenario.Skip) ||
		scenario.Cause == contract.NoStalls ||
		scenario.Ability == WireFormat
}

// NeedsUnsupportedFeature reports whether a skipped scenario needs something that the code under
// test does not claim to support. That is an optional ability, or a cluster of a single server.
func NeedsUnsupportedFeature(scenario Scenario) bool {
	return scenario.Cause == contract.NoAbility || scenario.Cause == contract.NotInCourse
}
