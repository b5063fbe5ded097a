package raft

import (
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"6.824/raft/consensus"
)

// checkBackgroundWrite decides what to do about a background write that has taken longer than
// DiskTimeout. The leader goes on as long as its followers commit entries without it, and the
// service receives them. If that stops, or if commands are held back, the driver waits for the
// write. The watchdog then suspends the peer at once, so that another server can lead.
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
	if d.admission.holdsBack() {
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
	rf.intake.close()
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

// A turn of the loop can outlast an election timeout although nothing is wrong: it may write one
// huge entry, or rewrite the log on a slow disk. A silent leader would then be deposed, and so
// would a leader whose followers are silent. So during a long turn, a timer exchanges heartbeats
// in the driver's place. These keep-alives only restart timeouts. They promise nothing about a log
// or a vote, so they need not wait for the write. None of this is in the papers.

// keepAlive is both the request and the reply. The zero value is a refusal.
type keepAlive struct {
	Cluster        uint64 // see Identity
	From, To, Term int
}

// A keepAliveTimer runs during each turn. It gives up in the end, so that a leader whose loop is
// stuck is replaced.
type keepAliveTimer struct {
	timer    *time.Timer
	interval time.Duration
	left     atomic.Int64 // how many more times it fires
}

func newKeepAliveTimer(rf *Raft) *keepAliveTimer {
	// The last heartbeat may be an interval old when a turn begins. Half of the remaining timeout
	// is left for the network. The nanosecond avoids ties with the round times of a simulation.
	k := &keepAliveTimer{interval: max((rf.config.ElectionTimeout-rf.config.Heartbeat)/2-1, 1)}
	k.timer = time.AfterFunc(time.Hour, func() {
		if k.left.Add(-1) >= 0 && rf.mailbox.serving() {
			rf.sendKeepAlives()
			k.timer.Reset(k.interval)
		}
	})
	k.stop()
	return k
}

func (k *keepAliveTimer) start(limit time.Duration) {
	k.setLimit(limit)
	k.timer.Reset(k.interval)
}

// setLimit sets the time from now after which the timer gives up.
func (k *keepAliveTimer) setLimit(limit time.Duration) { k.left.Store(int64(limit / k.interval)) }

func (k *keepAliveTimer) stop() {
	k.left.Store(0)
	k.timer.Stop()
}

// sendKeepAlives calls a leader's followers, or a follower's leader.
func (rf *Raft) sendKeepAlives() {
	rf.mu.Lock()
	s, m, cluster := rf.status, rf.members, rf.identity.Cluster
	rf.mu.Unlock()
	servers := []int{s.Leader}
	if s.Role == Leader {
		servers = slices.Concat(m.Voters, m.Old, m.Learners)
	}
	for _, to := range servers {
		if to < 0 || to == rf.me {
			continue
		}
		if end := rf.knownEnd(to); end != nil {
			args, reply := &keepAlive{cluster, rf.me, to, s.Term}, new(keepAlive)
			end.Go("Raft.KeepAlive", args, reply, func(err error) {
				if err == nil && s.Role == Leader { // a leader has to show by itself that it works
					rf.KeepAlive(reply, new(keepAlive))
				}
			})
		}
	}
}

// KeepAlive handles the heartbeat of a peer whose loop is busy. It does not wait for this peer's.
func (rf *Raft) KeepAlive(args, reply *keepAlive) {
	cluster, s := rf.Identity().Cluster, rf.Status()
	stranger := args.To != rf.me || cluster != 0 && args.Cluster != 0 && args.Cluster != cluster
	if !stranger && args.Term == s.Term && (s.Role == Leader || args.From == s.Leader) {
		rf.mailbox.post(consensus.Alive{From: args.From, Term: s.Term})
		*reply = keepAlive{cluster, rf.me, args.From, s.Term}
	}
}
