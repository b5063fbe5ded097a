//go:debug randseednop=0

package labtest

import (
	"fmt"
	"math/rand"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
)

// Learners' code draws the same numbers for a seed, though all share one source and the scenarios
// run in parallel.
func TestLearnersNumbersFollowFromTheSeed(t *testing.T) {
	var mu sync.Mutex
	run := func(t *testing.T) map[string]int {
		drawn := map[string]int{}
		s := NewSuite("learners", nil, Learners())
		for i := range 4 {
			s.Add(Scenario{Name: fmt.Sprint("Test", i), Seeds: 5, Run: func(w *sim.World) {
				last := 0
				for range 100 {
					w.Self().Sleep(time.Millisecond)
					last = rand.Int()
				}
				mu.Lock()
				defer mu.Unlock()
				drawn[fmt.Sprint(i, w.Seed())] = last
			}})
		}
		t.Run("all", s.Run)
		return drawn
	}
	first := run(t)
	require.Greater(t, len(first), 4)
	require.Equal(t, first, run(t))
}
