package raft

import (
	"errors"
	"fmt"

	"6.824/raft/consensus"
	"6.824/raft/internal/identity"
)

// An extraDriver is what a driver does beyond the lab. Each field is one extension, which owns its
// state. This file says where each of them takes part in "step, write, send, apply".
type extraDriver struct {
	d *driver

	headers   headers         // refuses messages that stem from an operator's mistake
	admission admission       // holds commands back under overload
	reads     reads           // ReadIndex
	changes   changes         // Change and TransferLeadership
	spools    spools          // snapshots that are written and read outside of the loop
	disk      slowDisk        // writes in the background, and disks that hang
	keepAlive *keepAliveTimer // heartbeats during a long batch
	observer  observer        // Config.Observe and Config.ObserveRole

	err     error            // ends the current batch before its output
	empty   bool             // the current batch has no events
	atBegin consensus.Status // published when the current batch began
}

// newExtraDriver extends a new driver, whose disk has the given identity.
func newExtraDriver(d *driver, ps *Persister, record identity.Record) *extraDriver {
	rf := d.rf
	rf.identity = Identity(record.ID())
	rf.members, rf.membersAt = d.node.Members()
	if size := record.InitialSize(); rf.membersAt == 0 && size > 0 && size != len(rf.peers) {
		rf.logger.Warn("raft: the list of peers does not match the members on the disk",
			"members", size, "peers", len(rf.peers))
	}
	checker := identity.NewChecker(record, d.node, rf.identityConfig(ps))
	return &extraDriver{
		d:         d,
		headers:   headers{d: d, Checker: checker},
		admission: admission{d: d},
		reads:     reads{d: d, waiting: map[uint64]read{}, unconfirmed: map[uint64]*waiter{}},
		changes:   changes{d: d, waiting: map[uint64]*waiter{}},
		spools:    spools{d: d},
		disk:      slowDisk{d: d},
		keepAlive: newKeepAliveTimer(rf),
		observer:  observer{rf: rf, node: d.node, status: Status{VotedFor: -1, Leader: -1}},
	}
}

// beginBatch comes before the first event of a batch. The commands in the intake go first.
func (x *extraDriver) beginBatch(batch []event) {
	x.empty, x.atBegin = len(batch) == 0, x.d.published
	x.headers.SetTime(x.d.now)
	x.keepAlive.start(x.d.rf.config.DiskTimeout)
	if x.err = x.disk.checkBackgroundWrite(x.admission.holdsBack()); x.err != nil {
		return
	}
	x.observer.cause = trigger{commands: x.admission.pauseIntake(), batch: batch}
	x.admission.reportUnapplied()
}

// step sees each event first. It reports whether the event is done with: because it belongs to an
// extension, is held back or is refused.
func (x *extraDriver) step(e event) (handled bool) {
	if x.err != nil || x.headers.Err() != nil {
		return true
	}
	if e.waiter != nil && e.waiter.loan.hasEnded() {
		return true
	}
	switch in := e.input.(type) {
	case consensus.Receive:
		return !x.headers.admitRequest(in, e.waiter)
	case response:
		return !x.headers.admitResponse(in)
	case consensus.Propose:
		return x.admission.queueIfOverloaded(proposal{in, e.waiter})
	case consensus.Compact:
		return false

	case consensus.Read:
		x.reads.start(read{waiter: e.waiter})
	case forwardedRead:
		x.reads.startForwarded(in, e.waiter)
	case confirmedRead:
		x.reads.finishForwarded(in)
	case consensus.ChangeMembers:
		x.changes.start(in, e.waiter)
	case consensus.Transfer:
		x.changes.startTransfer(in, e.waiter)
	case spoolOffer:
		x.spools.offer(in, e.waiter)
	case saveEnded:
		x.spools.saveEnded()
	case loadEnded:
		x.spools.loadEnded(in)
	case *backgroundWrite:
		x.disk.backgroundWriteEnded(in)
	case consensus.Event: // CancelChange and Alive, for which nobody waits
		x.d.node.Step(x.d.now, in)
	}
	return true
}

// afterStep comes after the last event of a batch. It returns an error if the peer must stop.
func (x *extraDriver) afterStep(ticked bool) error {
	if x.err != nil {
		return x.err
	}
	x.observer.cause.ticked = ticked
	x.admission.admitQueued()
	x.admission.resumeIntake()
	return x.markIfLost(x.headers.Err())
}

// isWriting reports whether the disk is still busy with an earlier output.
func (x *extraDriver) isWriting() bool { return x.disk.writing != nil }

// checkOutput sees each output first. It returns an error if the peer must stop.
func (x *extraDriver) checkOutput(out *consensus.Output) error {
	if out.Err != nil {
		return x.markIfLost(fmt.Errorf("%w: %w", ErrLostState, out.Err))
	}
	x.headers.Update()
	return nil
}

// beforeWrite returns once the disk is free for out. It adds the disk's identity to the write.
func (x *extraDriver) beforeWrite(out *consensus.Output) error {
	d := x.d
	if out.Parallel && x.isWriting() {
		return nil // the node holds new entries back until that write has ended
	}
	if err := x.disk.awaitBackgroundWrite(); err != nil {
		return err
	}
	if !d.journal.HasChanges(out) && !x.headers.NeedsWrite() {
		if len(out.Messages)+len(d.requests)+len(x.headers.refused) > 0 {
			return x.disk.syncRecovered()
		}
		return nil
	}
	d.rf.mailbox.Weigh(max(out.Entries.Count-1, 0))
	if record := x.headers.TakeRecord(); record != nil {
		d.journal.SetIdentity(record)
	}
	return nil
}

// publish copies the members and the identity to the Raft. The caller holds its lock.
func (x *extraDriver) publish() {
	rf := x.d.rf
	rf.members, rf.membersAt = x.d.node.KnownMembers()
	rf.identity = Identity(x.headers.ID())
}

// beforeSend comes after the status is published, and before anything else of out leaves the peer.
func (x *extraDriver) beforeSend(out *consensus.Output) {
	d := x.d
	leader := d.published.Leader
	if leader != x.observer.status.Leader && leader >= 0 && leader != d.rf.me {
		d.rf.clientEnd(leader) // dials it, for keep-alives
	}
	d.rf.backlog.uncommitted.Store(int64(d.node.Uncommitted()))
	x.observer.report(d.published, out)
	x.headers.addTo(out, x.isWriting())
	x.reads.answer(out.Reads)
	x.changes.sendTimeoutNow(out)
	x.changes.answer(out)
	x.spools.start(out)
}

// endBatch comes after the last output of a batch.
func (x *extraDriver) endBatch() {
	d := x.d
	x.keepAlive.stop()
	if x.empty && !d.rf.stopping() {
		x.auditInTests()
	}
	if len(x.admission.queue) > 0 && (d.published != x.atBegin || x.admission.canAdmit()) {
		d.rf.notify(roomMade{})
	}
}

// afterLastBatch comes when the peer has stopped.
func (x *extraDriver) afterLastBatch() { x.observer.stopped() }

// markIfLost returns err, for which the peer stops unless it is nil. If err says that the disk has
// lost state, markIfLost first notes that on the disk: after a restart, the servers that know of
// the loss may be down.
func (x *extraDriver) markIfLost(err error) error {
	if errors.Is(err, ErrLostState) && x.headers.HasCluster() {
		return errors.Join(err, x.disk.saveIdentity(x.headers.MarkLost()))
	}
	return err
}
