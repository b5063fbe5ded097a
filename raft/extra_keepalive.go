package raft

import (
	"slices"
	"sync/atomic"
	"time"

	"6.824/raft/consensus"
)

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
		if k.left.Add(-1) >= 0 && rf.unavailable() == nil {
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
		rf.notify(consensus.Alive{From: args.From, Term: s.Term})
		*reply = keepAlive{cluster, rf.me, args.From, s.Term}
	}
}
