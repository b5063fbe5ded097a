package operator

import (
	"slices"

	"6.824/labrpc/labtest/fault"
)

// permits reports whether a correct Raft survives a mistake now.
func (o *Operator) permits(f fault.Fault, node string) bool {
	c, id := o.find(node)
	if c == nil {
		return false
	}
	c.look()
	s := c.servers[id]
	if !s.settled || s.loss != nil { // a disk that knows nothing can't contradict the operator
		return false
	}
	switch f.Kind {
	case "wrongpeers":
		return true
	case "wrongdisk":
		owner, i := o.find(f.From[0])
		if owner != nil && (!owner.servers[i].settled || owner.servers[i].loss != nil) {
			return false // that may be as good as an empty disk
		}
		return owner == c || c.knowsItself()
	}
	if !c.knowsItself() || !c.canForget(id) {
		return false
	}
	s.loss = &loss{s.Disk().Image(), s.status, s.Incarnation()}
	return true
}

// knowsItself reports whether a server with a foreign or empty disk would hear only from sound
// servers of this cluster. Otherwise it might rightly conclude that it belongs to the other one.
func (c *cluster) knowsItself() bool {
	leadsOutside := func(f fault.Fault) bool {
		return f.Kind == "misroute" && !slices.Contains(c.Servers, f.Nodes[0]) &&
			(f.For == 0 || f.At+f.For >= c.w.Now()) &&
			slices.ContainsFunc(c.Servers, func(s string) bool { return fault.Among(f.From, s) })
	}
	return !c.damaged() && !slices.ContainsFunc(c.w.Injected(), leadsOutside) &&
		!slices.ContainsFunc(c.servers, func(s *server) bool { return s.Mistake() != "" })
}

// canForget reports whether nothing rests on a server's disk alone: all others have its entries,
// and know the winner of the last election. After a change of the members, a server that forgets
// it could form a majority with those who were removed.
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
