package staketest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/stake"
)

// newNarrator returns a function that describes events in terms of checkpoints and votes.
func newNarrator() func(sim.Event) contract.Message {
	return func(e sim.Event) contract.Message {
		switch s := e.State.(type) {
		case stake.Added:
			return contract.Say("has %v", s.Block.String())
		case stake.Refused:
			return contract.Say("refuses %v: %s", s.Block, s.Reason)
		case stake.Voted:
			return contract.Say("votes for the link from %v to %v", s.Vote.Link.Source,
				s.Vote.Link.Target)
		case stake.Justified:
			return contract.Say("takes checkpoint %v for justified", s.Link.Target)
		case stake.Finalized:
			return contract.Say("takes checkpoint %v for final", s.Checkpoint)
		case stake.Guilty:
			return contract.Say("can prove that validator %d has lied", s.Evidence.A.Validator)
		}
		return contract.Message{}
	}
}
