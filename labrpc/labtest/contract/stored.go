package contract

// CaseVersion is the version of case files. A header without the field "version" has version 1.
const CaseVersion = 1

// Renamed returns today's name of a scenario that had another one in an earlier release, which
// saved cases and test functions may still use. It returns any other name unchanged.
func Renamed(scenario string) string {
	if scenario == "TestTenThousandKeys" {
		return "TestThousandsOfKeys"
	}
	return scenario
}
