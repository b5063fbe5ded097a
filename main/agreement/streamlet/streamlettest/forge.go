package streamlettest

import (
	"6.824/main/agreement/internal/chaintest"
	"6.824/main/agreement/step"
	"6.824/main/agreement/streamlet"
)

// forge signs what a liar has changed, where its own signature belongs.
func forge(players int, liar, to step.ID, message any) {
	keys := chaintest.KeysOf(liar)
	switch m := message.(type) {
	case *streamlet.Proposal:
		m.From = liar
		if b := m.Block; b != nil && streamlet.Leader(b.Epoch, players) == liar {
			b.Signature = keys.Sign(b.Digest())
		}
	case *streamlet.Ballot:
		m.From = liar
		if v := &m.Vote; v.Voter == liar {
			v.Signature = keys.Sign(v.Block)
		}
	case *streamlet.Fetch:
		m.From = liar
	case *streamlet.Blocks:
		m.From = liar
	default:
		chaintest.Forge(liar, to, message)
	}
}
