package operator

import (
	"slices"

	"6.824/labrpc/labtest/fault"
)

// permits reports whether a correct Raft can survive an operator's mistake f at a node now. The
// simulator skips the fault otherwise.
func (o *Operator) permits(f fault.Fault, node string) bool {
	c, id := o.find(node)
	if c == nil {
		return false
	}
	c.refresh()
	s := c.servers[id]
	if !s.hasClusterID || s.loss != nil { // without its identity, a disk can't reveal the mistake
		return false
	}
	switch f.Kind {
	case fault.KindWrongPeers:
		return true
	case fault.KindWrongDisk:
		owner, i := o.find(f.From[0])
		if owner != nil && (!owner.servers[i].hasClusterID || owner.servers[i].loss != nil) {
			return false // the other disk may lack an identity, and would look like a new one
		}
		return owner == c || c.isIntact()
	}
	if !c.isIntact() || !c.canForget(id) {
		return false
	}
	s.loss = &loss{s.Disk().Image(), s.status, s.Incarnation()}
	return true
}

// isIntact reports whether a server with a foreign or empty disk would hear only from healthy
// servers of this cluster. Otherwise it might rightly conclude that it belongs to another cluster.
func (c *cluster) isIntact() bool {
	misroutesOutside := func(f fault.Fault) bool {
		if f.Kind != fault.KindMisroute || slices.Contains(c.Servers, f.Nodes[0]) {
			return false
		}
		hasEnded := f.For != 0 && f.At+f.For < c.w.Now()
		isAffected := func(server string) bool { return fault.Among(f.From, server) }
		return !hasEnded && slices.ContainsFunc(c.Servers, isAffected)
	}
	return !c.damaged() && !slices.ContainsFunc(c.w.Injected(), misroutesOutside) &&
		!slices.ContainsFunc(c.servers, func(s *server) bool { return s.Mistake() != "" })
}

// canForget reports whether a server can lose its disk without harm: all other servers have its
// entries, and know the winner of the last election. That is never so after a change of the
// members, since a server that forgets the change could form a majority with the removed servers.
func (c *cluster) canForget(id int) bool {
	if c.changed || c.Founders < 3 {
		return false
	}
	mine := c.servers[id].status
	for other, s := range c.servers[:c.Founders] {
		theirs := s.status
		if !c.runs(other) || theirs.Term != mine.Term || theirs.LastTerm != mine.Term ||
			theirs.LastIndex-theirs.Unwritten < mine.LastIndex {
			return false
		}
	}
	return true
}
