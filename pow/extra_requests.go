package pow

import (
	"time"

	"6.824/labrpc/loop"
	"6.824/pow/consensus"
)

// This file sends messages to peers, and gives up requests that get no reply. It also fills in the
// fields that identify the sender, so that the relay of blocks and transactions need not know
// them.

// sendAnnounce sends p an announcement, unless p is banned. There is no reply.
func (n *Node) sendAnnounce(p *peer, args *AnnounceArgs) {
	if !n.banned(p) {
		args.From, args.Pass, args.Network = n.cfg.Name, p.passes.Held(), n.network
		p.End.Send("Node.Announce", args)
	}
}

// sendGetHeaders requests headers from p, and has the loop call onReply with the reply.
func (n *Node) sendGetHeaders(p *peer, locator []consensus.Hash, onReply func(*HeadersReply)) {
	req := &request{kind: headersRequest}
	args := &GetHeadersArgs{Locator: locator, From: n.cfg.Name, Pass: p.passes.Held(),
		Give: p.passes.Issued()}
	send(n, p, req, "Node.GetHeaders", args, func(r *HeadersReply) {
		n.endRequest(p, req)
		n.onSeal(p, r.Seal)
		onReply(r)
	})
}

// sendGetTxs requests transactions from p. The reply goes to processTxs.
func (n *Node) sendGetTxs(p *peer, ids []consensus.Hash) {
	req := &request{kind: txsRequest, hashes: ids, claims: true}
	args := &GetTxsArgs{IDs: ids, From: n.cfg.Name, Pass: p.passes.Held()}
	send(n, p, req, "Node.GetTxs", args, func(r *TxsReply) { n.processTxs(p, req, ids, r.Txs) })
}

// requestKind says what a request asks for. Each peer has at most one request of a kind in flight.
type requestKind int

const (
	headersRequest requestKind = iota
	blocksRequest
	txsRequest
	requestKinds // the number of kinds
)

// request is a request in flight: its reply has not arrived yet, or is still being validated.
type request struct {
	kind     requestKind
	hashes   []consensus.Hash // the requested blocks or transactions
	claims   bool             // no other peer is asked for these hashes meanwhile
	sentAt   time.Duration
	timeout  time.Duration
	deadline time.Duration // when the request counts as stalled; loop.Never once it has a reply
}

// maxOpenCalls bounds the RPCs to one peer that have not returned. An RPC takes memory even after
// the node has given up its request, and a peer may neither answer nor hang up.
const maxOpenCalls = 200

// canRequest reports whether p may be sent a request of a kind at this time.
func (n *Node) canRequest(p *peer, kind requestKind) bool {
	return p.inFlight[kind] == nil && !n.banned(p) && n.now >= p.backoffUntil &&
		p.openCalls.Load() < maxOpenCalls
}

// send sends a request to p, and has the loop call onReply with the reply. onReply must call
// endRequest when it has validated the reply, which may be in a later event. If the RPC fails or
// the deadline passes first, the request goes to onStall.
func send[R anyReply](n *Node, p *peer, req *request, method string, args any, onReply func(*R)) {
	req.sentAt, req.timeout = n.now, n.cfg.Limits.RequestTime
	if !req.claims {
		req.timeout = max(req.timeout, p.farTimeout)
	}
	req.deadline = n.now + req.timeout
	p.inFlight[req.kind] = req
	p.timer.FireBy(req.deadline)
	reply := new(R)
	p.openCalls.Add(1)
	p.End.Go(method, args, reply, func(err error) {
		p.openCalls.Add(-1)
		n.post(func() {
			if err == nil {
				err = n.checkNetwork(p, (*reply).network())
			}
			if err == nil {
				n.measureDistance(p, req)
			}
			switch late := p.inFlight[req.kind] != req; {
			case late && (err != nil || n.banned(p)):
			case late && req.kind == headersRequest: // the sync may have moved on since
				n.requestHeaders(p)
			case late: // on a slow link, a second request would be just as late
				onReply(reply)
			case err != nil:
				n.onStall(p, req)
			default:
				req.deadline = loop.Never
				p.stalls = 0
				onReply(reply)
			}
		})
	})
}

