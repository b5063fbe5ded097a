package pow

import (
	"sync"
	"time"

	"6.824/pow/consensus"
	"6.824/pow/internal/peerauth"
	"6.824/pow/internal/ratelimit"
)

// This file recognizes the senders of messages. Package peerauth explains passes and seals.

// callers is what RPC handlers need to tell who calls. It is safe for concurrent use.
type callers struct {
	strangers *ratelimit.Budget // shared by all callers that are not known to be a peer
	peersMu   sync.RWMutex
	byName    map[string]*peer // only the loop changes it, and so reads it without peersMu
}

func newCallers(l Limits) callers {
	return callers{strangers: ratelimit.New(l.Mailbox, l.Announced), byName: map[string]*peer{}}
}

// peerNamed returns the peer with a name, or nil.
func (c *callers) peerNamed(name string) *peer {
	c.peersMu.RLock()
	defer c.peersMu.RUnlock()
	return c.byName[name]
}

// handshake is the exchange of passes with one peer.
type handshake struct {
	passes           peerauth.Passes
	nextHandshake    time.Duration // callers can't cause a handshake before this time
	retryHandshakeAt time.Duration // 0: no retry is scheduled
}

// caller is what the node knows about the sender of a message.
type caller struct {
	peer     *peer             // the peer whose name the message bears; nil if there is none
	verified bool              // the message has that peer's pass, and so comes from that peer
	budget   *ratelimit.Budget // that peer's if verified, else the one that all strangers share
}

// identify returns the sender of a message with the given name and pass.
func (c *callers) identify(name string, pass consensus.Hash) caller {
	p := c.peerNamed(name)
	if p != nil && p.passes.Verify(pass) {
		return caller{peer: p, verified: true, budget: p.budget}
	}
	return caller{peer: p, budget: c.strangers}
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
