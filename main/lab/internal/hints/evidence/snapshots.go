package evidence

import (
	"cmp"

	"6.824/labrpc/labtest/contract"
)

// applies returns what the suite's service has read from applyCh in an event, if anything.
func (s *raft) applies(event int) (index int, snapshot, ok bool) {
	e := &s.Events[event]
	if e.Text != "applied" || e.Node != s.name+" service" {
		return 0, false, false
	}
	o := decode(e.State)
	return asNumber(o["Index"]), o["Snapshot"] == true, true
}

// snapshots examines the snapshots that the server sends and installs.
func (s *raft) snapshots() {
	for _, c := range s.heard {
		if before, after := s.around(c); c.kind == installSnapshot &&
			known(c.index, c.indexTerm) &&
			after.base == c.index && before.base != c.index {
			s.installed(c, before, after)
		}
	}
	for _, c := range s.asked {
		if data, ok := c.args["Data"]; c.kind == installSnapshot && ok && cmp.Or(data, "") == "" &&
			s.life(c.sent) > 1 {
			s.note(factEmptySnapshotSent, c.sent,
				"after a restart, %s sent a snapshot without data", s)
		}
	}
}

func (s *raft) installed(c *rpc, before, after view) {
	if c.index < before.base {
		s.note(factOlderSnapshotInstalled, c.delivered,
			"%s replaced its snapshot up to %d by one up to %d", s, before.base, c.index)
	} else if before.termAt(c.index) == c.indexTerm && after.last < before.last {
		s.note(contract.FactMatchingTailDropped, c.delivered, // the rules notice only a large loss
			"%s installed a snapshot up to %d, which matched its log, and dropped the "+
				"entries after it up to %d", s, c.index, before.last)
	}
	if c.index <= before.commit {
		return
	}
	late := s.between(c.delivered, s.end()) > overdue
	for i := c.delivered; i <= s.end(); i++ {
		index, snapshot, ok := s.applies(i)
		if (ok && (snapshot || index <= c.index)) || s.life(i) != s.life(c.delivered) {
			return
		}
		late = late || ok
	}
	if late {
		s.note(factSnapshotNeverApplied, c.delivered,
			"%s installed a snapshot up to %d, and its service had not got it when the run ended",
			s, c.index)
	}
}
