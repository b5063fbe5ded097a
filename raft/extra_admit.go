package raft

import (
	"errors"
	"math"
	"slices"
	"time"

	"6.824/raft/consensus"
	"6.824/raft/internal/sizelimit"
)

// This file keeps commands out of a leader's log while its disk is behind or its backlog is full:
// see section Overload in doc.go, and consensus/extra_backlog.go. None of it is in the papers.

// ErrBusy means that a leader has refused a command because it has too many. It may accept the
// command later.
var ErrBusy = errors.New("too many operations in flight")

// Offer is like [Raft.Propose] for a service that recognizes its commands when they are applied,
// and needs no index. It never waits for room in the log, and returns [ErrBusy] if
// [Config].MaxOfferedBytes are waiting for that already.
//
// If Offer returns nil, the command will be committed, unless this peer stops or
// [Config].ObserveRole reports the end of its leadership. That report may come before Offer
// returns.
func (rf *Raft) Offer(command Raw) error {
	data := encodedCommand{rawTag, command}
	if err := sizelimit.Check(rf.config.MaxTransferBytes, data.size()); err != nil {
		return err
	}
	if _, _, ok := rf.gather(data); ok {
		return nil
	}
	if _, isLeader := rf.GetState(); !isLeader {
		return rf.notLeaderErr()
	}
	size := int64(proposalSize + data.size())
	if rf.offered.Add(size)-size >= int64(rf.config.MaxOfferedBytes) {
		rf.offered.Add(-size)
		return ErrBusy
	}
	rf.mailbox.postAndRun(event{input: consensus.Propose{Data: data.joined()}})
	return nil
}

// Backlog returns the approximate size in bytes of the entries that the service has not received
// yet, committed or not. A snapshot writes them to the disk again, so under load a service should
// postpone its snapshot until that replaces several times as many bytes.
func (rf *Raft) Backlog() int { return int(rf.uncommitted.Load() + rf.applier.bytes.Load()) }

// An admission is the queue of the commands that wait for room in the log.
type admission struct {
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
func (d *driver) queueIfOverloaded(p proposal) (queued bool) {
	a := &d.admission
	if p.waiter != nil {
		a.starts++
	}
	if len(a.queue) == 0 {
		a.moved = d.now
		if d.hasRoom(p) {
			d.endWait(p)
			return false
		}
	}
	a.queue = append(a.queue, p)
	return true
}

// hasRoom reports whether a command may be passed to the node now.
func (d *driver) hasRoom(p proposal) bool {
	// The node refuses commands during a transfer. If that fails, the leadership goes on, and
	// nothing would tell a caller of Offer that its command is lost.
	if p.waiter == nil && d.node.Transferring() {
		return false
	}
	return d.node.HasRoom(p.Data, d.maxBacklog())
}

// maxBacklog returns the bound on the leader's backlog. Start has no way to say "busy", and its
// caller may hold the lock without which the backlog can't shrink. So unless the service has set a
// bound, there is none for a command of Start, nor for the commands in front of it.
func (d *driver) maxBacklog() int {
	switch {
	case d.rf.config.bounded():
		return d.rf.config.MaxBacklogBytes
	case d.admission.starts > 0:
		return math.MaxInt
	}
	return consensus.DefaultMaxBacklogBytes
}

// endWait takes a command out of the counts of those that wait for the log.
func (d *driver) endWait(p proposal) {
	if p.waiter == nil {
		d.rf.offered.Add(-int64(proposalSize + len(p.Data)))
	} else {
		d.admission.starts--
	}
}

// reportUnapplied tells the node how many committed bytes the service has not received, and
// returns that number. A follower's node would ask the leader for a pause, but the course lets a
// service read applyCh as late as it likes. So it is told only if the service has set a bound, or
// uses Next.
func (d *driver) reportUnapplied() (bytes int) {
	mayPause := d.rf.config.bounded() || d.rf.applier.usesNext.Load()
	if mayPause || d.published.Role == Leader {
		bytes = int(d.rf.applier.bytes.Load())
	}
	d.node.Step(d.now, consensus.Unapplied{Bytes: bytes})
	return bytes
}

// admitQueued passes the commands in the queue to the node, as far as there is room. unapplied is
// what the node was told at the beginning of the batch.
func (d *driver) admitQueued(unapplied int) {
	a := &d.admission
	if a.refusing && unapplied == 0 && d.node.HasRoom(nil, d.maxBacklog()) {
		a.refusing = false
	}
	for d.canAdmit() {
		d.endWait(a.queue[0])
		d.propose(a.queue[0].Propose, a.queue[0].waiter)
		a.queue[0] = proposal{}
		a.queue, a.moved = a.queue[1:], d.now
	}
	if len(a.queue) == 0 {
		return
	}
	d.rf.applier.reportBelow(unapplied)
	if d.rf.config.bounded() {
		d.refuseIfStuck()
	}
}

// canAdmit reports whether the queue has a command, and the log has room for it.
func (d *driver) canAdmit() bool {
	return len(d.admission.queue) > 0 && d.hasRoom(d.admission.queue[0])
}

// holdsBack reports whether commands wait for room in the log, or are refused for lack of it.
func (a *admission) holdsBack() bool { return len(a.queue) > 0 || a.refusing }

// refuseIfStuck answers the callers of Start in the queue with ErrBusy if the backlog stands still.
// A service may call Start with a lock that it also needs to apply commands. The backlog then can't
// shrink before Start returns.
func (d *driver) refuseIfStuck() {
	a := &d.admission
	if sent := d.rf.applier.sent(); sent > a.sent {
		a.sent, a.moved = sent, d.now
	}
	patience := 2*d.rf.config.ElectionTimeout + timeToMove(d.node.Uncommitted())
	if !a.refusing && a.starts > 0 && d.now-a.moved > patience {
		d.rf.config.Logger.Warn("raft: nothing is applied, so Start refuses commands for now")
		a.refusing = true
	}
	if !a.refusing {
		return
	}
	for _, p := range a.queue {
		if p.waiter != nil {
			p.waiter.term, p.waiter.err = d.published.Term, ErrBusy
			p.waiter.answer()
		}
	}
	a.queue = slices.DeleteFunc(a.queue, func(p proposal) bool { return p.waiter != nil })
	a.starts = 0
}

// timeToMove returns the additional time that a slow but healthy disk or link gets for some bytes:
// a second for each full MiB.
func timeToMove(bytes int) time.Duration { return time.Duration(bytes>>20) * time.Second }
