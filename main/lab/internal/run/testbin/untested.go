package testbin

import (
	"encoding/json"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// NoTest is the reason for skipping a scenario whose test function is missing, is misnamed, or
// calls t.Skip.
const NoTest = "the test is missing or skips itself"

// findUntested returns the scenarios that the output of -lab.list declares, but that are not among
// tested. This keeps a deleted or skipped test function from going unnoticed.
func findUntested(output string, tested []Scenario) []Scenario {
	var untested []Scenario
	isListed := func(matches func(Scenario) bool) bool {
		return slices.ContainsFunc(tested, matches) || slices.ContainsFunc(untested, matches)
	}

	for _, declared := range declaredScenarios(output) {
		isSame := func(other Scenario) bool {
			return other.Suite == declared.Suite && other.Name == declared.Name
		}
		if !isListed(isSame) {
			declared.Test = declared.Name
			declared.Skip = NoTest
			untested = append(untested, declared)
		}
	}

	// If a test is skipped before it lists its scenarios, they are unknown, so list the test
	// itself.
	for _, test := range skippedTests(output) {
		belongsToTest := func(scenario Scenario) bool {
			return scenario.Test == test || strings.HasPrefix(scenario.Test, test+"/")
		}
		if !isListed(belongsToTest) {
			untested = append(untested, Scenario{Test: test, Name: test, Skip: NoTest})
		}
	}
	return untested
}

// declaredScenarios parses the lines of output that consist of the prefix [contract.Declared]
// followed by a scenario in JSON.
func declaredScenarios(output string) []Scenario {
	var scenarios []Scenario
	for line := range strings.Lines(output) {
		text, ok := strings.CutPrefix(line, contract.Declared)
		if !ok {
			continue
		}
		var scenario Scenario
		if err := json.Unmarshal([]byte(text), &scenario); err == nil {
			scenarios = append(scenarios, scenario)
		}
	}
	return scenarios
}

// skippedTests returns the test names from lines such as "--- SKIP: TestBackup2B (0.00s)".
func skippedTests(output string) []string {
	var tests []string
	for line := range strings.Lines(output) {
		if rest, ok := strings.CutPrefix(line, "--- SKIP: "); ok {
			name, _, _ := strings.Cut(rest, " ")
			tests = append(tests, name)
		}
	}
	return tests
}
