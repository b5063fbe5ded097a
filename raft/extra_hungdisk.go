package raft

import (
	"fmt"
	"time"

	"6.824/raft/consensus"
)

// This file deals with a disk that does not return at all.

// checkBackgroundWrite decides what to do about a background write that has taken longer than
// DiskTimeout. The leader goes on as long as its followers commit entries without it, and the
// service receives them. If that stops, or if snapshots or commands are held back, the driver
// waits for the write. The watchdog then suspends the peer at once, so that another server can
// lead.
func (d *driver) checkBackgroundWrite() error {
	w, limit := d.writing, d.rf.config.DiskTimeout
	if w == nil || time.Now().Before(w.due) {
		return nil
	}
	select {
	case <-w.done: // the disk is fine: the whole machine was paused
		return nil
	default:
	}
	if time.Since(w.checked) >= limit {
		if d.rf.applier.sent() < max(w.written.LastIndex, w.mustApply) {
			return d.awaitBackgroundWrite()
		}
		w.checked, w.mustApply = time.Now(), d.node.Status().LastIndex
		d.rf.config.Logger.Warn("raft: the leader's disk hangs", "for", limit+time.Since(w.due))
	}
	if d.compactions.writing != nil || d.admission.holdsBack() {
		return d.awaitBackgroundWrite()
	}
	return nil
}

// ErrDiskHung is the error of calls to a peer that can't go on without a write which has taken
// longer than [Config].DiskTimeout, until the write ends. It wraps [ErrNotLeader].
var ErrDiskHung = fmt.Errorf("%w: its disk hangs", ErrNotLeader)

// A watchdog is a timer that runs while the driver waits for the disk. If it fires, it suspends
// the peer, which then claims no leadership, keeps no caller waiting and queues no requests. The
// peer does not stop for good, because the disks of all servers may hang for a common reason, and
// the cluster should come back when they do.
type watchdog struct {
	timer *time.Timer
	fired chan struct{} // buffered; the timer has suspended the peer
}

// startWatchdog starts the timer. Until stopWatchdog, the driver must do nothing but use the disk.
func (d *driver) startWatchdog(limit time.Duration) {
	d.keepAlive.setLimit(limit)
	switch w := &d.watchdog; {
	case d.rf.mailbox.inMemory:
	case w.timer != nil:
		w.timer.Reset(limit)
	default:
		w.fired = make(chan struct{}, 1)
		w.timer = time.AfterFunc(limit, func() {
			d.rf.suspend()
			w.fired <- struct{}{}
		})
	}
}

// stopWatchdog stops the timer. If the timer has fired, the suspended peer resumes as a follower.
func (d *driver) stopWatchdog() {
	if d.rf.mailbox.inMemory {
		return
	}
	if inTime := d.watchdog.timer.Stop(); inTime {
		return
	}
	<-d.watchdog.fired
	d.node.Step(d.now, consensus.StepDown{})
	d.published, d.observer.leads = d.rf.Status(), false
	d.rf.resume()
}

func (rf *Raft) suspend() {
	rf.mu.Lock()
	before, killed := rf.status, rf.killed
	rf.status.Role, rf.status.Leader = Follower, -1
	rf.mu.Unlock()
	if killed {
		return
	}
	rf.config.Logger.Error("raft: suspended, since the disk hangs")
	if before.Role == Leader && rf.config.ObserveRole != nil {
		rf.config.ObserveRole(before.Term, false)
	}
	rf.mailbox.period.Load().end()
}

func (rf *Raft) resume() {
	rf.mu.Lock()
	killed := rf.killed
	if !killed {
		rf.mailbox.period.Store(new(period))
	}
	rf.mu.Unlock()
	if !killed {
		rf.config.Logger.Warn("raft: resumed, since the write has ended")
	}
}
