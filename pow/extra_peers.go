package pow

import (
	"errors"
	"slices"
	"time"

	"6.824/labrpc/loop"
	"6.824/pow/internal/peerauth"
	"6.824/pow/internal/ratelimit"
)

// The errors of [Node.AddPeer] and [Node.RemovePeer].
var (
	ErrPeerExists = errors.New("the node or one of its peers has that name")
	ErrNoPeer     = errors.New("no peer has that name")
)

// AddPeer adds a peer to a running node. The node at once asks the peer for its chain, and
// announces its own tip and mempool. The peer ignores these announcements unless it has added this
// node, too. The error is [ErrPeerExists] or [ErrDead].
func (n *Node) AddPeer(to Peer) (err error) {
	return n.onLoop(func() error {
		if to.Name == n.cfg.Name || n.byName[to.Name] != nil {
			return ErrPeerExists
		}
		p := n.addPeer(to)
		n.requestHeaders(p)
		n.announceTip(p, n.chain.Tip())
		n.reannounceTxs(p)
		return nil
	})
}

func (n *Node) addPeer(to Peer) *peer {
	limits := n.cfg.Limits
	p := &peer{Peer: to}
	p.blocksPerRequest, p.bannedUntil = limits.Blocks, n.rememberedBans[to.Name]
	p.budget, p.passes = ratelimit.New(limits.Mailbox, limits.Announced), peerauth.New(n.cfg.Rand)
	p.timer = n.peerTimers.NewTimer(p)
	n.peers = append(n.peers, p)
	n.peersMu.Lock()
	defer n.peersMu.Unlock()
	n.byName[p.Name] = p
	return p
}

// RemovePeer makes a peer a stranger: the node sends it nothing more and ignores its
// announcements, but still answers its calls. If a banned peer is added again, the ban still
// holds. The error is [ErrNoPeer] or [ErrDead].
func (n *Node) RemovePeer(name string) (err error) {
	return n.onLoop(func() error {
		p := n.byName[name]
		if p == nil {
			return ErrNoPeer
		}
		n.rememberBan(p)
		// Requests in flight and messages in the mailbox still refer to p, and must cause no
		// further message to p.
		n.ignoreUntil(p, loop.Never)
		n.peers = slices.DeleteFunc(n.peers, func(q *peer) bool { return q == p })
		n.peersMu.Lock()
		defer n.peersMu.Unlock()
		delete(n.byName, name)
		return nil
	})
}

// onPeerTimer gives up p's overdue requests, sends p whatever is waiting to be sent, and sets p's
// timer again.
func (n *Node) onPeerTimer(p *peer) {
	for _, req := range p.inFlight {
		if req != nil && n.now >= req.deadline {
			n.onStall(p, req)
		}
	}
	postponed := p.presync != nil || p.wantHeaders && p.isFar() // by a stall
	if postponed && p.inFlight[headersRequest] == nil {
		p.wantHeaders = p.wantHeaders && !p.isFar()
		n.requestHeaders(p)
	}
	n.retryHandshake(p)
	n.requestTxs(p)
	n.announceTxs(p)
	n.requestBlocks(p)
	p.timer.FireBy(n.peerDeadline(p))
}

// peerDeadline returns the next time at which a request to p stalls, or a wait for p ends.
func (n *Node) peerDeadline(p *peer) time.Duration {
	next := loop.Never
	for _, req := range p.inFlight {
		if req != nil {
			next = min(next, req.deadline)
		}
	}
	waits := []time.Duration{p.backoffUntil, p.blocksBackoffUntil, p.retryHandshakeAt}
	if len(p.txsToAnnounce) > 0 {
		waits = append(waits, p.nextTxAnnouncement)
	}
	for _, until := range waits {
		if until > n.now {
			next = min(next, until)
		}
	}
	return next
}

// PeerStatus is what a node knows of a peer.
type PeerStatus struct {
	Name    string
	Headers int // the height of the best header that the peer has sent; -1: none
	Blocks  int // the height up to which this node has the blocks of that header's chain; -1: none
	Banned  bool
}

// Peers returns the peers in the order in which they were added. The error is [ErrDead].
func (n *Node) Peers() (all []PeerStatus, err error) {
	err = n.onLoop(func() error {
		for _, p := range n.peers {
			s := PeerStatus{Name: p.Name, Headers: -1, Blocks: -1, Banned: n.banned(p)}
			if p.best != nil {
				s.Headers, s.Blocks = p.best.Height, n.lastComplete(p.best).Height
			}
			all = append(all, s)
		}
		return nil
	})
	return all, err
}
