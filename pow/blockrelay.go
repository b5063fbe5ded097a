package pow

import (
	"iter"
	"sort"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// This file carries a block from step 4 at one node to step 5 at the next. The paper broadcasts
// whole blocks. Like Bitcoin today, a node announces only the header of 80 bytes, which is enough
// to check the proof of work, and each receiver downloads the block from one peer (headers first):
//
//	sender                             receiver
//	announceTip   ── Announce ──▶      onAnnouncedHeader
//	                                   only if the header's parent is unknown (headersync.go):
//	findHeaders   ◀── GetHeaders ──      requestHeaders
//	              ── headers ──▶         onHeaders
//	                                   only if the sender's chain has more work:
//	findBlocks    ◀── GetBlocks ──       requestBlocks
//	              ── blocks ──▶          acceptBlocks

// announceTip sends the header of the tip to p, unless p is known to have that block.
func (n *Node) announceTip(p *peer, tip *headers.Entry) {
	if !p.has(tip) {
		n.sendAnnounce(p, &AnnounceArgs{Header: tip.Header.Append(nil)})
	}
}

// has reports whether p is known to have a block: it is p's best block, or an ancestor of that.
func (p *peer) has(e *headers.Entry) bool { return p.best != nil && p.best.Ancestor(e.Height) == e }

// updateBest records that p has the block e, and therefore all blocks below e.
func (p *peer) updateBest(e *headers.Entry) {
	if !e.Failed() && (p.best == nil || p.best.Failed() || e.Work.Cmp(p.best.Work) > 0) {
		p.best = e
	}
}

// onAnnouncedHeader handles the header of p's tip. It stores a valid header, and requests the
// block. The error is the rule that the header breaks.
func (n *Node) onAnnouncedHeader(p *peer, h *consensus.Header) error {
	if n.lacksParent(h) {
		// "If a node does not receive a block, it will request it when it receives the next block
		// and realizes it missed one" (§5). The reply will contain h again.
		n.requestHeaders(p)
		return nil
	}
	e, err := n.chain.AddHeader(h, n.unixTime())
	if err != nil {
		return err
	}
	p.updateBest(e)
	n.requestBlocks(p)
	return nil
}

// lacksParent reports whether h builds on a header that this node does not have.
func (n *Node) lacksParent(h *consensus.Header) bool {
	return n.chain.Tree().Get(h.Prev) == nil && *h != n.cfg.Params.Genesis
}

// requestBlocks asks p for the next missing blocks of p's chain, if that chain has more work than
// this node's. So of a rival block with equal work, the node has only the header. The blocks of the
// reply go to acceptBlocks, step 5, and then requestBlocksFromAll asks for the next ones.
func (n *Node) requestBlocks(p *peer) {
	if p.best == nil || p.best.Failed() || p.best.Work.Cmp(n.chain.Tip().Work) <= 0 {
		return
	}
	n.fetchBlocks(p, n.missingBlocks(p.best)) // leaves out those that another peer is asked for
}

// requestBlocksFromAll calls requestBlocks for every peer.
func (n *Node) requestBlocksFromAll() {
	for _, p := range n.peers {
		n.requestBlocks(p)
	}
}

// missingBlocks yields the first blocks of e's chain that this node lacks, the lowest first. A
// block can be validated only when all blocks below it are here. So it stays close to the first
// missing block, and the node downloads little of a chain that then proves invalid.
func (n *Node) missingBlocks(e *headers.Entry) iter.Seq[consensus.Hash] {
	return func(yield func(consensus.Hash) bool) {
		lookahead := 8 * n.cfg.Limits.Blocks
		for _, next := range headers.After(n.lastComplete(e), e, lookahead) {
			if !n.chain.Has(next) && !yield(next.Hash) {
				return
			}
		}
	}
}

// lastComplete returns the highest block of e's chain that this node has together with all blocks
// below it. That block need not be on the active chain: the node may have stored the beginning of
// a branch that has less work than the tip.
func (n *Node) lastComplete(e *headers.Entry) *headers.Entry {
	missing := 1 + sort.Search(e.Height,
		func(h int) bool { return !n.chain.Complete(e.Ancestor(h + 1)) })
	return e.Ancestor(missing - 1)
}

// findBlocks answers a peer's request with blocks of any chain, except those known to be invalid.
func (n *Node) findBlocks(hashes []consensus.Hash) (blocks []*ledger.Block) {
	room := n.cfg.Params.MaxBlockBytes // stop reading from the disk once the reply is full
	for _, hash := range hashes {
		if e := n.chain.Tree().Get(hash); e == nil || e.Failed() || room < 0 {
			continue
		}
		if b := n.chain.Block(hash); b != nil {
			blocks, room = append(blocks, b), room-b.Size()
		}
	}
	return blocks
}

// onNoBlocks handles a reply of p that has none of the requested blocks. p may have lost its disk,
// and with it the chain up to p.best. updateBest never lowers p.best, so the node would ignore p's
// new chain. onNoBlocks lowers p.best, and asks p what it has.
func (n *Node) onNoBlocks(p *peer) {
	if p.best != nil {
		p.best = n.lastComplete(p.best)
		n.requestHeaders(p)
	}
}

// poll makes up for lost announcements. From time to time, the node repeats its own announcements
// to a random peer. It also asks that peer for headers, but only if its own tip has not moved
// since the last poll: any announcement that does arrive leads to all earlier blocks.
func (n *Node) poll() {
	if len(n.peers) == 0 {
		return
	}
	p, tip := n.peers[n.cfg.Rand.IntN(len(n.peers))], n.chain.Tip()
	if tip == n.tipAtLastPoll {
		n.requestHeaders(p)
	}
	n.tipAtLastPoll = tip
	n.requestBlocksFromAll()
	n.announceTip(p, tip)
	n.reannounceTxs(p)
}
