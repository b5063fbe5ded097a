package grade

import (
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
)

// Release 184a5fc5 ran MapReduce only as real processes, with the course's seven tests. This file
// keeps what was written for that release valid: files of parts, result files, and programs that
// read grades.

// processTests are the course's tests of MapReduce, with their names as real processes.
var processTests = map[string]string{
	"TestWc": "wc", "TestIndexer": "indexer", "TestMapParallel": "map parallelism",
	"TestReduceParallel": "reduce parallelism", "TestJobCount": "job count",
	"TestEarlyExit": "early exit", "TestCrashWorker": "crash",
}

// ProcessTests returns the names that the course's tests of MapReduce have in the simulator.
func ProcessTests() []string { return slices.Sorted(maps.Keys(processTests)) }

// GradedName returns the name that a test has in a grade. It does not depend on whether a
// MapReduce ran in the simulator or as real processes.
func GradedName(lab, test string) string {
	if real, ok := processTests[test]; ok && lab == "mr" {
		return real
	}
	return test
}

// namesOf returns the names by which a part may name a test, and whether the pattern * takes it.
// In mr, * takes only the course's tests, so that the others change nobody's points unasked.
func namesOf(lab, test string) (names []string, byStar bool) {
	if lab == "mr" {
		for simulated, real := range processTests {
			if test == simulated || test == real {
				return []string{simulated, strings.TrimPrefix(simulated, "Test"), real}, true
			}
		}
	}
	return []string{test, strings.TrimPrefix(test, "Test")}, lab != "mr"
}

// Checksum identifies the scheme in a result file. It leaves out the part beyond of mr as long as
// that earns nothing, so that files from before that part can be continued and merged.
func (s Scheme) Checksum() uint32 {
	if s["mr"] != nil {
		s = maps.Clone(s)
		s["mr"] = slices.DeleteFunc(slices.Clone(s["mr"]),
			func(p Part) bool { return p.Name == "beyond" && p.Points == 0 })
	}
	return crc32.ChecksumIEEE(fmt.Append(nil, s.withEarlierLedger().withoutLaterTests()))
}

// withoutLaterTests leaves out the course's tests that releases up to 3be58358 lacked, so that
// their files can be continued and merged, too.
func (s Scheme) withoutLaterTests() Scheme {
	s = maps.Clone(s)
	for lab, later := range map[string]string{"shardkv": "Rejection", "lock": "Reliable*"} {
		if parts := slices.Clone(s[lab]); len(parts) > 0 {
			parts[0].Tests = slices.DeleteFunc(slices.Clone(parts[0].Tests),
				func(test string) bool { return test == later })
			s[lab] = parts
		}
	}
	return s
}
