package rafttest

import (
	"sync/atomic"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// Some scenarios can check their subject only if the suite can read certain messages. If it can't,
// the run is inconclusive, and the reason tells the author what the suite looks for. Where
// possible, the scenario first runs to its end, since a bug may still show by its effects.

// requireReadableVotes ends a scenario whose subject only the rules about votes can check.
// needsDisk adds that the rules must have seen the servers save their state.
func (c *Cluster) requireReadableVotes(needsDisk bool) {
	if c.rules == nil {
		return
	}
	if why := c.rules.WhyVotesAreUnchecked(needsDisk); !why.IsZero() {
		c.Count(contract.SubjectUnread)
		c.FailCheck(sim.CheckNotVacuous, "%s", why)
	}
}

// failToReadBallot makes the run inconclusive, since the suite can't read the messages of an
// election.
func (c *Cluster) failToReadBallot() {
	if !c.Lacks(contract.Log) { // Until then, a request needs no fields for the log.
		c.Count(contract.SubjectUnread)
	}
	c.FailCheck(sim.CheckNotVacuous, "the suite could not read a request for a vote, or its "+
		"reply. It knows their fields by the names of Figure 2: Term, CandidateId, "+
		"LastLogIndex, LastLogTerm; Term, VoteGranted.")
}

// watchInstalls is for a scenario that aims its faults at the messages that carry snapshots. At
// its end, the scenario must call requireSeen.
func (c *Cluster) watchInstalls() (requireSeen func()) {
	var seen atomic.Bool
	c.OnMessage(func(e *labrpc.Event) {
		if e.Kind == labrpc.Sent && !seen.Load() && isInstall(e.Method) {
			seen.Store(true)
		}
	})
	return func() {
		if c.suite.Foreign && !seen.Load() { // For our own Raft, quotas over all seeds see to it.
			c.Count(contract.SubjectUnread)
			c.FailCheck(sim.CheckNotVacuous, "the suite saw no RPC that carries a snapshot. It "+
				"knows one by the letters Snap in its name, as in InstallSnapshot.")
		}
	}
}
