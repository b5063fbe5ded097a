package pow

import (
	"fmt"
	"slices"
	"time"

	"6.824/pow/internal/ratelimit"
)

// One goroutine, the loop, owns the node's state. RPC handlers, replies and the node's user put
// events into its mailbox, and the loop handles one event at a time.

// event is a function that waits in the mailbox.
type event struct {
	run func()
	// sender is set if the event is an unsolicited message: an announcement or a request, which
	// other nodes can send at will. The event takes a place in this budget while it waits.
	sender *ratelimit.Budget
}

// post has the loop run f. It never blocks. It reports false if the node is dead.
func (n *Node) post(f func()) bool { return n.loop.Post(event{run: f}) }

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

// postUnsolicited is post for a message that the node has not asked for. It drops the message, and
// reports false, if the sender has Limits.Mailbox messages waiting already.
func (n *Node) postUnsolicited(sender *ratelimit.Budget, f func()) bool {
	if !sender.TryEnqueue() {
		return false
	}
	return n.loop.Post(event{run: f, sender: sender})
}

// awaitUnsolicited calls postUnsolicited, waits for f, and reports whether f has run.
func (n *Node) awaitUnsolicited(sender *ratelimit.Budget, f func()) bool {
	done := make(chan struct{})
	posted := n.postUnsolicited(sender, func() { f(); close(done) })
	return posted && n.loop.Wait(done)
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

// unsolicitedPerTurn is the number of unsolicited messages that the loop handles before it reads
// the mailbox again. So the replies that the node is waiting for overtake a flood.
const unsolicitedPerTurn = 50

// turn handles the events of the mailbox and the timers that are due, and returns the time of the
// next timer. See [loop.Loop.Run].
func (n *Node) turn(now time.Duration, batch []event) (deadline time.Duration, ok bool) {
	n.now = now
	for _, e := range batch {
		if e.sender != nil {
			n.unsolicited = append(n.unsolicited, e)
		} else {
			n.handle(e)
		}
	}
	k := min(len(n.unsolicited), unsolicitedPerTurn)
	for _, e := range n.unsolicited[:k] {
		e.sender.Dequeue()
		n.handle(e)
	}
	n.unsolicited = slices.Delete(n.unsolicited, 0, k)
	if len(n.unsolicited) > 0 {
		n.post(func() {}) // an empty event makes the next turn come at once
	}
	n.fireTimers()
	if err := n.chain.Err(); err != nil {
		n.fail(err)
		return 0, false
	}
	return min(n.nextPoll, n.peerTimers.Next(), n.miner.batchEnd), true
}

// handle runs an event, unless the disk has failed: then the node stops at the end of the turn.
func (n *Node) handle(e event) {
	if n.chain.Err() != nil {
		return
	}
	n.tasks.allowance = allowancePerEvent
	e.run()
}

// fireTimers does the work that is due by the clock.
func (n *Node) fireTimers() {
	if n.now >= n.nextPoll {
		n.nextPoll = n.now + n.cfg.Limits.Poll/2 + n.jitter(n.cfg.Limits.Poll)
		n.poll()
	}
	n.peerTimers.Fire(n.now, n.onPeerTimer)
	if n.now >= n.miner.batchEnd {
		n.onBatchEnd()
	}
}

// jitter returns a random duration from 0 to d, so that nodes do not all act at the same time.
func (n *Node) jitter(d time.Duration) time.Duration {
	return time.Duration(n.cfg.Rand.Int64N(int64(d) + 1))
}

// unixTime returns the date by the node's clock, in Unix seconds.
func (n *Node) unixTime() int64 { return n.started.Add(n.cfg.Ahead + n.now).Unix() }

// task is a computation that may take long and needs none of the node's state: decoding, hashing,
// verifying signatures. The loop runs small tasks itself, and hands large ones to another
// goroutine. Only one task runs at a time, so the tasks of a queue complete in order.
type task struct {
	cost int    // one unit is the time to verify a signature, about 50 µs
	work func() // runs on any goroutine
	then func() // runs on the loop, after work
}

// costOfBytes returns the cost of a task that decodes, hashes and looks up a number of bytes.
func costOfBytes(bytes int) int { return bytes / 10_000 }

// tasks holds the tasks that wait.
type tasks struct {
	blocks, txs []task // two queues; tasks for blocks go first
	offLoop     bool   // a task is running on another goroutine
	draining    bool   // drainTasks is on the loop's call stack
	allowance   int    // the cost that the loop may still take on itself in the current event
}

// allowancePerEvent bounds the total cost of the tasks that the loop runs itself in one event.
// Only this constant decides where a task runs, and not the speed of the machine or the contents
// of a cache, so that a simulated run can be repeated.
const allowancePerEvent = 64

// runTask adds a task to one of the two queues. The task may complete before runTask returns.
func (n *Node) runTask(queue *[]task, cost int, work, then func()) {
	*queue = append(*queue, task{cost, work, then})
	n.drainTasks()
}

// drainTasks runs tasks until the queues are empty, or a task has been handed to another
// goroutine.
func (n *Node) drainTasks() {
	ts := &n.tasks
	if ts.draining { // a task has queued another task, which the outer call will get to
		return
	}
	ts.draining = true
	defer func() { ts.draining = false }()
	for !ts.offLoop {
		queue := &ts.blocks
		if len(*queue) == 0 {
			queue = &ts.txs
		}
		if len(*queue) == 0 {
			return
		}
		t := (*queue)[0]
		*queue = (*queue)[1:]
		if t.cost <= ts.allowance {
			ts.allowance -= t.cost
			t.work()
			t.then()
			continue
		}
		ts.offLoop = true
		go func() {
			t.work()
			n.post(func() {
				ts.offLoop = false
				t.then()
				n.drainTasks()
			})
		}()
	}
}
