package pow

import (
	"maps"
	"time"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/internal/presync"
	"6.824/pow/internal/ratelimit"
)

// This file defends the node against peers that lie, send cheap headers, or use another peer's
// name. None of it is in the paper, and none of it changes which chain wins. The mechanisms are in
// the packages below internal; this file and serve.go decide when the node uses them.

// Bans.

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

// Minimum chain work. Package presync explains the attack and the two phases of the defense.

// ErrLowWork refuses headers that are too cheap to be stored. An honest peer can send such
// headers, because its chain may be behind.
var ErrLowWork = &consensus.Rule{Name: "too-little-chainwork", Class: consensus.Policy,
	Doc: "a chain has cost about as much as the one that is known"}

// hasMinimumWork reports whether a chain with this total work may be stored. The chain needs
// Limits.MinWork, and as much work as the active chain had Limits.GateDepth blocks ago. So whoever
// wants to fill the node's disk must spend about as much as the honest chain has cost.
func (n *Node) hasMinimumWork(work consensus.Uint256) bool {
	minimum, tip := n.cfg.Limits.MinWork, n.chain.Tip()
	earlier := tip.Ancestor(max(0, tip.Height-n.cfg.Limits.GateDepth))
	if earlier.Height > 0 && earlier.Work.Cmp(minimum) > 0 {
		minimum = earlier.Work
	}
	return work.Cmp(minimum) >= 0
}

// tooCheap reports whether the chain that ends in parent and h lacks the minimum work.
func (n *Node) tooCheap(h *consensus.Header, parent *headers.Entry) bool {
	target, _, _ := consensus.DecodeCompact(h.Bits)
	return !n.hasMinimumWork(consensus.CumulativeWork(parent.Work, consensus.Work(target)))
}

// presyncHeaders adds up the work of new headers from p, and reports whether they may be stored at
// once. That is the usual case: they build on a stored header, and reach the minimum work.
// Otherwise it continues the presync with another request, or gives up p's chain.
func (n *Node) presyncHeaders(p *peer, batch headerBatch) bool {
	if p.presync == nil || !batch.continues {
		base := n.chain.Tree().Get(batch.headers[0].Prev)
		if base == nil {
			n.ban(p, consensus.Broken(consensus.ErrOrphan, "headers that do not connect"))
			return false
		}
		p.presync = presync.New(base)
	}
	s := p.presync
	s.Add(batch.headers)
	enough := n.hasMinimumWork(s.Work())
	received := s.Messages() * n.cfg.Limits.Headers * consensus.HeaderSize // in bytes
	switch {
	case enough && s.Messages() == 1:
		p.presync = nil
		return true
	case enough: // but the headers of the earlier messages were not kept
		s.BeginRedownload()
		n.requestHeadersAfter(p, new(s.Position()))
	case batch.more && received < n.cfg.Limits.Pending:
		n.requestHeadersAfter(p, new(s.Position()))
	default:
		// The chain has ended, or is too long, without reaching the minimum work. p may be honest
		// and behind, so it is not banned. But a long chain is not downloaded again soon.
		if s.Messages() > 1 {
			p.lowWorkUntil = n.now + 10*n.cfg.Limits.Poll
			n.observe(Event{Kind: Refused, Peer: p.Name,
				Err: consensus.Broken(ErrLowWork, "%d messages of headers", s.Messages())})
		}
		p.presync = nil
	}
	return false
}

// onRedownloadedHeaders stores headers that p has sent for the second time, and requests the next
// ones. If they differ from those of the first time, p has switched to another chain, whose work
// is unknown, and the presync must start over.
func (n *Node) onRedownloadedHeaders(p *peer, hs []consensus.Header) {
	s := p.presync
	matching := s.Redownload(hs)
	if matching == nil {
		p.presync = nil
		return
	}
	if err := n.storeHeaders(p, matching); err != nil {
		p.presync = nil
		return
	}
	if s.Done() {
		p.presync = nil
	}
	n.requestHeadersAfter(p, new(s.Position()))
	n.requestBlocks(p)
}

// Recognizing callers. Package peerauth explains passes and seals.

// caller is what the node knows about the sender of a message.
type caller struct {
	peer     *peer             // the peer whose name the message bears; nil if there is none
	verified bool              // the message has that peer's pass, and so comes from that peer
	budget   *ratelimit.Budget // that peer's if verified, else the one that all strangers share
}

// identify returns the sender of a message with the given name and pass. Any goroutine may call
// it.
func (n *Node) identify(name string, pass consensus.Hash) caller {
	p := n.peerNamed(name)
	if p != nil && p.passes.Verify(pass) {
		return caller{peer: p, verified: true, budget: p.budget}
	}
	return caller{peer: p, budget: n.strangers}
}

// handshakeInterval is the least time between two handshakes that callers can cause for one peer.
// A handshake is a request for headers: the request carries this node's pass to the peer, and the
// reply carries the seal of the peer's pass.
const handshakeInterval = 2 * time.Second

// onPass handles a pass that a caller has given to this node in a peer's name. It starts a
// handshake if either side does not recognize the other: the caller has shown no valid pass, or
// the pass that it gives is new, as after a restart of the peer.
func (n *Node) onPass(from caller, pass consensus.Hash) {
	p := from.peer
	p.passes.ReceivePass(pass)
	recognized := from.verified && p.passes.Held() == pass
	if !recognized && n.now >= p.nextHandshake {
		p.nextHandshake = n.now + handshakeInterval
		n.requestHeaders(p)
	}
}

// onSeal handles the seal in a reply of p. If this node lacks the matching pass, it schedules
// another handshake. p will then see a caller without a valid pass, and send the pass again, but
// only if p's own handshakeInterval has passed.
func (n *Node) onSeal(p *peer, seal consensus.Hash) {
	p.passes.ReceiveSeal(seal)
	if p.passes.Missing() {
		p.retryHandshakeAt = n.now + handshakeInterval*5/4
		p.timer.FireBy(p.retryHandshakeAt)
	}
}

// retryHandshake starts the handshake that onSeal has scheduled, if it is due and still needed.
func (n *Node) retryHandshake(p *peer) {
	if p.retryHandshakeAt == 0 || n.now < p.retryHandshakeAt {
		return
	}
	p.retryHandshakeAt = 0
	if p.passes.Missing() {
		n.requestHeaders(p)
	}
}
