package contract

// The versions of case files. A header without the field "version" has version 1.
const (
	CaseVersion       = 1 // of most cases, which earlier releases can read, too
	VariedCaseVersion = 2 // the newest: of cases whose header has the field "varied"
)

// Release counts the releases of this library, up to this one. A case notes it, since another
// release may give the case another history.
const Release = 8

// Renamed returns today's name of a scenario that had another one in an earlier release, which
// saved cases and test functions may still use. It returns any other name unchanged.
func Renamed(scenario string) string {
	if scenario == "TestTenThousandKeys" {
		return "TestThousandsOfKeys"
	}
	return scenario
}
