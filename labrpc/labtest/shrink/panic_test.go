package shrink

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
)

func TestThePanicOfARunReachesTheCaller(t *testing.T) {
	failure := &Failure{
		Outcome: sim.Run(t, sim.Config{}, func(w *sim.World) { w.Violate("rule", "", "broken") }),
		Run:     func(*Case) *sim.Outcome { panic("oops") },
	}
	require.PanicsWithError(t, "oops", func() { Shrink(failure) })
}
