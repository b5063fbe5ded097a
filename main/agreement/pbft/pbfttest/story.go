package pbfttest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/pbft"
)

// newNarrator returns a function that describes events for a report's timeline.
func newNarrator() func(sim.Event) contract.Message {
	return func(e sim.Event) contract.Message {
		switch s := e.State.(type) {
		case pbft.Prepared:
			return contract.Say("request %d, %s, has prepared in view %d", s.Seq, s.Digest,
				s.View)
		case pbft.Committed:
			return contract.Say("request %d, %s, has committed in view %d", s.Seq, s.Digest,
				s.View)
		case pbft.Stable:
			return contract.Say("checkpoint %d is stable", s.Certificate.Seq)
		case pbft.Suspected:
			return contract.Say("suspects the primary, and wants view %d", s.View)
		case pbft.Entered:
			return contract.Say("enters view %d (requests from earlier views: %d)",
				s.NewView.View, len(s.NewView.O))
		}
		return contract.Message{}
	}
}
