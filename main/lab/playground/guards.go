package playground

import (
	"fmt"
	"time"
)

// This file has what lab calls in its copy of the user's code: see guards.go in package course.

// endless is the number of iterations at one instant after which a loop counts as endless. No log
// in a playground has nearly as many entries.
const endless = 1 << 20

// A Loop counts the iterations of a loop in one call of a function. Its zero value is ready.
type Loop struct {
	turns int   // since the clock last moved
	now   int64 // at the last look
}

// Turn counts an iteration, and panics if the loop is endless. The page knows the text.
func (l *Loop) Turn() {
	const batch = 1 << 10 // iterations between two looks at the clock
	l.turns++
	if l.turns%batch != 0 {
		return
	}
	if now := time.Now().UnixNano(); now != l.now {
		*l = Loop{now: now}
	} else if l.turns >= endless {
		panic("endless loop: a million iterations without a wait")
	}
}

// Exit replaces os.Exit.
func Exit(code int) { panic(fmt.Sprintf("os.Exit(%d)", code)) }
