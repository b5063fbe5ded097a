package contract

// This file defines the versions and former names that keep stored cases readable across releases.
// A case is a file that reproduces one failure.

// The versions of the format of case files. A header without the field "version" means version 1.
const (
	// CaseVersion is written whenever possible, so that earlier releases can read the file.
	CaseVersion = 1
	// VariedCaseVersion is the newest version. It adds the header field "varied", which says that
	// the seed also chose the scenario's setup.
	VariedCaseVersion = 2
)

// Release is the sequence number of this release of the library. A case records it, because
// replaying the case with another release may produce different events.
const Release = 8

// Renamed maps a scenario's name from an earlier release, which stored cases and test functions
// may still use, to its current name. It returns any other name unchanged.
func Renamed(scenario string) string {
	if scenario == "TestTenThousandKeys" {
		return "TestThousandsOfKeys"
	}
	return scenario
}
