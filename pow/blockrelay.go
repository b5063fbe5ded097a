package pow

import (
	"slices"
	"sort"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// This file carries a block from step 4 at one node to step 5 at the next. The paper broadcasts
// whole blocks. Like Bitcoin today, a node announces only the header of 80 bytes, which is enough
// to check the proof of work, and each receiver downloads the block from one peer (headers first):
//
//	sender                                   receiver
//	announceTip       ── Announce ──▶        onAnnouncedHeader
//	                                         only if the header's parent is unknown:
//	Node.GetHeaders   ◀── GetHeaders ──        requestHeaders (headersync.go)
//	                  ── headers ──▶           onHeaders
//	                                         only if the sender's chain has more work:
//	Node.GetBlocks    ◀── GetBlocks ──         requestBlocks
//	                  ── blocks ──▶            onBlocks, processBlocks, acceptBlocks

// announceTip sends the header of the tip to p, unless p is known to have that block: p.best
// is the block with the most work that p has shown, and p has all ancestors of p.best, too.
func (n *Node) announceTip(p *peer, tip *headers.Entry) {
	if p.best == nil || p.best.Ancestor(tip.Height) != tip {
		n.sendAnnounce(p, &AnnounceArgs{Header: tip.Header.Append(nil)})
	}
}

// onAnnouncedHeader handles the header of a peer's tip. It stores a valid header and requests the
// block. It ignores an invalid header and bans nobody, because anybody can send an announcement in
// the peer's name. from.verified is true if the peer has proved to be the sender, as is usual.
func (n *Node) onAnnouncedHeader(from caller, raw []byte) {
	p, tree := from.peer, n.chain.Tree()
	h, err := consensus.DecodeHeader(raw)
	if err != nil {
		return
	}
	hash := h.Hash()
	e := tree.Get(hash)
	if e == nil {
		// A header without proof of work costs nothing to make, so it must not cause a request.
		if n.cfg.Params.CheckWork(&h, hash) != nil {
			return
		}
		parent := tree.Get(h.Prev)
		if parent == nil {
			// "If a node does not receive a block, it will request it when it receives the next
			// block and realizes it missed one" (§5). The reply will contain h again.
			n.requestHeaders(p)
			return
		}
		if parent.Failed() || n.tooCheap(&h, parent) { // an invalid branch, or perhaps a flood
			return
		}
		if e, err = n.chain.AddHeader(&h, n.unixTime()); err != nil {
			if from.verified {
				n.onRefusedHeader(p, err)
			}
			return
		}
	}
	switch {
	case from.verified:
		p.updateBest(e)
		n.requestBlocks(p)
	case !n.chain.Complete(e): // blocks are missing, but only p can say whether p has them
		n.requestHeaders(p)
	}
}

// updateBest records that p has the block e, and therefore all blocks below e.
func (p *peer) updateBest(e *headers.Entry) {
	if !e.Failed() && (p.best == nil || p.best.Failed() || e.Work.Cmp(p.best.Work) > 0) {
		p.best = e
	}
}

// requestBlocks asks p for the next missing blocks of p's chain, if that chain has more work than
// this node's. So of a rival block with equal work, the node has only the header. requestBlocks
// leaves out blocks that another peer has been asked for.
func (n *Node) requestBlocks(p *peer) {
	if p.best == nil || p.best.Failed() || p.best.Work.Cmp(n.chain.Tip().Work) <= 0 {
		return
	}
	if !n.canRequest(p, blocksRequest) || n.now < p.blocksBackoffUntil {
		return
	}
	// A block can be validated only when all blocks below it are here. Stay close to the first
	// missing block, so that the node downloads little of a chain that then proves invalid.
	lookahead := 8 * n.cfg.Limits.Blocks
	var hashes []consensus.Hash
	for _, e := range headers.After(n.lastComplete(p.best), p.best, lookahead) {
		if len(hashes) < p.blocksPerRequest && !n.chain.Has(e) && !n.blocksInFlight[e.Hash] {
			hashes = append(hashes, e.Hash)
		}
	}
	if len(hashes) > 0 {
		n.sendGetBlocks(p, hashes)
	}
}

// sendGetBlocks requests blocks from p. The reply goes to onBlocks.
func (n *Node) sendGetBlocks(p *peer, hashes []consensus.Hash) {
	req := &request{kind: blocksRequest, hashes: hashes, claims: p.farTimeout == 0}
	if req.claims {
		for _, hash := range hashes {
			n.blocksInFlight[hash] = true
		}
	}
	args := &GetBlocksArgs{Hashes: hashes, From: n.cfg.Name, Pass: p.passes.Held()}
	send(n, p, req, "Node.GetBlocks", args, func(r *BlocksReply) { n.onBlocks(p, req, r) })
}

// requestBlocksFromAll calls requestBlocks for every peer.
func (n *Node) requestBlocksFromAll() {
	for _, p := range n.peers {
		n.requestBlocks(p)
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

// onBlocks handles p's reply to a request for blocks. The reply may have fewer blocks than were
// requested, or none. That is no misbehavior, because p's chain may have changed meanwhile.
func (n *Node) onBlocks(p *peer, req *request, r *BlocksReply) {
	n.adaptBlockRequests(p, req, len(r.Blocks))
	if len(r.Blocks) == 0 && p.best != nil {
		// p may have lost its disk, and with it the chain up to p.best. updateBest never lowers
		// p.best, so the node would ignore p's new chain. Lower p.best, and ask p what it has.
		p.best = n.lastComplete(p.best)
		n.requestHeaders(p)
	}
	n.processBlocks(p, req, r.Blocks)
}

// processBlocks decodes the blocks of a reply, verifies their signatures, and passes them to
// acceptBlocks. Decoding and verifying may take long, so runTask may run them outside the loop. It
// then calls its last argument on the loop: read each such function as the next statement.
func (n *Node) processBlocks(p *peer, req *request, encoded [][]byte) {
	var blocks []*ledger.CheckedBlock
	var decodeErr error
	decode := func() { blocks, decodeErr = decodeBlocks(n.cfg.Params, encoded, req.hashes) }
	size := 0
	for _, b := range encoded {
		size += len(b)
	}
	n.runTask(&n.tasks.blocks, costOfBytes(size), decode, func() {
		signatures := n.chain.Signatures(blocks...) // Verify caches its results for acceptBlocks
		n.runTask(&n.tasks.blocks, signatures.Len(), signatures.Verify, func() {
			err := n.acceptBlocks(blocks...)
			switch {
			case n.chain.Err() != nil:
				return
			case senderIsToBlame(err):
				n.ban(p, err)
			case decodeErr != nil:
				n.ban(p, decodeErr)
			}
			n.endRequest(p, req)
			n.requestBlocksFromAll()
		})
	})
}

// decodeBlocks decodes blocks whose hashes must occur in expected, in the same order. With an
// error, it returns the blocks before the wrong one.
func decodeBlocks(params *consensus.Params, encoded [][]byte,
	expected []consensus.Hash) (blocks []*ledger.CheckedBlock, err error) {
	for _, b := range encoded {
		block, err := ledger.DecodeChecked(params, b)
		if err != nil {
			return blocks, err
		}
		i := slices.Index(expected, block.Hash())
		if i < 0 {
			return blocks,
				consensus.Broken(ledger.ErrDecode, "block %v was not asked for", block.Hash())
		}
		blocks, expected = append(blocks, block), expected[i+1:]
	}
	return blocks, nil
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
