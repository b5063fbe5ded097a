package sim

import (
	"time"

	"6.824/labrpc/labtest/internal/bubble"
)

// awaitBreak arranges the call of c.Break, until cancel is called.
//
// An event of the engine would come too late, since the timers of the code under test fire without
// it. So a goroutine sleeps until the nanosecond before. It must start before the runtime is
// seeded, or it would change what later goroutines draw.
func (c *Config) awaitBreak(b *bubble.Bubble) (cancel func()) {
	if c.Break == nil {
		return func() {}
	}
	over := make(chan struct{})
	go func() {
		select {
		case <-time.After(c.BreakAt - 1):
			b.Hold(c.Break)
		case <-over:
		}
	}()
	return func() { close(over) }
}
