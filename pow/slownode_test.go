package pow_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

// In these scenarios, an attacker shows all nodes a better chain. A node that adopts it later than
// the others is still correct, so the scenario must wait for it.
func TestScenariosWaitForASlowNode(t *testing.T) {
	slow := labrpc.Conditions{Delay: labrpc.Constant(500 * time.Millisecond)}
	for _, tc := range []struct {
		scenario string
		seed     int64
	}{
		{"TestTieStays", 1},
		{"TestDoublePay", 72}, // If mining resumes too early, pow/0 extends the old chain.
	} {
		t.Run(tc.scenario, func(t *testing.T) {
			i := slices.IndexFunc(suite.Scenarios,
				func(sc labtest.Scenario) bool { return sc.Name == tc.scenario })
			require.GreaterOrEqual(t, i, 0)

			outcome := sim.Run(t, sim.Config{Seed: tc.seed}, func(w *sim.World) {
				for _, peer := range []string{"pow/1", "pow/2", "liar"} {
					w.Net().SetLink("pow/0", peer, slow)
				}
				suite.Scenarios[i].Run(w)
			})

			require.Empty(t, outcome.Frozen)
			require.Nil(t, outcome.Violation)
		})
	}
}
