package evidence

import (
	"slices"
	"sort"
)

var (
	termLost        = breach("term-lost-in-a-crash")
	untoldTermLost  = sign("untold-term-lost-in-a-crash")
	entriesLost     = breach("entries-lost-in-a-crash")
	snapshotLost    = sign("snapshot-lost-in-a-crash")
	restartedBehind = sign("restarted-before-its-snapshot")
)

// restarts compares what the server had before each crash with what it has afterwards.
func (s *raft) restarts() {
	for _, crash := range s.crashes {
		i := slices.IndexFunc(s.views, func(v view) bool { return v.event > crash })
		next := sort.SearchInts(s.starts, crash)
		if i < 0 || next == len(s.starts) || s.life(s.views[i].event) != s.life(crash)+1 ||
			len(s.arrived(crash, s.views[i].event)) > 0 {
			continue
		}
		restart := s.starts[next] // the first view may come later
		was, now := s.before(crash), s.views[i]
		term, entries := s.promised(crash, was.term)
		switch {
		case !known(was.term, now.term):
		case now.term < term:
			s.note(termLost, restart, "%s crashed in term %d and restarted in term %d", s,
				was.term, now.term)
		case now.term < was.term:
			s.note(untoldTermLost, restart, "%s crashed in term %d and restarted in term %d", s,
				was.term, now.term)
		}
		switch last := min(was.last, max(entries, was.commit)); {
		case known(now.base) && now.base < was.base:
			s.note(snapshotLost, restart,
				"%s crashed with a snapshot up to %d and restarted with one up to %d",
				s, was.base, now.base)
		case !known(last, now.last):
		case now.last < last || known(was.termAt(last), now.termAt(last)) &&
			was.termAt(last) != now.termAt(last):
			s.note(entriesLost, restart,
				"%s restarted without entry %d, which it had confirmed or committed", s, last)
		case known(now.applied) && now.applied < now.base:
			s.note(restartedBehind, restart, "%s restarted with a snapshot up to %d, but "+
				"lastApplied = %d", s, now.base, now.applied)
		}
		s.restored(now)
	}
}

// promised returns the latest term that the server has shown to others before an event, and the
// last index that it has acknowledged in the term current.
func (s *raft) promised(event, current int) (term, entries int) {
	for _, c := range s.heard {
		if c.replied == never || c.replied > event || !c.yes {
			continue
		}
		term = max(term, c.term)
		if c.term == current && c.kind == appendEntries && len(c.entries) > 0 {
			entries = max(entries, c.reach)
		}
	}
	for _, c := range s.asked {
		if c.sent < event {
			term = max(term, c.term)
		}
	}
	return term, entries
}

// restored examines the snapshot with which the suite's service has restarted.
func (s *raft) restored(now view) {
	index := 0
	for i := s.settled(now.event); i > 0 && s.life(i) >= s.life(now.event)-1; i-- {
		if a, ok := s.applies(i); ok && a.snapshot {
			index = max(index, a.index)
		}
	}
	if s.Header.Suite == "raft" && now.base > index {
		s.note(snapshotLost, now.event, "%s restarted with a log that begins after %d, but its "+
			"service got a snapshot only up to %d", s, now.base, index)
	}
}
