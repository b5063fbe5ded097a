// Package tier, for suites, divides tests into two tiers: a quick one, which a plain go test runs,
// and a long one. The environment variable LAB_TIER chooses between them:
//
//	quick  the quick tier; this is the default
//	full   both tiers
//	long   the long tier, for a run that follows one of the quick tier: it leaves out the quick
//	       tier's seeds, but not the tests that belong to no tier
//
// A test joins the long tier by calling [Long]. The option labtest.Tiered divides a suite's seeds.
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
	// go test notes the variables that a running test reads, and uses no cached result for another
	// value. So this must not be read once, at start-up.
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

// Long skips the test unless the long tier runs. The message has the reason, such as "it builds
// six programs". The first test that is skipped also says how to run that tier.
func Long(t testing.TB, why string) {
	t.Helper()
	if _, long := Chosen(t); !long {
		gotest.NoteLongTier(t)
		t.Skipf("in the long tier, since %s", why)
	}
}

// Command returns the command that runs both tiers of a test, from the module's root.
func Command(test string) string { return gotest.BothTiers("-run", gotest.Only(test)) }
