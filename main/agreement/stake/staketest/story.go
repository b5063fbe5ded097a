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
			return contract.Say(
				"has the block of validator %d for slot %d (parent %v, votes: %d)",
				s.Block.Proposer, s.Block.Slot, s.Block.Parent, len(s.Block.Votes))
		case stake.Refused:
			return contract.Say("refuses %v: %s", s.Block, s.Reason)
		case stake.Voted:
			return contract.Say("votes for the link from %v (epoch %d) to %v (epoch %d)",
				s.Vote.Link.Source.Block, s.Vote.Link.Source.Epoch, s.Vote.Link.Target.Block,
				s.Vote.Link.Target.Epoch)
		case stake.Justified:
			return contract.Say("regards checkpoint %v (epoch %d) as justified",
				s.Link.Target.Block, s.Link.Target.Epoch)
		case stake.Finalized:
			return contract.Say("regards checkpoint %v (epoch %d) as final", s.Checkpoint.Block,
				s.Checkpoint.Epoch)
		case stake.Guilty:
			return contract.Say("can prove that validator %d has lied", s.Evidence.A.Validator)
		}
		return contract.Message{}
	}
}
