package raft

import (
	"fmt"
	"time"

	"6.824/raft/consensus"
)

// ErrDiskHung is the error of calls to a peer that can't go on without a write which has taken
// longer than [Config].DiskTimeout, until the write ends. It wraps [ErrNotLeader].
var ErrDiskHung = fmt.Errorf("%w: its disk hangs", ErrNotLeader)

// A watchdog acts for a driver that waits for a hung disk. It suspends the peer, which then claims
// no leadership, keeps no caller waiting and queues no requests. The peer does not stop: disks
// that share a cause hang together, and come back together.
type watchdog struct {
	timer *time.Timer
	fired chan struct{} // buffered; the timer has suspended the peer
}

// watch starts the watchdog. Until unwatch, the driver must do nothing but use the disk.
func (l *driver) watch(limit time.Duration) {
	switch w := &l.watchdog; {
	case l.rf.box.inMemory:
	case w.timer != nil:
		w.timer.Reset(limit)
	default:
		w.fired = make(chan struct{}, 1)
		w.timer = time.AfterFunc(limit, func() {
			l.rf.suspend()
			w.fired <- struct{}{}
		})
	}
}

// unwatch stops the watchdog. If that has suspended the peer, it resumes as a follower.
func (l *driver) unwatch() {
	if l.rf.box.inMemory || l.watchdog.timer.Stop() {
		return
	}
	<-l.watchdog.fired
	l.node.Step(l.guard.now, consensus.StepDown{})
	l.seen, l.observe.leads = l.rf.Status(), false
	l.rf.resume()
}

func (rf *Raft) suspend() {
	rf.mu.Lock()
	before, killed := rf.status, rf.killed
	rf.status.Role, rf.status.Leader = Follower, -1
	rf.mu.Unlock()
	if killed {
		return
	}
	rf.config.Logger.Error("raft: suspended, since the disk hangs", "for", rf.config.DiskTimeout)
	if before.Role == Leader && rf.config.ObserveRole != nil {
		rf.config.ObserveRole(before.Term, false)
	}
	rf.box.period.Load().end()
}

func (rf *Raft) resume() {
	rf.mu.Lock()
	killed := rf.killed
	if !killed {
		rf.box.period.Store(newPeriod())
	}
	rf.mu.Unlock()
	if !killed {
		rf.config.Logger.Warn("raft: resumed, since the write has ended")
	}
}
