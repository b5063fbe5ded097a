package playground

import (
	"fmt"
	"time"
)

// In a browser, an endless loop in the user's code would freeze the playground, and os.Exit would
// end it. So lab rewrites its copy of the user's code to call the guards in this file, which panic
// instead. The playground's page recognizes the two panics by their messages.

const (
	// maxIterations is the number of iterations after which a loop is considered endless, if
	// virtual time has not advanced. No Raft log in the playground has nearly this many entries.
	maxIterations = 1 << 20

	// clockCheckInterval is the number of iterations between two readings of the clock.
	clockCheckInterval = 1 << 10
)

// A Loop detects that a loop is endless. Each call of a function has its own Loop for each of the
// function's loops. The zero value is ready to use.
type Loop struct {
	iterations int   // number of iterations since the clock last advanced
	lastClock  int64 // the last reading of the clock, in Unix nanoseconds
}

// Turn must be called once per iteration of the loop. It panics after maxIterations iterations
// during which virtual time did not advance.
func (l *Loop) Turn() {
	l.iterations++
	if l.iterations%clockCheckInterval != 0 {
		return
	}

	// The simulator's clock advances only while all goroutines are blocked.
	now := time.Now().UnixNano()
	if now != l.lastClock {
		l.lastClock = now
		l.iterations = 0
		return
	}
	if l.iterations >= maxIterations {
		panic("endless loop: a million iterations without a wait")
	}
}

// Exit replaces [os.Exit] in the user's code. It always panics.
func Exit(code int) { panic(fmt.Sprintf("os.Exit(%d)", code)) }
