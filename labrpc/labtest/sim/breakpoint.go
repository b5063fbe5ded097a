package sim

import (
	"time"

	"6.824/labrpc/labtest/internal/bubble"
)

// scheduleBreak arranges for c.Break to be called just before the virtual time c.BreakAt, with the
// simulation suspended. The returned function cancels the call.
//
// An event scheduled for c.BreakAt would be too late, because the timers of the code under test
// fire independently of the event queue. A goroutine therefore sleeps until a nanosecond earlier.
//
// Call scheduleBreak before seeding the Go runtime's random choices. Otherwise the extra goroutine
// would change the choices made for later goroutines, and with them the run.
func (c *Config) scheduleBreak(b *bubble.Bubble) (cancel func()) {
	if c.Break == nil {
		return func() {}
	}
	canceled := make(chan struct{})
	go func() {
		select {
		case <-time.After(c.BreakAt - time.Nanosecond):
			b.Hold(c.Break)
		case <-canceled:
		}
	}()
	return func() { close(canceled) }
}
