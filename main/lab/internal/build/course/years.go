package course

import (
	"fmt"
	"slices"
)

// An edition describes the course's tests in one year.
type edition struct {
	year        int
	raftHarness []harnessBehavior // how the year's test harness for Raft behaves

	// The changes from the previous edition. Tests have the form "raft/RPCBytes", without the
	// prefix "Test" or a suffix such as "2B".
	addedTests   []string
	removedTests []string
}

// editions lists the known years in ascending order. It is derived from the files that the course
// handed out: raft/config.go, raft1/server.go, raft1/test.go and the tests. There is no entry for
// 2019, which had the labs of 2018.
//
// Two other differences need no entry. Long network delays depend on the lab and not on the year:
// only Raft's tests enable them. And whether a missing snapshot is nil (until 2020) or empty is
// decided by the repository's own Persister.
var editions = []edition{
	{
		year: 2018,
		raftHarness: []harnessBehavior{
			readsDuringMake, acceptsRepeats, acceptsResuming, acceptsTermZero,
		},
	},
	{
		year:        2020,
		raftHarness: []harnessBehavior{readsDuringMake, acceptsRepeats, acceptsResuming},
		addedTests:  []string{"raft/RPCBytes"},
	},
	{
		year:        2021,
		raftHarness: []harnessBehavior{acceptsRepeats, acceptsResuming, laxSnapshots},
		addedTests: []string{
			"raft/ManyElections", "raft/SnapshotBasic", "raft/SnapshotInstall",
			"raft/SnapshotInstallUnreliable", "raft/SnapshotInstallCrash",
			"raft/SnapshotInstallUnCrash", "kvraft/Speed", "shardkv/Concurrent3",
			"mr/JobCount", "mr/EarlyExit",
		},
		removedTests: []string{"shardkv/Challenge1Concurrent"},
	},
	{
		year:        2022,
		raftHarness: []harnessBehavior{acceptsRepeats, acceptsResuming},
		addedTests:  []string{"raft/SnapshotAllCrash"},
	},
	{
		year:        2023,
		raftHarness: []harnessBehavior{acceptsRepeats, acceptsResuming, noCondInstall},
		addedTests:  []string{"raft/FollowerFailure", "raft/LeaderFailure", "raft/SnapshotInit"},
	},
	{
		year:        2024,
		raftHarness: []harnessBehavior{acceptsRepeats, acceptsResuming, noCondInstall},
		addedTests:  []string{"shardctrler/MinimalAgain", "shardkv/Rejection"},
	},
	{
		year:        2025,
		raftHarness: []harnessBehavior{acceptsRepeats, noCondInstall},
	},
	{
		year:         2026,
		raftHarness:  []harnessBehavior{acceptsRepeats, acceptsResuming, noCondInstall},
		addedTests:   []string{"lock/ReliableBasic", "lock/ReliableNested"},
		removedTests: []string{"rsm/Shutdown", "rsm/RestartSubmit"},
	},
}

// RenumberingYear is the year in which the course inserted a new lab 2, so that Raft became lab 3
// and the later labs also moved up by one.
const RenumberingYear = 2024

// editionOf returns the edition that was in use in a year, or the zero edition if the year
// precedes all known editions.
func editionOf(year int) edition {
	for _, candidate := range slices.Backward(editions) {
		if candidate.year <= year {
			return candidate
		}
	}
	return edition{}
}

// LatestYear returns the most recent year whose labs are known.
func LatestYear() int { return editions[len(editions)-1].year }

// CheckYear returns an error if year is outside the range of known years. It accepts 0, which
// means that no year was specified.
func CheckYear(year int) error {
	if year == 0 {
		return nil
	}
	first, last := editions[0].year, LatestYear()
	if year < first || year > last {
		return fmt.Errorf("the labs of %d are not known, only those of %d to %d",
			year, first, last)
	}
	return nil
}

// YearHasLab reports whether a lab was part of the course in the given year.
func YearHasLab(year int, lab string) bool {
	const redesignYear = 2025 // the course replaced all labs that build on Raft
	switch lab {
	case "kvsrv":
		return year >= RenumberingYear
	case "kvraft", "shardctrler", "shardkv":
		return year < redesignYear
	}
	if IsLabSince2024(lab) {
		return year >= redesignYear
	}
	return IsLab(lab)
}

// YearHasTest reports whether a test of a lab was part of the course in the given year. It returns
// true for any test that [editions] does not list as added or removed, even if the course never
// had that test.
func YearHasTest(year int, lab, test string) bool {
	key := lab + "/" + baseTestName(test)
	for _, e := range editions {
		addedLater := e.year > year && slices.Contains(e.addedTests, key)
		alreadyRemoved := e.year <= year && slices.Contains(e.removedTests, key)
		if addedLater || alreadyRemoved {
			return false
		}
	}
	return true
}

// YearHasTest reports whether a test of a lab was part of the course in the repository's year.
func (r *Repo) YearHasTest(lab, test string) bool { return YearHasTest(r.Year(), lab, test) }

// performanceTests lists the tests that only enforce a limit on time, on bytes sent, or on work
// done.
var performanceTests = []string{"Speed", "RPCBytes", "JobCount"}

// SkipReason returns the reason to skip a test for this repository, or "" if the test should run.
// Only the performance tests of other years are skipped. The remaining tests of other years still
// run, because they can find real bugs.
func (r *Repo) SkipReason(lab, test string) string {
	if slices.Contains(performanceTests, baseTestName(test)) && !r.YearHasTest(lab, test) {
		return fmt.Sprintf("the labs of %d did not have this bound", r.Year())
	}
	return ""
}
