package clock

import (
	"path"
	"runtime"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

const (
	batch    = 8    // iterations between two looks at the clock
	patience = 4096 // iterations at one instant after which a loop counts as busy waiting
)

// A Loop lets time pass in a loop that waits without blocking. Otherwise virtual time would stand
// still until the loop ends, and the loop would run until time passes. A Loop belongs to one call
// of a function; its zero value is ready to use.
type Loop struct {
	turns  int   // since the clock last moved by itself
	now    int64 // at the last look
	pauses int   // since the clock last moved by itself
}

// Turn counts an iteration.
func (l *Loop) Turn() {
	l.turns++
	if l.turns%batch == 0 {
		l.look()
	}
}

func (l *Loop) look() {
	stalls.Proceed()
	switch now := time.Now().UnixNano(); {
	case stalls.HasJustSpun(): // a lock has let that time pass, and each turn costs real time
		l.turns = max(l.turns, patience)
	case now != l.now:
		*l = Loop{now: now}
		return
	}
	if l.turns < patience {
		return
	}
	// The loop may be endless by mistake, so the story of a failure names it.
	l.pauses++
	if l.pauses == int(time.Second/time.Millisecond) {
		if w := sim.Current(); w != nil && w.Traced() {
			_, file, line, _ := runtime.Caller(2)
			w.Record(sim.Event{Kind: trace.Shown, Finding: trace.BusyLoop}.Described(contract.Say(
				"the loop at %s:%d has run for a second without blocking", path.Base(file), line)))
		}
	}
	time.Sleep(time.Millisecond)
	l.now = time.Now().UnixNano()
}
