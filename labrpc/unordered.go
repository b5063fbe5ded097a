package labrpc

import (
	"math/rand/v2"
	"time"
)

// To the race detector, every lock, channel and atomic counter orders the goroutines that use it.
// If all messages passed through one queue, a handler would come after everything that any sender
// had done so far, and its races would not be reported. See [Options.Unordered].

// travel executes the arrival of a message, or the failure of a call, on a goroutine of its own.
// Until then that goroutine only sleeps, which orders nothing.
func (n *Network) travel(x entry) {
	const tick = instant(time.Millisecond)
	due := (x.due + rand.N(tick)) / tick * tick // rounding at random keeps the mean delay
	time.Sleep(time.Duration(due - n.now()))
	if !n.closed.Load() {
		n.execute(x)
	}
}
