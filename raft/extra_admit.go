package raft

import (
	"math"
	"slices"
	"time"

	"6.824/raft/consensus"
)

// This file keeps commands out of a leader's log while its disk is behind or its backlog is full:
// see section Overload in doc.go, and consensus/extra_backlog.go. None of it is in the papers.

// An admission is the queue of the commands that wait for room in the log.
type admission struct {
	d         *driver
	unapplied int // bytes, as the node was told at the beginning of the batch

	queue  []proposal
	starts int           // the number of commands in the queue that are from Start
	moved  time.Duration // when the queue was last empty, or it or the service has made progress
	sent   int           // the last index that the service had received by then
	// refusing says that callers of Start have waited in vain for room in a bounded backlog. Until
	// the service has caught up, they don't wait again.
	refusing bool
}

// A proposal is a command, and the caller of Start that waits for its index.
type proposal struct {
	consensus.Propose
	waiter *waiter // nil for Offer
}

const proposalSize = 32 // bytes, without the data

// roomMade is the event that makes the driver look at the queue again.
type roomMade struct{}

// queueIfOverloaded queues a command unless the node may get it now, and reports whether it has.
func (a *admission) queueIfOverloaded(p proposal) (queued bool) {
	if p.waiter != nil {
		a.starts++
	}
	if len(a.queue) == 0 {
		a.moved = a.d.now
		if a.hasRoom(p) {
			a.endWait(p)
			return false
		}
	}
	a.queue = append(a.queue, p)
	return true
}

// hasRoom reports whether a command may be passed to the node now.
func (a *admission) hasRoom(p proposal) bool {
	// The node refuses commands during a transfer. If that fails, the leadership goes on, and
	// nothing would tell a caller of Offer that its command is lost.
	if p.waiter == nil && a.d.node.Transferring() {
		return false
	}
	return a.d.node.HasRoom(p.Data, a.maxBacklog())
}

// maxBacklog returns the bound on the leader's backlog. Start has no way to say "busy", and its
// caller may hold the lock without which the backlog can't shrink. So unless the service has set a
// bound, there is none for a command of Start, nor for the commands in front of it.
func (a *admission) maxBacklog() int {
	switch {
	case a.d.rf.config.bounded():
		return a.d.rf.config.MaxBacklogBytes
	case a.starts > 0:
		return math.MaxInt
	}
	return consensus.DefaultMaxBacklogBytes
}

// endWait takes a command out of the counts of those that wait for the log.
func (a *admission) endWait(p proposal) {
	if p.waiter == nil {
		a.d.rf.backlog.offered.Add(-int64(proposalSize + len(p.Data)))
	} else {
		a.starts--
	}
}

// reportUnapplied tells the node how many committed bytes the service has not received. A
// follower's node would ask the leader for a pause, but the course lets a service read applyCh as
// late as it likes. So it is told only if the service has set a bound, or uses Next.
func (a *admission) reportUnapplied() {
	a.unapplied = 0
	mayPause := a.d.rf.config.bounded() || a.d.rf.backlog.usesNext.Load()
	if mayPause || a.d.published.Role == Leader {
		a.unapplied = int(a.d.rf.applier.bytes.Load())
	}
	a.d.node.Step(a.d.now, consensus.Unapplied{Bytes: a.unapplied})
}

// admitQueued passes the commands in the queue to the node, as far as there is room.
func (a *admission) admitQueued() {
	if a.refusing && a.unapplied == 0 && a.d.node.HasRoom(nil, a.maxBacklog()) {
		a.refusing = false
	}
	for a.canAdmit() {
		a.endWait(a.queue[0])
		a.d.propose(a.queue[0].Propose, a.queue[0].waiter)
		a.queue[0] = proposal{}
		a.queue, a.moved = a.queue[1:], a.d.now
	}
	if len(a.queue) == 0 {
		return
	}
	a.d.rf.notifyBelow(a.unapplied)
	if a.d.rf.config.bounded() {
		a.refuseIfStuck()
	}
}

// canAdmit reports whether the queue has a command, and the log has room for it.
func (a *admission) canAdmit() bool {
	return len(a.queue) > 0 && a.hasRoom(a.queue[0])
}

// holdsBack reports whether commands wait for room in the log, or are refused for lack of it.
func (a *admission) holdsBack() bool { return len(a.queue) > 0 || a.refusing }

// refuseIfStuck answers the callers of Start in the queue with ErrBusy if the backlog stands still.
// A service may call Start with a lock that it also needs to apply commands. The backlog then can't
// shrink before Start returns.
func (a *admission) refuseIfStuck() {
	if sent := a.d.rf.applier.sent(); sent > a.sent {
		a.sent, a.moved = sent, a.d.now
	}
	patience := 2*a.d.rf.config.ElectionTimeout + timeToMove(a.d.node.Uncommitted())
	if !a.refusing && a.starts > 0 && a.d.now-a.moved > patience {
		a.d.rf.logger.Warn("raft: nothing is applied, so Start refuses commands for now")
		a.refusing = true
	}
	if !a.refusing {
		return
	}
	for _, p := range a.queue {
		if p.waiter != nil {
			p.waiter.term, p.waiter.err = a.d.published.Term, ErrBusy
			p.waiter.answer()
		}
	}
	a.queue = slices.DeleteFunc(a.queue, func(p proposal) bool { return p.waiter != nil })
	a.starts = 0
}

// timeToMove returns the additional time that a slow but healthy disk or link gets for some bytes:
// a second for each full MiB.
func timeToMove(bytes int) time.Duration { return time.Duration(bytes>>20) * time.Second }
