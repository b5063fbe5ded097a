package evidence

// appends examines the server as a follower.
func (s *raft) appends() {
	for _, c := range s.heard {
		before, after := s.around(c)
		taken := c.yes || (c.replied == never && after.last != before.last &&
			(c.index <= before.base || before.termAt(c.index) == c.indexTerm))
		if c.kind != appendEntries || !taken || !known(c.reach) {
			continue
		}
		if known(before.last, after.last, c.indexTerm) {
			s.accepted(c, before, after)
		}
		if known(before.commit) && after.commit > max(before.commit, c.reach) {
			s.note(factCommittedBeyondRequest, c.delivered,
				"%s committed up to %d after a request that matched its log only up to %d",
				s, after.commit, c.reach)
		}
	}
}

// accepted examines what a successful AppendEntries has done to the log.
func (s *raft) accepted(c *rpc, before, after view) {
	conflict, readable := false, true
	for i, term := range c.entries {
		index := c.index + 1 + i
		if was := before.termAt(index); known(was) {
			conflict = conflict || was != term
		} else if index <= before.last && index > before.base {
			readable = false
		}
	}
	want := max(before.last, c.reach)
	if conflict {
		want = c.reach
	}
	switch had := before.termAt(c.index); {
	case c.index < before.base:
		if after.last != want && after.last != before.last && (readable || after.last != c.reach) {
			s.note(factEntriesMisplacedBehindSnapshot, c.delivered,
				"%s, with a snapshot up to %d and a log up to %d, got the entries after %d "+
					"up to %d; then its log ended at %d",
				s, before.base, before.last, c.index, c.reach, after.last)
		}
		return
	case c.index > before.last || (known(had) && had != c.indexTerm):
		if len(c.entries) > 0 || after.commit > before.commit { // otherwise it had no effect
			s.note(factMismatchAccepted, c.delivered,
				"%s reported success to %s, though it had no entry %d of term %d",
				s, c.method, c.index, c.indexTerm)
		}
		return
	case conflict && after.last > want:
		s.note(factConflictKept, c.delivered,
			"%s received conflicting entries up to %d, and kept its log up to %d",
			s, c.reach, after.last)
	}
	for i, term := range c.entries {
		if now := after.termAt(c.index + 1 + i); conflict && known(now) && now != term {
			s.note(factConflictKept, c.delivered,
				"%s accepted entry %d of term %d, and kept its own of term %d",
				s, c.index+1+i, term, now)
		}
	}
}
