package zabtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/zab"
)

// newNarrator returns a function that describes events in terms of epochs and transactions.
func newNarrator() func(sim.Event) contract.Message {
	return func(e sim.Event) contract.Message {
		switch s := e.State.(type) {
		case zab.Recovered:
			if s.AcceptedEpoch > 0 {
				return contract.Say("has promised epoch %d, and has %d transactions after %v",
					s.AcceptedEpoch, len(s.Txns), s.Snapshot.Last)
			}
		case zab.Promised:
			return contract.Say("promises epoch %d", s.Epoch)
		case zab.Established:
			return contract.Say("leads epoch %d, after %v", s.Epoch, s.Last)
		case zab.Synchronized:
			return contract.Say("has the history of epoch %d, up to %v (%s)", s.Epoch, s.Last,
				s.How)
		case zab.Broadcast:
			return contract.Say("proposes %v: %v", s.Txn.Zxid, s.Txn.Request.Op.DescribeCall())
		case zab.Delivered:
			return contract.Say("delivers %v: %v", s.Txn.Zxid, s.Txn.Request.Op.DescribeCall())
		}
		return contract.Message{}
	}
}
