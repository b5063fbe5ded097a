package raft

import (
	"fmt"
	"time"

	"6.824/raft/consensus"
)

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

// start starts the timer. Until stop, the driver must do nothing but use the disk.
func (w *watchdog) start(d *driver, limit time.Duration) {
	d.extra.keepAlive.setLimit(limit)
	if w.timer != nil {
		w.timer.Reset(limit)
		return
	}
	w.fired = make(chan struct{}, 1)
	w.timer = time.AfterFunc(limit, func() {
		d.rf.suspend()
		w.fired <- struct{}{}
	})
}

// stop stops the timer. If the timer has fired, the suspended peer resumes as a follower.
func (w *watchdog) stop(d *driver) {
	if inTime := w.timer.Stop(); inTime {
		return
	}
	<-w.fired
	d.node.Step(d.now, consensus.StepDown{})
	d.published = d.rf.Status()
	d.extra.observer.wasSuspended()
	d.rf.beginPeriod()
	if !d.rf.stopping() {
		d.rf.logger.Warn("raft: resumed, since the write has ended")
	}
}

func (rf *Raft) suspend() {
	rf.intake.close()
	rf.mu.Lock()
	before := rf.status
	rf.status.Role, rf.status.Leader = Follower, -1
	rf.mu.Unlock()
	if rf.stopping() {
		return
	}
	rf.logger.Error("raft: suspended, since the disk hangs")
	if before.Leader >= 0 && rf.config.ObserveRole != nil {
		rf.config.ObserveRole(before.Term, false)
	}
	rf.period.Load().end()
}
