package stalls

import (
	"math/rand/v2"
	"time"

	"6.824/labrpc/labtest/internal/race"
)

// Linger sometimes stalls the calling goroutine in a free run, so that others get between two of
// its critical sections. Unlike a [Director] it keeps no record, whose lock would order the
// goroutines for the race detector.
func Linger() {
	const longest = 2 * time.Millisecond // about the time of a message
	if !race.Enabled {
		return
	}
	if o := Current(); o != nil && o.Free && rand.N(4) == 0 {
		time.Sleep(rand.N(longest >> rand.N(4)))
	}
}
