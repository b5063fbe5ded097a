package pow

import (
	"slices"

	"6.824/pow/internal/ratelimit"
)

// This file keeps a flood of messages from holding up the loop.

// unsolicited is a message that other nodes can send at will: an announcement or a request. It
// takes a place in its sender's budget while it waits.
type unsolicited struct {
	sender *ratelimit.Budget
	event  func()
}

// postUnsolicited is post for a message that the node has not asked for. It drops the message, and
// reports false, if the sender has Limits.Mailbox messages waiting already.
func (n *Node) postUnsolicited(sender *ratelimit.Budget, f func()) bool {
	if !sender.TryEnqueue() {
		return false
	}
	return n.post(func() { n.backlog = append(n.backlog, unsolicited{sender, f}) })
}

// awaitUnsolicited calls postUnsolicited, waits for f, and reports whether f has run.
func (n *Node) awaitUnsolicited(sender *ratelimit.Budget, f func()) bool {
	done := make(chan struct{})
	posted := n.postUnsolicited(sender, func() { f(); close(done) })
	return posted && n.loop.Wait(done)
}

// unsolicitedPerTurn is the number of unsolicited messages that the loop handles before it reads
// the mailbox again. So the replies that the node is waiting for overtake a flood.
const unsolicitedPerTurn = 50

// handleUnsolicited handles the oldest messages of the backlog.
func (n *Node) handleUnsolicited() {
	k := min(len(n.backlog), unsolicitedPerTurn)
	for _, message := range n.backlog[:k] {
		message.sender.Dequeue()
		n.handle(message.event)
	}
	n.backlog = slices.Delete(n.backlog, 0, k)
	if len(n.backlog) > 0 {
		n.post(func() {}) // an empty event makes the next turn come at once
	}
}

// handle runs an event, unless the disk has failed: then the node stops at the end of the turn.
func (n *Node) handle(event func()) {
	if n.chain.Err() == nil {
		n.tasks.BeginEvent()
		event()
	}
}
