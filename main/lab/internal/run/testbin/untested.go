package testbin

import (
	"encoding/json"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// NoTest is the Skip of a scenario whose test is missing, misnamed, or skips itself.
const NoTest = "the test is missing or skips itself"

// WireFormat is the Ability of the ledger's scenarios with liars. Modules of earlier releases lack
// it.
const WireFormat = "wire format"

// untested returns the scenarios that the output of -lab.list declares, but that are not among the
// tested ones. A test that skips itself before it has named any scenario stands for its scenarios.
func untested(output string, tested []Scenario) (missing []Scenario) {
	var skipped []string
	for line := range strings.Lines(output) {
		if rest, ok := strings.CutPrefix(line, "--- SKIP: "); ok {
			name, _, _ := strings.Cut(rest, " ")
			skipped = append(skipped, name)
		}
		var sc Scenario
		rest, ok := strings.CutPrefix(line, contract.Declared)
		if !ok || json.Unmarshal([]byte(rest), &sc) != nil {
			continue
		}
		same := func(o Scenario) bool { return o.Suite == sc.Suite && o.Name == sc.Name }
		if !slices.ContainsFunc(tested, same) && !slices.ContainsFunc(missing, same) {
			sc.Test, sc.Skip = sc.Name, NoTest
			missing = append(missing, sc)
		}
	}
	for _, test := range skipped {
		if !slices.ContainsFunc(slices.Concat(tested, missing), func(sc Scenario) bool {
			return strings.HasPrefix(sc.Test+"/", test+"/")
		}) {
			missing = append(missing, Scenario{Test: test, Name: test, Skip: NoTest})
		}
	}
	return missing
}

// Lacking reports whether a scenario is skipped although it needs no more than an assignment asks
// for.
func Lacking(sc Scenario) bool {
	return sc.Skip == NoTest || sc.Cause == contract.NoStalls || sc.Ability == WireFormat
}
