package pow

import (
	"fmt"
	"time"
)

// One goroutine, the loop, owns the node's state. RPC handlers, replies and the node's user put
// events into its mailbox, and the loop handles one event at a time.

// post has the loop run f. It never blocks. It reports false if the node is dead.
func (n *Node) post(f func()) bool { return n.loop.Post(f) }

// onLoop has the loop run f, waits for f, and returns its error. If the node dies before f has
// run, the error is [ErrDead]. If the disk fails during f, whatever f has found is void: the error
// then wraps both ErrDead and the disk's error.
func (n *Node) onLoop(f func() error) error {
	err := ErrDead
	done := make(chan struct{})
	posted := n.post(func() {
		err = f()
		if failure := n.chain.Err(); failure != nil {
			err = fmt.Errorf("%w: %w", ErrDead, failure)
			return // the caller waits until turn has stopped the node, and has set Node.Err
		}
		close(done)
	})
	if posted {
		n.loop.Wait(done)
	}
	return err
}

// onStart is the node's first event. The node asks its peers for the blocks that it has missed
// while it was gone, and begins to mine.
func (n *Node) onStart() {
	for _, p := range n.peers {
		n.requestHeaders(p)
	}
	n.nextPoll = n.now + n.jitter(n.cfg.Limits.Poll)
	n.workOnNextBlock()
}

// turn handles the events of the mailbox and the timers that are due, and returns the time of the
// next timer. See [loop.Loop.Run].
func (n *Node) turn(now time.Duration, events []func()) (deadline time.Duration, ok bool) {
	n.now = now
	for _, event := range events {
		n.handle(event)
	}
	n.handleUnsolicited()

	if now >= n.nextPoll {
		n.nextPoll = now + n.cfg.Limits.Poll/2 + n.jitter(n.cfg.Limits.Poll)
		n.poll()
	}
	n.peerTimers.Fire(now, n.onPeerTimer) // timeouts of requests, and messages that had to wait
	if now >= n.miner.batchEnd {
		n.onBatchEnd()
	}

	if err := n.chain.Err(); err != nil { // the disk has failed
		n.fail(err)
		return 0, false
	}
	return min(n.nextPoll, n.peerTimers.Next(), n.miner.batchEnd), true
}

// jitter returns a random duration from 0 to d, so that nodes do not all act at the same time.
func (n *Node) jitter(d time.Duration) time.Duration {
	return time.Duration(n.cfg.Rand.Int64N(int64(d) + 1))
}

// unixTime returns the date by the node's clock, in Unix seconds.
func (n *Node) unixTime() int64 { return n.started.Add(n.cfg.Ahead + n.now).Unix() }
