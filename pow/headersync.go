package pow

import (
	"6.824/pow/consensus"
	"6.824/pow/headers"
)

// This file lets a node catch up when it has missed blocks. The node sends a peer a locator, a
// list of hashes from its own chain, and the peer replies with the headers that follow them. The
// node stores these headers, and then downloads their blocks as usual (blockrelay.go).
//
// On a first reading, skip presync and lowWorkUntil: they keep out cheap headers.

// requestHeaders asks p for the headers of its chain that this node lacks.
func (n *Node) requestHeaders(p *peer) { n.requestHeadersAfter(p, nil) }

// requestHeadersAfter asks p for the headers that follow after, the last header of an earlier
// reply. If after is nil, p finds the starting point from the locator.
func (n *Node) requestHeadersAfter(p *peer, after *consensus.Hash) {
	if !n.canRequest(p, headersRequest) {
		// The reply to a request in flight may be too old to contain the headers that are wanted.
		p.wantHeaders = p.inFlight[headersRequest] != nil
		return
	}
	if after == nil && p.presync != nil { // resume a presync whose last request has stalled
		after = new(p.presync.Position())
	}
	if after == nil && n.now < p.lowWorkUntil {
		return
	}
	n.sendGetHeaders(p, n.locator(p, after), func(r *HeadersReply) {
		n.onHeaders(p, after, r)
		if p.wantHeaders && p.inFlight[headersRequest] == nil {
			p.wantHeaders = false
			n.requestHeaders(p)
		}
	})
}

// locator returns hashes of headers that this node has, in the order of preference. p replies with
// the headers that follow the first of these hashes that is on its own chain.
func (n *Node) locator(p *peer, after *consensus.Hash) (locator []consensus.Hash) {
	if after != nil {
		locator = append(locator, *after)
	}
	// Begin one below the best header. A peer that has the best header then replies with it, and
	// this node learns that it can download the block from that peer.
	best := n.chain.Tree().Best()
	if best.Height > 0 {
		best = best.Parent()
	}
	known := best.Locator()
	// A locator names its newest blocks one by one, and older ones in growing steps. If p is far
	// behind, or on another branch, add the chain that p is known to have. Otherwise p would send
	// many headers that this node has already.
	const newest = 11
	if p.best != nil && !p.best.Failed() &&
		(p.best.Height < best.Height-newest || best.Ancestor(p.best.Height) != p.best) {
		known = append(known[:min(len(known), newest)], p.best.Locator()...)
	}
	locator = append(locator, known...)
	return locator[:min(len(locator), headers.MaxLocator)]
}

// headerBatch is the headers of one reply that remain to be handled.
type headerBatch struct {
	headers   []consensus.Header
	continues bool // headers[0] is where the request asked the peer to begin
	more      bool // the peer may have further headers, and should be asked for them
}

// onHeaders handles p's reply to a request for the headers that follow after, which may be nil. It
// stores the new headers, and then requests further headers and the blocks.
func (n *Node) onHeaders(p *peer, after *consensus.Hash, r *HeadersReply) {
	hs, ok := splitHeaders(n.cfg.Params, r.Headers, n.cfg.Limits.Headers)
	switch {
	case !ok:
		n.ban(p, consensus.Broken(consensus.ErrHighHash,
			"headers without proof of work, or not in a line"))
		return
	case len(hs) == 0:
		p.presync = nil
		return
	case p.presync != nil && p.presync.Redownloading():
		n.onRedownloadedHeaders(p, hs)
		return
	}
	// A full reply means that p may have more headers. Ask for them only if the reply began at the
	// requested place: then every request leads further up one chain, and never in a circle.
	continues := after == nil || hs[0].Prev == *after
	batch := headerBatch{hs, continues, continues && len(hs) == n.cfg.Limits.Headers}

	// Skip the headers that are stored already. They need not have the minimum work: an honest
	// peer that is still catching up has only such headers.
	for len(batch.headers) > 0 {
		e := n.chain.Tree().Get(batch.headers[0].Hash())
		if e == nil {
			break
		}
		if e.Failed() {
			n.ban(p, knownInvalid(e))
			return
		}
		p.updateBest(e)
		p.presync = nil // another peer has overtaken it; what follows builds on a stored header
		batch.headers, batch.continues = batch.headers[1:], false
	}
	if len(batch.headers) > 0 {
		enoughWork := n.presyncHeaders(p, batch)
		if !enoughWork {
			return
		}
		if err := n.storeHeaders(p, batch.headers); err != nil {
			return
		}
	}
	if batch.more {
		n.requestHeadersAfter(p, new(hs[len(hs)-1].Hash()))
	}
	n.requestBlocks(p)
}

// storeHeaders adds headers from p to the tree of headers. It stops at the first header that the
// tree refuses, and returns the reason after it has dealt with p: an invalid header gets p banned,
// but a header that is only dated too far ahead does not.
func (n *Node) storeHeaders(p *peer, hs []consensus.Header) error {
	for i := range hs {
		e, err := n.chain.AddHeader(&hs[i], n.unixTime())
		if err == nil && e.Failed() {
			err = knownInvalid(e)
		}
		if err != nil {
			if class, ok := consensus.ClassOf(err); ok && class == consensus.Invalid {
				n.ban(p, err)
			}
			n.onRefusedHeader(p, err)
			n.requestBlocks(p) // of the headers before the refused one
			return err
		}
		p.updateBest(e)
	}
	return nil
}

// knownInvalid returns the error for a header whose block has proved invalid before.
func knownInvalid(e *headers.Entry) error {
	err := consensus.Broken(consensus.ErrBadPrev, "block %v is invalid", e.Hash)
	return err.Because(e.Failure())
}
