package rules

import (
	"time"

	"6.824/labrpc/labtest/contract"
)

// A backlog tracks the entries that a leader has sent but not committed. It breaks no rule, but
// helps a report to explain why clients are stuck.
type backlog struct {
	commit        int           // the highest commit index in the leader's requests
	last          entry         // the highest entry in the leader's requests
	waitingSince  time.Duration // when commit last advanced, or the backlog last began to fill
	lastRequestAt time.Duration
}

const (
	// minBacklogAge is how long entries must have waited before a report mentions them.
	minBacklogAge = time.Second
	// maxLeaderSilence is how long after its last request a server is assumed to lead still.
	maxLeaderSilence = time.Second
)

func (b *backlog) isEmpty() bool { return b.last.index <= b.commit }

// update records the commit index and the last entry of a request that the leader sends now.
func (b *backlog) update(commit int, last entry, now time.Duration) {
	if commit > b.commit || b.isEmpty() {
		b.waitingSince = now
	}
	b.commit = max(b.commit, commit)
	b.lastRequestAt = now
	if last.index > b.last.index {
		b.last = last
	}
}

// isStuck reports whether the leader is still active, and has long had entries to commit.
func (b *backlog) isStuck(now time.Duration) bool {
	isOld := b.lastRequestAt-b.waitingSince >= minBacklogAge
	leaderIsActive := now-b.lastRequestAt <= maxLeaderSilence
	return !b.isEmpty() && isOld && leaderIsActive
}

// describeBacklog describes the backlog of the named server if the server leads and its backlog is
// stuck. Otherwise it returns the zero message.
func (m *Monitor) describeBacklog(name string) contract.Message {
	s := m.servers[name]
	if s == nil || m.stopped.Load() {
		return contract.Message{}
	}
	// Lock would deadlock if the monitor itself is reporting the failure.
	if !m.mu.TryLock() {
		return contract.Message{}
	}
	defer m.mu.Unlock()

	l := m.leaderships[s.promisedTerm]
	if l == nil || l.leader != s || !l.backlog.isStuck(m.world.Now()) {
		return contract.Message{}
	}
	return contract.Say("%s leads term %d and has logged %v, but has committed only up to %d.",
		name, l.term, l.backlog.last, l.backlog.commit)
}
