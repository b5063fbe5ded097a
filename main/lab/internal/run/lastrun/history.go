package lastrun

import (
	"slices"

	"6.824/main/lab/internal/run/runner"
)

// A history holds the unresolved failures of one suite for one code directory, by test name.
type history map[string]testHistory

// A testHistory holds the unresolved failures of one test. Its maps are keyed by check name.
type testHistory struct {
	// FailedSeeds holds a seed for each check that was violated and is not known to be fixed.
	FailedSeeds map[string]int64 `json:"broken"`
	// Stats holds further details on each of these violations.
	Stats map[string]ViolationStats `json:"seen"`

	// The last complete run covered the seeds from FirstSeed up to, but not including, EndSeed.
	FirstSeed int64 `json:"from"`
	EndSeed   int64 `json:"to"`
}

// ViolationStats records how often and where one scenario has violated one check.
type ViolationStats struct {
	// Seed is a seed that violated the check. It is stored in [testHistory.FailedSeeds].
	Seed int64 `json:"-"`
	// Failed is the number of seeds that violated the check.
	Failed int `json:"failed"`
	// Total is the number of seeds that ran.
	Total int `json:"of"`
	// RelapseSeed is the seed of the latest [Relapse], or 0.
	RelapseSeed int64 `json:"late"`
	// CaseFile is the file with the minimized failure, or "".
	CaseFile string `json:"case"`
	// IsMasked is true if an earlier run already found this violation to be hidden by a different
	// failure.
	IsMasked bool `json:"masked"`
}

// loadHistory reads the history at path. A missing or damaged file counts as an empty history.
func loadHistory(path string) history {
	var h history
	if err := readJSON(path, &h); err != nil || h == nil {
		return history{}
	}
	return h
}

// updateHistories calls update with the history and the tallies of each suite, and saves the
// result. The cache is optional, so errors are ignored.
func updateHistories(tallies []*runner.Tally, update func(history, []*runner.Tally)) {
	var paths []string
	talliesByPath := map[string][]*runner.Tally{}
	for _, tally := range tallies {
		// Runs with -race have a separate history, since only they can show that a race is gone.
		path, err := cachePath(tally.Job, tally.Job.Binary.IsRaceRun())
		if err != nil {
			continue
		}
		paths = appendUnique(paths, path)
		talliesByPath[path] = append(talliesByPath[path], tally)
	}

	for _, path := range paths {
		h := loadHistory(path)
		update(h, talliesByPath[path])
		_ = writeJSON(path, h)
	}
}

// HasUnresolvedRace reports whether an earlier run of job's scenario found a data race that is not
// known to be fixed. If so, all its seeds need the race detector. The result is false for
// scenarios dedicated to finding races, which always use the detector.
func HasUnresolvedRace(job runner.Job) bool {
	const withRaceDetector = true
	path, err := cachePath(job, withRaceDetector)
	if err != nil || job.Scenario.Races {
		return false
	}
	race := runner.Failure{Class: runner.Race}
	past := loadHistory(path)[job.Scenario.Test]
	return past.hasViolated(race.FirstCheck())
}

// RecordCases adds the case files of failures that were minimized after [Compare] to the history.
func RecordCases(tallies []*runner.Tally) {
	if !runner.AnyFailed(tallies) {
		return
	}
	updateHistories(tallies, func(h history, tallies []*runner.Tally) {
		for _, tally := range tallies {
			for _, failure := range tally.Failures() {
				if failure.Shrunk != nil {
					h[tally.Job.Scenario.Test].addCaseFile(failure)
				}
			}
		}
	})
}

// addCaseFile attaches the case file of a minimized failure to the record of its check. Minimizing
// can change which check fails first, and the original record is then found by its seed.
func (t testHistory) addCaseFile(failure *runner.Failure) {
	checkChanged := t.FailedSeeds[failure.FirstCheck()] != failure.Seed
	for check, stats := range t.Stats {
		isOriginalCheck := checkChanged && t.FailedSeeds[check] == failure.Seed
		if check == failure.FirstCheck() || isOriginalCheck {
			stats.CaseFile = failure.Shrunk.File
			t.Stats[check] = stats
		}
	}
}

// hasViolated reports whether the test has an unresolved violation of check.
func (t testHistory) hasViolated(check string) bool {
	_, ok := t.FailedSeeds[check]
	return ok
}

// countViolatingTests returns the number of tests with an unresolved violation of check.
func (h history) countViolatingTests(check string) int {
	count := 0
	for _, past := range h {
		if past.hasViolated(check) {
			count++
		}
	}
	return count
}

// forget removes the violations of check from all tests.
func (h history) forget(check string) {
	for _, past := range h {
		delete(past.FailedSeeds, check)
	}
}

// record adds the failures in tally to the history.
func (h history) record(tally *runner.Tally) {
	job := tally.Job
	past := h[job.Scenario.Test]
	if past.FailedSeeds == nil {
		past.FailedSeeds = map[string]int64{}
	}

	// Go backward, so that the first failure of each check is the one that remains.
	failureCounts := map[string]int{}
	for _, failure := range slices.Backward(tally.Failures()) {
		if !dependsOnMachine(failure) {
			past.FailedSeeds[failure.FirstCheck()] = failure.Seed
			failureCounts[failure.FirstCheck()] += 1 + failure.Duplicates
		}
	}

	// Rebuild the map, which drops the details of resolved violations.
	stats := map[string]ViolationStats{}
	for check := range past.FailedSeeds {
		stats[check] = past.Stats[check].afterRun(failureCounts[check], tally.Done)
	}
	past.Stats = stats

	if coversSeed(tally, job.FirstSeed) { // The job ran its whole range of seeds.
		past.FirstSeed = job.FirstSeed
		past.EndSeed = job.FirstSeed + int64(job.Seeds)
	}
	h[job.Scenario.Test] = past
}

// afterRun returns the statistics updated for a run of totalSeeds seeds, of which failedSeeds
// violated the check. A run with fewer seeds than the recorded one does not replace the counts,
// because repeating one failed seed says nothing about the failure rate.
func (s ViolationStats) afterRun(failedSeeds, totalSeeds int) ViolationStats {
	if failedSeeds == 0 {
		return s
	}
	s.IsMasked = false
	if totalSeeds >= s.Total {
		s.Failed = failedSeeds
		s.Total = totalSeeds
	}
	return s
}

// dependsOnMachine reports whether failure depends on the machine's speed or load, and so may not
// recur with the same code.
func dependsOnMachine(failure *runner.Failure) bool {
	return failure.OverBudget() || failure.Undecided() || failure.Class == runner.Timeout
}
