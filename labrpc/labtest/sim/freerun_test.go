package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
)

func TestFreeRunJudgesOnlySafety(t *testing.T) {
	failedCheck := func(scenario func(*sim.World)) string {
		c := sim.Config{Stalls: sim.FreeRun, Limit: time.Minute, Patience: time.Minute}
		v := sim.Run(t, c, scenario).Violation
		require.NotNil(t, v)
		return v.Check
	}
	require.Equal(t, sim.NotVacuous, failedCheck(func(w *sim.World) { w.Sleep(time.Hour) }))
	require.Equal(t, "a rule",
		failedCheck(func(w *sim.World) { w.Violate("a rule", "", "broke") }))

	// A stale read is wrong even if it begins in the instant in which the write has returned.
	require.Equal(t, "linearizability", failedCheck(func(w *sim.World) {
		const read = 0
		h := sim.NewHistory(w, linear.Registers(func(int) string { return "key" },
			func(old, written int) (int, bool) { return max(old, written), written == read }))
		h.Invoke(0, 7)(0)
		h.Invoke(1, read)(0)
	}))
}
