package clock

import (
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
)

func TestLate(t *testing.T) {
	require.Zero(t, Late(0))
	require.Equal(t, 1001*time.Microsecond, Late(10))
	require.EqualValues(t, int64(math.MaxInt64), Late(math.MaxInt64))
}

func TestDistinctStartsOverInEachRun(t *testing.T) {
	var ahead []time.Duration
	for range 2 {
		c := sim.Config{Learners: true, Limit: time.Second, Patience: time.Minute}
		sim.Run(t, c, func(*sim.World) {
			for range 2 {
				ahead = append(ahead, time.Until(Distinct(7, time.Now())))
			}
		})
	}
	require.Equal(t, []time.Duration{0, 7, 0, 7}, ahead)
}

func TestOnlyBusyWaitingTakesTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l Loop
		took := func(turns int) time.Duration {
			time.Sleep(time.Second)
			began := time.Now()
			for range turns {
				l.Turn()
			}
			return time.Since(began)
		}
		require.Equal(t, 10*time.Millisecond, took(busyIterations+10*iterationsPerCheck))
		require.Zero(t, took(busyIterations), "it has blocked since")
	})
}
