package syllabus

import (
	"fmt"
	"slices"
)

// A Year is an edition of the course. It says what has changed since the one before.
type Year struct {
	Year    int
	Numbers map[string]string // the labs that have a new number from this year on
	// Tests have the form "raft/RPCBytes", without "Test" and without a part such as "2B".
	AddedTests, RemovedTests []string
	RaftHarness              []Behavior // all of this year's
}

// A Behavior is a detail in which the course's test harness differs between years. Students' code
// may depend on it, so the suites imitate it. Each is the name of a constant in package
// raft/rafttest/adapt, which has the full description.
type Behavior string

// The behaviors.
const (
	ReadsDuringMake Behavior = "ReadsDuringMake" // applyCh is read before Make returns
	NoCondInstall   Behavior = "NoCondInstall"   // CondInstallSnapshot is never called
	AcceptsRepeats  Behavior = "AcceptsRepeats"  // a command may be applied twice
	AcceptsResuming Behavior = "AcceptsResuming" // a restart need not replay commands
	AcceptsTermZero Behavior = "AcceptsTermZero" // the first leader may have term 0
	LaxSnapshots    Behavior = "LaxSnapshots"    // the snapshot tests check less
	ShortLogs       Behavior = "ShortLogs"       // Raft's state has a tighter size limit
)

// Years lists the editions in ascending order. They are derived from the files that the course
// handed out: raft/config.go, raft1/server.go, raft1/test.go and the tests. 2019 had the labs of
// 2018.
//
// Two other differences need no entry. Long network delays depend on the lab and not on the year:
// only Raft's tests enable them. And whether a missing snapshot is nil (until 2020) or empty is
// decided by the repository's own Persister.
var Years = []Year{
	{
		Year:        2018,
		RaftHarness: []Behavior{ReadsDuringMake, AcceptsRepeats, AcceptsResuming, AcceptsTermZero},
	},
	{
		Year:        2020,
		AddedTests:  []string{"raft/RPCBytes"},
		RaftHarness: []Behavior{ReadsDuringMake, AcceptsRepeats, AcceptsResuming},
	},
	{
		Year: 2021,
		AddedTests: []string{
			"raft/ManyElections", "raft/SnapshotBasic", "raft/SnapshotInstall",
			"raft/SnapshotInstallUnreliable", "raft/SnapshotInstallCrash",
			"raft/SnapshotInstallUnCrash", "kvraft/Speed", "shardkv/Concurrent3",
			"mr/JobCount", "mr/EarlyExit",
		},
		RemovedTests: []string{"shardkv/Challenge1Concurrent"},
		RaftHarness:  []Behavior{AcceptsRepeats, AcceptsResuming, LaxSnapshots},
	},
	{
		Year:        2022,
		AddedTests:  []string{"raft/SnapshotAllCrash"},
		RaftHarness: []Behavior{AcceptsRepeats, AcceptsResuming},
	},
	{
		Year:        2023,
		AddedTests:  []string{"raft/FollowerFailure", "raft/LeaderFailure", "raft/SnapshotInit"},
		RaftHarness: []Behavior{AcceptsRepeats, AcceptsResuming, NoCondInstall},
	},
	{
		Year: 2024,
		Numbers: map[string]string{"raft": "3", "kvraft": "4", "shardctrler": "5",
			"shardkv": "5"},
		AddedTests:  []string{"shardctrler/MinimalAgain", "shardkv/Rejection"},
		RaftHarness: []Behavior{AcceptsRepeats, AcceptsResuming, NoCondInstall},
	},
	{
		Year:        2025,
		RaftHarness: []Behavior{AcceptsRepeats, NoCondInstall},
	},
	{
		Year:         2026,
		AddedTests:   []string{"lock/ReliableBasic", "lock/ReliableNested"},
		RemovedTests: []string{"rsm/Shutdown", "rsm/RestartSubmit"},
		RaftHarness:  []Behavior{AcceptsRepeats, AcceptsResuming, NoCondInstall},
	},
}

// Edition returns the edition that was in use in a year, or the zero Year if there was none yet.
func Edition(year int) Year {
	for _, edition := range slices.Backward(Years) {
		if edition.Year <= year {
			return edition
		}
	}
	return Year{}
}

// LatestYear returns the most recent year whose labs are known.
func LatestYear() int { return Years[len(Years)-1].Year }

// CheckYear returns an error if the labs of a year are not known. It accepts 0, for no year.
func CheckYear(year int) error {
	first, last := Years[0].Year, LatestYear()
	if year != 0 && (year < first || year > last) {
		return fmt.Errorf("the labs of %d are not known, only those of %d to %d", year, first,
			last)
	}
	return nil
}

// IsIn reports whether the course had the lab in a year.
func (l Lab) IsIn(year int) bool {
	return l.From != 0 && l.From <= year && (l.Until == 0 || year <= l.Until)
}

// HasTest reports whether the course had a test of the lab in a year. That is true of any test
// that no year has added or removed, even if the course never had it.
func (l Lab) HasTest(year int, test string) bool {
	key := l.Name + "/" + Stem(test)
	return !slices.ContainsFunc(Years, func(edition Year) bool {
		if edition.Year > year {
			return slices.Contains(edition.AddedTests, key)
		}
		return slices.Contains(edition.RemovedTests, key)
	})
}

// MayLack reports whether the course requires an ability in some years, but not in this one.
func (l Lab) MayLack(year int, ability string) bool {
	test, isOptional := l.Optional[ability]
	return isOptional && !l.HasTest(year, test)
}
