package rules

import (
	"time"

	"6.824/labrpc/labtest/contract"
)

// A backlog has the entries that a leader's requests show in its log, beyond its commit index.
type backlog struct {
	commit int
	last   entry
	since  time.Duration // from then on, the first of them has been waiting
	until  time.Duration // the time of the leader's last request
}

// update notes a request of the leader.
func (b *backlog) update(commit int, last entry, now time.Duration) {
	if commit > b.commit || b.last.index <= b.commit {
		b.since = now
	}
	b.commit = max(b.commit, commit)
	b.until = now
	if last.index > b.last.index {
		b.last = last
	}
}

// uncommitted describes the entries that a leader has logged, and for a second not committed.
func (m *Monitor) uncommitted(name string) (text contract.Message) {
	// The monitor itself may be reporting the failure.
	if m.off.Load() || m.servers[name] == nil || !m.mu.TryLock() {
		return text
	}
	defer m.mu.Unlock()
	l := m.leaders[m.servers[name].promisedTerm]
	if l == nil || l.leader.name != name {
		return text
	}
	b := l.backlog
	if b.last.index <= b.commit || b.until-b.since < time.Second ||
		m.w.Now()-b.until > time.Second {
		return text
	}
	return contract.Say("%s leads term %d and has logged %v, but has committed only up to %d.",
		name, l.term, b.last, b.commit)
}
