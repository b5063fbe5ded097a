package evidence

import (
	"slices"
	"sort"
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
		was := s.before(crash)
		now := s.views[i]
		if known(now.term) && now.term < was.term { // harmless if it has promised nothing in it
			s.note(factTermLostInCrash, restart,
				"%s crashed in term %d and restarted in term %d", s, was.term, now.term)
		}
		switch {
		case known(now.base) && now.base < was.base:
			s.note(factSnapshotLostInCrash, restart,
				"%s crashed with a snapshot up to %d and restarted with one up to %d",
				s, was.base, now.base)
		case known(now.last) && now.last < min(was.last, was.commit):
			s.note(factEntriesLostInCrash, restart,
				"%s restarted without entry %d, which it had committed", s, now.last+1)
		case known(now.applied) && now.applied < now.base:
			s.note(factRestartedBeforeSnapshot, restart,
				"%s restarted with a snapshot up to %d, but lastApplied = %d",
				s, now.base, now.applied)
		}
		s.restored(now)
	}
}

// restored examines the snapshot with which the suite's service has restarted.
func (s *raft) restored(now view) {
	index := 0
	for i := s.settled(now.event); i > 0 && s.life(i) >= s.life(now.event)-1; i-- {
		if upTo, snapshot, _ := s.applies(i); snapshot {
			index = max(index, upTo)
		}
	}
	if now.base > index {
		s.note(factSnapshotLostInCrash, now.event,
			"%s restarted with a log that begins after %d, but its service got a snapshot only "+
				"up to %d", s, now.base, index)
	}
}
