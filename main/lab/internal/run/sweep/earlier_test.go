package sweep

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAHeaderWithoutLongStallsIsOfTheSameRun(t *testing.T) {
	earlier := Header{Scenarios: make([]Scenario, 1)}
	now := Header{Scenarios: make([]Scenario, 1)}
	now.Scenarios[0].LongStalls = true
	require.NoError(t, checkSameRun(earlier, now))

	now.Scenarios[0].Total++
	require.ErrorContains(t, checkSameRun(earlier, now), "different scenarios")
}
