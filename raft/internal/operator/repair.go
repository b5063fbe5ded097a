package operator

import (
	"errors"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

var (
	wipedVoterStops = checks.Add(sim.Check{
		Name:     "a wiped voter stops",
		Kind:     contract.Safety,
		Paper:    "Ongaro's dissertation, §3.8",
		Scripted: true,
	})
	soundServerKeepsRunning = checks.Add(sim.Check{
		Name: "a sound server keeps running",
		Kind: contract.Safety,
	})
)

// repair restarts servers half a second after they have stopped.
func (o *Operator) repair(a *sim.Actor) {
	for ; !o.done; a.Sleep(poll) {
		for _, c := range o.clusters {
			c.refresh()
			for id, s := range c.servers {
				c.checkWiped(id)
				rf := c.raft(id)
				if rf == nil || rf.Err() == nil {
					s.stoppedPolls = 0
					continue
				}
				s.stoppedPolls++
				if s.stoppedPolls == 1 {
					c.checkStop(s, rf)
				} else if s.stoppedPolls > 5 && s.Mistake() == "" {
					s.restart(rf.Err())
				}
			}
		}
	}
}

// checkWiped checks that a voter does not rejoin on an empty disk. The operator wipes a disk only
// when rejoining would do no harm, but the server can't know that, and so must stop.
func (c *cluster) checkWiped(id int) {
	s := c.servers[id]
	if s.Mistake() == fault.KindWipe && s.Incarnation() > s.loss.incarnation && c.runs(id) &&
		s.status.LastIndex > 0 {
		c.w.FailCheck(wipedVoterStops,
			"%s has forgotten its votes and %d entries, and takes part again.",
			s.Name(), s.loss.status.LastIndex)
	}
}

// checkStop checks that a fault explains why a server has stopped.
func (c *cluster) checkStop(s *server, rf Raft) {
	c.w.Count(countStoppedWithReason)
	c.w.Annotate(s.Name(), "has stopped: %v", rf.Err())
	if l, now := s.loss, rf.Status(); l != nil {
		if now.Term > l.status.Term || now.LastIndex > l.status.LastIndex {
			l.disk = nil
		}
		return
	}
	explains := func(f fault.Fault) bool {
		switch f.Kind {
		case fault.KindFailWrites:
			return fault.Among(f.Nodes, s.Name())
		case fault.KindMisroute:
			return fault.Among(f.From, s.Name())
		case fault.KindWrongDisk: // if half of the voters are foreign, nobody can tell which half
			return c.changed
		}
		return false
	}
	if s.Mistake() == "" && !slices.ContainsFunc(c.w.Injected(), explains) {
		c.w.FailCheck(soundServerKeepsRunning,
			"%s has its own disk and the right peers, but has stopped: %v", s.Name(), rf.Err())
	}
}

// restart restarts a server. A server that has lost state gets its intact disk back. If it has
// acknowledged more since the loss, no disk is complete, and the server stays stopped.
func (s *server) restart(why error) {
	switch {
	case s.loss == nil || !errors.Is(why, raft.ErrLostState):
		s.Repair(nil)
	case s.loss.disk == nil:
		return
	default:
		s.Repair(s.loss.disk)
		s.loss.disk = nil
	}
	s.stoppedPolls = 0
}

// stoppedForGood reports whether a server has lost state that no repair can bring back.
func (c *cluster) stoppedForGood(id int) bool {
	l := c.servers[id].loss
	rf := c.raft(id)
	return l != nil && l.disk == nil && rf != nil && errors.Is(rf.Err(), raft.ErrLostState)
}
