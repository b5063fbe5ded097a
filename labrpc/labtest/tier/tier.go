// Package tier divides tests into a quick tier, which a plain "go test" runs, and a long tier of
// slower tests. This package is not a stable API. A simulated test runs once for each of many
// random seeds, so its seeds can be divided between the tiers too. The environment variable
// LAB_TIER selects what runs:
//
//	quick  the quick tier (the default)
//	full   both tiers
//	long   the long tier, to complete an earlier quick run: the quick tier's seeds are skipped,
//	       but tests that are not assigned to a tier still run
//
// A test joins the long tier by calling [Long]. The option labtest.Tiered divides the random seeds
// of a suite between the tiers.
package tier

import (
	"os"
	"testing"

	"6.824/labrpc/labtest/internal/gotest"
)

// Variable is the environment variable that chooses the tiers.
const Variable = gotest.TierVariable

// Chosen reports which tiers run. It fails the test if [Variable] has an unknown value.
func Chosen(t testing.TB) (quick, long bool) {
	t.Helper()
	// Read the variable here and not at start-up. The cache of go test takes a variable into
	// account only if the variable is read while the tests are running.
	switch value := os.Getenv(Variable); value {
	case "", "quick":
		return true, false
	case "long":
		return false, true
	case "full":
		return true, true
	default:
		t.Fatalf("%s=%s: want quick, long or full", Variable, value)
		return false, false
	}
}

// Long skips the test unless the long tier is selected. reason appears in the skip message, such
// as "it builds six programs". With -v, the first skipped test also prints the command that runs
// the long tier.
func Long(t testing.TB, reason string) {
	t.Helper()
	if _, long := Chosen(t); !long {
		gotest.NoteLongTier(t)
		t.Skipf("in the long tier, since %s", reason)
	}
}

// Command returns a shell command that runs both tiers of the named test from the module's root.
func Command(test string) string { return gotest.BothTiers("-run", gotest.Only(test)) }
