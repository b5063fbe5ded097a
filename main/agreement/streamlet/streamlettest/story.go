package streamlettest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/streamlet"
)

// newNarrator returns a function that describes events in terms of epochs, votes and blocks.
func newNarrator() func(sim.Event) contract.Message {
	return func(e sim.Event) contract.Message {
		switch s := e.State.(type) {
		case streamlet.Voted:
			return contract.Say("votes for block %v of epoch %d, number %d", s.Block, s.Epoch,
				s.Length)
		case streamlet.Notarized:
			return contract.Say("has %d votes for block %v of epoch %d: it is notarized",
				s.Voters.Len(), s.Block, s.Epoch)
		case streamlet.Finalized:
			return contract.Say("regards the chain up to epoch %d as final (blocks: %d)",
				s.Epoch, len(s.Blocks))
		}
		return contract.Message{}
	}
}
