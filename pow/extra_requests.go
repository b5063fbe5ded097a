package pow

import (
	"sync/atomic"
	"time"

	"6.824/labrpc/loop"
	"6.824/pow/consensus"
)

// This file sends messages to peers, and gives up requests that get no reply.

// sendAnnounce sends p an announcement, unless p is banned. There is no reply.
func (n *Node) sendAnnounce(p *peer, args *AnnounceArgs) {
	if !n.banned(p) {
		args.From, args.Pass, args.Network = n.cfg.Name, p.passes.Held(), n.network
		p.End.Send("Node.Announce", args)
	}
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

// requests is the state of a node's requests to one peer.
type requests struct {
	inFlight     [requestKinds]*request
	openCalls    atomic.Int32  // RPCs that have not returned, including stalled ones
	stalls       int           // unanswered requests in a row
	backoffUntil time.Duration // nothing is requested before this time
	farTimeout   time.Duration // 0 unless the peer is far: see measureDistance
}

// isFar reports whether the peer's round trip is long: see measureDistance.
func (r *requests) isFar() bool { return r.farTimeout > 0 }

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
// the deadline passes first, the request goes to onStall. Late blocks and transactions still go to
// onReply: on a slow link, a second request for them would be just as late.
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
			if usable := n.onReturn(p, req, err); usable {
				onReply(reply)
			}
		})
	})
}

// onReturn handles the end of req's RPC, and reports whether there is a reply to use.
func (n *Node) onReturn(p *peer, req *request, err error) (usable bool) {
	late := p.inFlight[req.kind] != req
	if err != nil {
		if !late {
			n.onStall(p, req)
		}
		return false
	}
	n.measureDistance(p, req)
	switch {
	case !late:
		req.deadline, p.stalls = loop.Never, 0
		return true
	case req.kind == headersRequest: // the sync may have moved on, so ask again with more time
		n.requestHeaders(p)
		return false
	}
	return !n.banned(p)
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
	if req.kind == txsRequest && p.isFar() && n.now >= req.deadline {
		return // only its claim has run out: the reply is not due yet
	}
	p.stalls = min(p.stalls+1, maxDoublings)
	p.backoffUntil = n.now + 100*time.Millisecond<<p.stalls
	n.observe(Event{Kind: Stalled, Peer: p.Name})
	if req.kind == blocksRequest {
		p.backOffBlocks(n.now)
		n.requestBlocksFromAll()
	}
}
