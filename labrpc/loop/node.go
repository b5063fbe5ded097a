package loop

import (
	"time"

	"6.824/labrpc/internal/simulated"
)

// A Node is a loop whose events are functions. They run one at a time on one goroutine, so the
// state they share needs no lock. They must not block. Start anything that takes time, such as an
// RPC, on another goroutine and post its result.
type Node struct {
	loop *Loop[func()]
	// A simulator wants to know whether the code uses the clock, which the loop always reads.
	isSimulated bool

	// These belong to the loop's goroutine.
	now    time.Duration
	timers timers
}

// Start starts a node on the given host. It runs until [Node.Close].
func Start(host Host) *Node {
	n := &Node{loop: New[func()](host)}
	if pace := simulated.QuietPace(host); pace != nil {
		n.loop.clock.pace = pace
		n.isSimulated = true
	}
	go n.loop.Run(n.turn)
	return n
}

// turn handles a batch and then the timers that are due. So a node that was paused sees the
// messages that have arrived meanwhile, such as heartbeats, before its timeouts fire.
func (n *Node) turn(now time.Duration, batch []func()) (deadline time.Duration, ok bool) {
	n.now = now
	for _, f := range batch {
		f()
	}
	return n.timers.fire(now), true
}

// Post runs f on the loop, later. It never blocks. It reports false if the node is closed and f
// will not run.
func (n *Node) Post(f func()) bool { return n.loop.Post(f) }

// Do runs f on the loop and waits until it returns. It reports false if f has not run, and will
// not, because the node was closed. Do is for other goroutines, such as those of RPC handlers. On
// the loop itself, it would block forever.
func (n *Node) Do(f func()) bool {
	done := make(chan struct{})
	return n.Post(func() { f(); close(done) }) && n.loop.Wait(done)
}

// Wait is [Loop.Wait]. It is for an RPC handler whose reply is not ready after one event, for
// example because other nodes must confirm the request first.
func (n *Node) Wait(done <-chan struct{}) bool { return n.loop.Wait(done) }

// Close stops the node as a crash would: no timer fires, and no function runs except those of the
// current batch, which Close does not wait for.
func (n *Node) Close() { n.loop.Close() }

// Now returns the time since Start by the host's clock, as of the current batch. Call it on the
// loop only. A simulator can skew this clock, but not that of package time.
func (n *Node) Now() time.Duration {
	if n.isSimulated {
		n.loop.host.Pace() // which counts as a reading
	}
	return n.now
}
