package workspace

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/testbin"
)

func TestMutantsMeetOneVariantInAnyOrderOfSubtests(t *testing.T) {
	variant := func(test string, seeds int) testbin.Scenario {
		return testbin.Scenario{Name: "TestSwarm", Test: test + "/TestSwarm", Seeds: seeds}
	}
	chosen := func(all ...testbin.Scenario) []testbin.Scenario {
		return (&Built{Scenarios: all}).once()
	}
	fast, slow := variant("TestPaces/Fast", 1), variant("TestPaces/Slow", 1)
	usual := variant("TestUsual", 9)
	require.Equal(t, []testbin.Scenario{fast}, chosen(fast, slow))
	require.Equal(t, []testbin.Scenario{fast}, chosen(slow, fast))
	require.Equal(t, []testbin.Scenario{usual}, chosen(slow, usual, fast))
}
