package grade

import (
	"maps"
	"slices"
	"strings"

	"6.824/labrpc/labtest/syllabus"
)

// A MapReduce submission runs either in the simulator or as real processes. Only the course's
// seven tests can run as real processes, and they have different names there. Grades always use
// the real-process names, because existing schemes, result files and scripts depend on them.

func isMapReduce(lab string) bool { return syllabus.Of(lab).Kind == syllabus.MapReduce }

// processTestNames maps the simulator's name for each of those tests to its real-process name.
var processTestNames = map[string]string{
	"TestWc":             "wc",
	"TestIndexer":        "indexer",
	"TestMapParallel":    "map parallelism",
	"TestReduceParallel": "reduce parallelism",
	"TestJobCount":       "job count",
	"TestEarlyExit":      "early exit",
	"TestCrashWorker":    "crash",
}

// ProcessTests returns the simulator's names for the tests that can also run as real processes.
func ProcessTests() []string { return slices.Sorted(maps.Keys(processTestNames)) }

// GradedName returns the name under which test appears in a grade, such as "wc" for MapReduce's
// TestWc. Tests of other labs keep their names.
func GradedName(lab, test string) string {
	if processName, ok := processTestNames[test]; ok && isMapReduce(lab) {
		return processName
	}
	return test
}

// mapReduceAliases returns all names by which a scheme can refer to one of the course's MapReduce
// tests, such as TestWc, Wc and wc. It returns nil for any other test.
func mapReduceAliases(test string) []string {
	for simulatorName, processName := range processTestNames {
		if test == simulatorName || test == processName {
			return []string{simulatorName, strings.TrimPrefix(simulatorName, "Test"), processName}
		}
	}
	return nil
}

// SimulatorOnlyPattern returns a MapReduce test pattern that earns points and may match a test
// that only the simulator can run. It returns "" if real processes are enough for the whole grade.
func (s Scheme) SimulatorOnlyPattern() string {
	for _, part := range slices.Concat(s.Rounds("mr")...) {
		if part.Points <= 0 {
			continue
		}
		for _, pattern := range part.Tests {
			if pattern == "*" { // In MapReduce, this matches only the course's tests.
				continue
			}
			if hasWildcard(pattern) || !matchesAnyTest("mr", pattern, ProcessTests()) {
				return pattern
			}
		}
	}
	return ""
}
