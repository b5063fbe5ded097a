package pow

import (
	"errors"
	"maps"
	"slices"
	"time"

	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// This file decides which replies are lies, and ignores the peers that send them.

// ban ignores p for Limits.Ban, because p has answered a request in a way that no honest node
// would. err says what was wrong with the reply.
func (n *Node) ban(p *peer, err error) {
	n.observe(Event{Kind: Refused, Peer: p.Name, Err: err})
	if n.banned(p) {
		return
	}
	n.ignoreUntil(p, n.now+n.cfg.Limits.Ban)
	n.observe(Event{Kind: Banned, Peer: p.Name, Err: err})
}

// senderIsToBlame reports whether err says that a block is invalid, or that its transactions are
// not those of its header (Mutated). No honest peer sends such a block.
func senderIsToBlame(err error) bool {
	class, ok := consensus.ClassOf(err)
	return ok && (class == consensus.Invalid || class == consensus.Mutated)
}

// neverValid reports whether err says that a transaction breaks a rule that is independent of the
// chain. No honest peer relays such a transaction.
func neverValid(err error) bool {
	rules := []*consensus.Rule{
		ledger.ErrNoOutputs, ledger.ErrTxSize64, ledger.ErrAmount, ledger.ErrDoubleInput,
		ledger.ErrOverspend, ledger.ErrSignature,
		ledger.ErrPoolCoinbase,
	}
	return slices.ContainsFunc(rules, func(r *consensus.Rule) bool { return errors.Is(err, r) })
}

// banned reports whether the node ignores p at this time.
func (n *Node) banned(p *peer) bool { return n.now < p.bannedUntil }

// ignoreUntil stops talking to p until a time, and forgets what p has announced. The transactions
// that p was going to be asked for are requested from other peers.
func (n *Node) ignoreUntil(p *peer, until time.Duration) {
	p.bannedUntil = until
	ids := p.txsToRequest
	p.presync, p.txsToRequest, p.best, p.wantHeaders = nil, nil, nil, false
	for _, id := range ids {
		n.nextAnnouncer(id)
	}
}

// maxRememberedBans bounds Node.rememberedBans.
const maxRememberedBans = 1000

// rememberBan keeps the ban of a peer that is being removed, so that the peer gains nothing by
// connecting again.
func (n *Node) rememberBan(p *peer) {
	expired := func(_ string, until time.Duration) bool { return until <= n.now }
	maps.DeleteFunc(n.rememberedBans, expired)
	if n.banned(p) && len(n.rememberedBans) < maxRememberedBans {
		n.rememberedBans[p.Name] = p.bannedUntil
	}
}
