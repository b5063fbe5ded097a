package operator

import (
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/internal/property"
)

var (
	clusterSettlesAfterFaults = checks.Add(sim.Check{
		Name:     "the cluster settles after the faults",
		Kind:     contract.Safety,
		Paper:    "Raft extended, §5.6 and §6",
		Scripted: true,
	})
)

// watchQuorum checks that a client is served again and again while only a quorum is healed.
func (o *Operator) watchQuorum(a *sim.Actor) {
	for ; !o.done; a.Sleep(poll) {
		quorum := o.w.Quorum()
		if len(quorum) == 0 || !o.mustServe(quorum) {
			continue
		}
		over := func() bool { return len(o.w.Quorum()) == 0 }
		for ; !over(); a.Sleep(5 * poll) {
			if !o.serves(a, over) {
				a.FailCheck(property.QuorumMakesProgress,
					"%v are up and connected, but a client has waited for %v.%s",
					quorum, timeLimit, o)
			} else if !over() {
				a.Count(countServedByQuorum)
			}
		}
	}
}

// serves starts a client, and reports whether it is served in time or excused returns true first.
func (o *Operator) serves(a *sim.Actor, excused func() bool) bool {
	o.probes++
	began := a.Now()
	ended := a.Go(fmt.Sprint("client/probe", o.probes), o.probe)
	ok := a.Eventually(timeLimit, func() bool { return ended() || excused() })
	if ended() {
		o.served = began
	}
	return ok
}

// mustServe reports whether the named servers must be able to serve clients without the others.
func (o *Operator) mustServe(names []string) bool {
	return !slices.ContainsFunc(o.clusters, func(c *cluster) bool {
		unannounced := c.Change != nil && len(c.voters) > 1
		return unannounced || !c.isQuorum(names)
	})
}

// isQuorum reports whether those of the named servers that have intact disks are a majority of
// every set of voters that may be in use.
func (c *cluster) isQuorum(names []string) bool {
	sets := slices.Clone(c.voters)
	for _, s := range c.servers {
		if len(s.members.Voters) > 0 && slices.Contains(names, s.Name()) {
			sets = append(sets, s.members.Voters)
		}
	}
	return !slices.ContainsFunc(sets, func(voters []int) bool {
		n := 0
		for _, id := range voters {
			if c.servers[id].loss == nil && slices.Contains(names, c.Servers[id]) {
				n++
			}
		}
		return 2*n <= len(voters)
	})
}

// settle ends all faults. Then a client must be served, and all members must catch up. In a
// cluster whose members were changed, the last change must succeed first.
func (o *Operator) settle(a *sim.Actor) {
	a.Asks("settle", "", nil)()
	a.Heal()
	a.Sleep(poll)
	expect := func(ok bool, format string, args ...any) {
		if !ok {
			a.FailAndExit(clusterSettlesAfterFaults,
				"All faults have ended, but after %v %s.%s",
				timeLimit, contract.Say(format, args...), o)
		}
	}
	never := func() bool { return false }
	become := func(c *cluster, voters []int) {
		expect(a.Eventually(timeLimit,
			func() bool { return c.change(a, raft.Members{Voters: voters}) == nil }),
			"the voters could not be changed to %v", namesOf(c.Servers, voters...))
	}
	for _, c := range o.clusters {
		if c.changed {
			become(c, c.voters[len(c.voters)-1])
		}
	}
	expect(o.serves(a, never), "no client is served")
	for _, c := range o.clusters {
		expect(a.Eventually(timeLimit, c.caughtUp()), "a member has not caught up")
		expect(a.Eventually(timeLimit, c.removalsKnown), "a removed server has not learned of it")
	}
}

// caughtUp returns a condition: all voters store the entries that any server has committed by now.
func (c *cluster) caughtUp() func() bool {
	c.refresh()
	committed := 0
	for _, s := range c.servers {
		committed = max(committed, s.status.CommitIndex)
	}
	return func() bool {
		c.refresh()
		return !slices.ContainsFunc(c.voters[0], func(id int) bool {
			// Raft commits entries of earlier terms only together with a new entry, so check the
			// length of the log, and not the commit index.
			return !c.stoppedForGood(id) &&
				(!c.runs(id) || c.servers[id].status.LastIndex < committed)
		})
	}
}

// removalsKnown reports whether each removed server knows of its removal, provided that the leader
// is among the voters that the server would ask.
func (c *cluster) removalsKnown() bool {
	leader := c.refresh()
	return leader >= 0 && !slices.ContainsFunc(c.all(), func(id int) bool {
		known := c.servers[id].members
		return !slices.Contains(c.voters[0], id) && slices.Contains(known.Voters, leader) &&
			slices.Contains(slices.Concat(known.Voters, known.Learners), id)
	})
}

// String describes each server on a new line.
func (o *Operator) String() string { return o.Message().String() }

// Message is String in a form that can be translated.
func (o *Operator) Message() contract.Message {
	var lines []contract.Message
	for _, c := range o.clusters {
		c.refresh()
		for id, s := range c.servers {
			var line contract.Message
			switch rf, st := c.raft(id), s.status; {
			case rf == nil:
				line = contract.Say("\n%s is down", s.Name())
			case rf.Err() != nil:
				line = contract.Say("\n%s has stopped: %v", s.Name(), rf.Err())
			default:
				line = contract.Say(
					"\n%s is a %v in term %d, has committed %d of %d entries, and takes %v for "+
						"the voters", s.Name(), contract.Term(st.Role.String()), st.Term,
					st.CommitIndex, st.LastIndex, namesOf(c.Servers, s.members.Voters...))
			}
			lines = append(lines, line)
		}
	}
	return contract.Join("", lines...)
}

// waitForProbe waits until a probe that begins after d has been answered.
func (o *Operator) waitForProbe(d time.Duration) {
	after := o.w.Now() + d
	o.w.Eventually(d+2*timeLimit, func() bool { return o.served >= after })
}
