package stalls

import (
	"time"

	"6.824/labrpc/labtest/internal/goroutine"
)

// A goroutine that spins on a lock would keep virtual time from advancing, so the simulator's
// locks put it to sleep. This file records such forced sleeps for package standin/clock, which
// detects loops that never block. A loop whose only sleeps were forced must still count as a busy
// loop.

// A spinWakeup is the end of a spinning goroutine's sleep.
type spinWakeup struct {
	goroutineID uintptr
	unixNano    int64 // the virtual time
}

// RecordSpin records that the calling goroutine has just woken from a forced sleep.
func RecordSpin() {
	if o := Current(); o != nil {
		o.lastSpin.Store(&spinWakeup{goroutineID: goroutine.ID(), unixNano: time.Now().UnixNano()})
	}
}

// HasJustSpun reports whether the calling goroutine called [RecordSpin] at the current virtual
// time.
func HasJustSpun() bool {
	o := Current()
	if o == nil {
		return false
	}
	last := o.lastSpin.Load()
	if last == nil {
		return false
	}
	return last.unixNano == time.Now().UnixNano() && last.goroutineID == goroutine.ID()
}
