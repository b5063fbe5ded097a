package paxostest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/paxos"
	"6.824/main/agreement/service"
)

// storyteller describes a run in terms of ballots and slots.
func storyteller() func(sim.Event) contract.Message {
	return func(e sim.Event) contract.Message {
		switch r := e.State.(type) {
		case paxos.Started:
			if r.Promised != (paxos.Ballot{}) {
				return contract.Say("has promised ballot %v, and accepted %d values after slot %d",
					r.Promised, len(r.Votes), r.Slot-1)
			}
		case paxos.Began:
			return contract.Say("begins ballot %v", r.Ballot)
		case paxos.Promised:
			return contract.Say("promises ballot %v", r.Ballot)
		case paxos.Leads:
			return contract.Say("leads ballot %v", r.Ballot)
		case paxos.Proposed:
			return contract.Say("proposes %s in slot %d with ballot %v", show(r.Value), r.Slot,
				r.Ballot)
		case paxos.Voted:
			return contract.Say("accepts %s in slot %d with ballot %v", show(r.Value), r.Slot,
				r.Ballot)
		case paxos.Learned:
			return contract.Say("executes slot %d: %s", r.Slot, show(r.Value))
		case paxos.Snapshotted:
			if r.Installed {
				return contract.Say("gets a snapshot up to slot %d", r.Snapshot.Slot-1)
			}
			return contract.Say("takes a snapshot up to slot %d", r.Snapshot.Slot-1)
		}
		return contract.Message{}
	}
}

// show renders a proposed value.
func show(q service.Request) contract.Message {
	if q.Noop() {
		return contract.Say("a no-op")
	}
	return contract.Verbatim(q.Op.DescribeCall())
}
