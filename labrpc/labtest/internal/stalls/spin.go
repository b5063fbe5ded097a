package stalls

import (
	"time"

	"6.824/labrpc/labtest/internal/goroutine"
)

// A spinner is a goroutine that a lock has put to sleep, because it was asked for again and again
// at one instant.
type spinner struct {
	id   uintptr
	woke int64
}

// Spun records that the calling goroutine has just woken from such a sleep.
func Spun() {
	if o := Current(); o != nil {
		o.spinner.Store(&spinner{goroutine.ID(), time.Now().UnixNano()})
	}
}

// HasJustSpun reports whether the calling goroutine has called [Spun] at this instant.
func HasJustSpun() bool {
	o := Current()
	if o == nil {
		return false
	}
	s := o.spinner.Load()
	return s != nil && s.woke == time.Now().UnixNano() && s.id == goroutine.ID()
}
