package clock

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/standin/sync"
)

// Several handlers wait for a task by asking for one lock, each at its own point of a millisecond.
func TestBusyWaitingOnOneLockIsCheap(t *testing.T) {
	const spinners, milliseconds = 5, 1000
	for _, c := range []struct {
		rewritten bool  // the loop has a Loop
		most      int64 // turns per spinner and millisecond
	}{{true, 12}, {false, 120}} {
		var turns atomic.Int64
		sim.Run(t, sim.Config{Learners: true, MayLeak: true, Limit: time.Hour,
			Patience: time.Minute}, func(w *sim.World) {
			var mu sync.Mutex
			var over atomic.Bool
			for range spinners {
				go func() {
					for l := new(Loop); !over.Load(); turns.Add(1) {
						if c.rewritten {
							l.Turn()
						}
						mu.Lock()
						_ = over.Load()
						mu.Unlock()
					}
				}()
				w.Sleep(100 * time.Microsecond)
			}
			w.Sleep(milliseconds * time.Millisecond)
			over.Store(true)
		})
		require.Less(t, turns.Load(), c.most*spinners*milliseconds, "%+v", c)
	}
}