// measureDistance learns from the reply to req whether p is far: its round trip comes close to
// Limits.RequestTime, or exceeds it. A far peer gets more time for headers and blocks, but holds
// up no other peer meanwhile, so a liar gains nothing by seeming far.
//
// Only headers show that a peer is far, because the time for other replies depends on their size.
func (n *Node) measureDistance(p *peer, req *request) {
	switch roundTrip := n.now - req.sentAt; {
	case roundTrip <= n.cfg.Limits.RequestTime/2:
		p.farTimeout = 0
	case req.kind == headersRequest:
		p.farTimeout = 4 * roundTrip
	}
}

// endRequest ends a request, answered or not. Afterwards p can be sent the next request of that
// kind, and other peers can be asked for the blocks or transactions that p did not send.
func (n *Node) endRequest(p *peer, req *request) {
	p.timer.FireBy(n.now)
	if p.inFlight[req.kind] != req { // it has stalled before
		return
	}
	p.inFlight[req.kind] = nil
	for _, hash := range req.hashes {
		switch {
		case req.kind == txsRequest:
			n.nextAnnouncer(hash)
		case req.claims:
			delete(n.blocksInFlight, hash)
		}
	}
}

// maxDoublings bounds how often a backoff doubles.
const maxDoublings = 6

// onStall gives up a request that p has not answered. p is retried with exponential backoff, and
// meanwhile other peers are asked instead.
func (n *Node) onStall(p *peer, req *request) {
	n.endRequest(p, req)
	p.stalls = min(p.stalls+1, maxDoublings)
	p.backoffUntil = n.now + 100*time.Millisecond<<p.stalls
	n.observe(Event{Kind: Stalled, Peer: p.Name})
	if req.kind == blocksRequest {
		n.backOffBlocks(p)
		n.requestBlocksFromAll()
	}
}

// adaptBlockRequests adapts the next request for blocks to the way p has answered req, with count
// blocks. A block is requested from one peer at a time, so a slow peer delays every block that it
// is asked for. A peer that answers slowly or incompletely is therefore asked for fewer blocks.
func (n *Node) adaptBlockRequests(p *peer, req *request, count int) {
	slow := n.now-req.sentAt > req.timeout/2
	if slow || count < len(req.hashes) {
		p.blocksPerRequest = max(count/2, 1)
	} else {
		p.blocksPerRequest = min(2*p.blocksPerRequest, n.cfg.Limits.Blocks)
	}
	if count > 0 {
		p.blockFailures, p.blocksBackoffUntil = 0, 0
	} else {
		n.backOffBlocks(p)
	}
}

// backOffBlocks stops asking p for blocks, for a time that doubles with each failure in a row: p
// has sent none of the blocks whose headers it has sent.
func (n *Node) backOffBlocks(p *peer) {
	p.blocksBackoffUntil = n.now + time.Second<<p.blockFailures
	p.blockFailures = min(p.blockFailures+1, maxDoublings)
}

// checkNetwork returns an error if p's reply comes from another network. It logs only the first
// such reply in a row.
func (n *Node) checkNetwork(p *peer, id NetworkID) error {
	logged := p.onOtherNetwork
	p.onOtherNetwork = n.isOtherNetwork(id)
	if !p.onOtherNetwork {
		return nil
	}
	err := consensus.Broken(ErrOtherNetwork, "its genesis, rules or limits on messages differ")
	n.observe(Event{Kind: Refused, Peer: p.Name, Err: err})
	if !logged {
		n.cfg.Logger.Warn("pow: ignoring a peer", "node", n.cfg.Name, "peer", p.Name, "err", err)
	}
	return err
}
