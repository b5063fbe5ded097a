package staketest

import (
	"6.824/main/agreement/internal/chaintest"
	"6.824/main/agreement/stake"
	"6.824/main/agreement/step"
)

// forge signs what a liar has changed, where its own signature belongs.
func forge(_ int, liar, to step.ID, message any) {
	keys := chaintest.KeysOf(liar)
	switch m := message.(type) {
	case *stake.Proposal:
		m.From = liar
		if b := m.Block; b != nil && b.Proposer == liar {
			b.Signature = keys.Sign(b.Digest())
		}
	case *stake.Ballot:
		m.From = liar
		if m.Vote.Validator == liar {
			m.Vote = sign(liar, m.Vote.Link, keys)
		}
	case *stake.Change:
		if m.Validator == liar {
			*m = stake.NewChange(liar, m.Deposit, keys)
		}
	case *stake.Fetch:
		m.From = liar
	case *stake.Blocks:
		m.From = liar
	default:
		chaintest.Forge(liar, to, message)
	}
}
