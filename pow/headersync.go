package pow

import (
	"6.824/pow/consensus"
	"6.824/pow/headers"
)

// This file lets a node catch up when it has missed blocks. The node sends a peer a locator, a
// list of hashes from its own chain, and the peer replies with the headers that follow them. The
// node stores these headers, and then downloads their blocks as usual (blockrelay.go).

// requestHeaders asks p for the headers of its chain that this node lacks.
func (n *Node) requestHeaders(p *peer) { n.requestHeadersAfter(p, nil) }

// requestHeadersAfter asks p for the headers that follow after, the last header of an earlier
// reply. If after is nil, p finds the starting point from the locator. The reply goes to
// onHeaders.
func (n *Node) requestHeadersAfter(p *peer, after *consensus.Hash) {
	after, due := n.headersDue(p, after) // there is one request at a time
	if due {
		n.sendGetHeaders(p, after, n.locator(p, after))
	}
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

// findHeaders answers a peer's request: it returns the headers of the active chain that follow the
// locator.
func (n *Node) findHeaders(locator []consensus.Hash) []*headers.Entry {
	tip := n.chain.Tip()
	return headers.After(n.chain.Tree().Locate(locator, tip), tip, n.cfg.Limits.Headers)
}

// onHeaders handles the headers that p has replied with, at least one. It stores them, and requests
// their blocks. If the reply was full, p may have more headers. The error is that of storeHeaders.
func (n *Node) onHeaders(p *peer, hs []consensus.Header, more bool) error {
	if err := n.storeHeaders(p, hs); err != nil {
		return err
	}
	if more {
		n.requestHeadersAfter(p, new(hs[len(hs)-1].Hash()))
	}
	n.requestBlocks(p)
	return nil
}

// storeHeaders adds headers from p to the tree of headers. It stops at the first header that the
// tree refuses, and returns the reason.
func (n *Node) storeHeaders(p *peer, hs []consensus.Header) error {
	for i := range hs {
		e, err := n.chain.AddHeader(&hs[i], n.unixTime())
		if err != nil {
			return err
		}
		if e.Failed() {
			return knownInvalid(e)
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
