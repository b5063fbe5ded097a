package stalls

import (
	"math/rand/v2"
	"time"

	"6.824/labrpc/labtest/internal/race"
)

// Jitter sometimes puts the calling goroutine to sleep, if its run looks for data races. Other
// goroutines can then run between two of its critical sections.
//
// Such a run cannot use a [Director], whose mutex would add happens-before edges that hide races.
func Jitter() {
	const (
		odds     = 4                    // one call in this many sleeps
		maxSleep = 2 * time.Millisecond // about the latency of a message
		scales   = 4                    // the bound is maxSleep divided by 1, 2, 4 or 8
	)
	if !race.Enabled {
		return
	}
	o := Current()
	if o == nil || !o.DetectsRaces {
		return
	}
	if rand.N(odds) == 0 {
		bound := maxSleep >> rand.N(scales)
		time.Sleep(rand.N(bound))
	}
}
