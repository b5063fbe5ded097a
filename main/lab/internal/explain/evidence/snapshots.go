package evidence

import "cmp"

var (
	tailDropped     = breach("matching-tail-dropped") // the rules notice only a large loss
	olderInstalled  = breach("older-snapshot-installed")
	snapshotSkipped = sign("snapshot-never-applied")
	emptySnapshot   = sign("empty-snapshot-sent")
)

// An application is a message that the Raft suite's service has read from applyCh.
type application struct {
	index    int
	snapshot bool
}

func (s *raft) applies(event int) (a application, ok bool) {
	e := &s.Events[event]
	if e.Text != "applied" || e.Node != s.name+" service" {
		return a, false
	}
	o := decode(e.State)
	return application{asNumber(o["Index"]), o["Snapshot"] == true}, true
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
			s.note(emptySnapshot, c.sent, "after a restart, %s sent a snapshot without data", s)
		}
	}
}

func (s *raft) installed(c *rpc, before, after view) {
	if c.index < before.base {
		s.note(olderInstalled, c.delivered, "%s replaced its snapshot up to %d by one up to %d", s,
			before.base, c.index)
	} else if before.termAt(c.index) == c.indexTerm && after.last < before.last {
		s.note(tailDropped, c.delivered,
			"%s installed a snapshot up to %d, which matched its log, and dropped the "+
				"entries after it up to %d", s, c.index, before.last)
	}
	if c.index <= before.commit {
		return
	}
	late := s.between(c.delivered, s.end()) > overdue
	for i := c.delivered; i <= s.end(); i++ {
		a, ok := s.applies(i)
		if ok && (a.snapshot || a.index <= c.index) || s.life(i) != s.life(c.delivered) {
			return
		}
		late = late || ok
	}
	if !late {
		return
	}
	s.note(snapshotSkipped, c.delivered,
		"%s installed a snapshot up to %d, and its service had not got it when the run ended",
		s, c.index)
}
