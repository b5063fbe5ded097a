package contract

// This file defines the versions and former names that keep stored cases readable across releases.
// A case is a file that reproduces one failure.

// The versions of the format of case files. A file whose header has no field "version" is of
// version 1.
const (
	// CaseVersion is written whenever possible, so that earlier releases can read the file.
	CaseVersion = 1
	// VariedCaseVersion adds the header field "varied", which says that the scenario's setup, such
	// as whether servers take snapshots, was drawn from the seed.
	VariedCaseVersion = 2
	// MethodCaseVersion is the newest version. It adds the field "method" of a fault, and the
	// header field "whole".
	MethodCaseVersion = 3
)

// Release is the sequence number of this release of the library. A case records it, because
// replaying the case with another release may produce different events.
const Release = 10

// Renamed returns the current name of a scenario, given a former name. It returns any other name
// unchanged. Stored cases and users' test functions may still contain former names.
func Renamed(scenario string) string {
	if scenario == "TestTenThousandKeys" {
		return "TestThousandsOfKeys"
	}
	return scenario
}
