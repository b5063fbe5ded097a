package pow

import (
	"6.824/pow/consensus"
	"6.824/pow/headers"
)

// The RPC handlers of the service Node. They answer anybody, so the cost of each call is bounded:
// in bytes, in places in the mailbox, and in time on the loop. The loop only looks things up, and
// replies are encoded on the caller's goroutine.

// Announce handles an announcement of a tip or of transactions. It returns at once.
func (n *Node) Announce(args *AnnounceArgs) {
	if n.isOtherNetwork(args.Network) {
		return
	}
	from := n.identify(args.From, args.Pass)
	tooLarge := len(args.Header) > consensus.HeaderSize || len(args.Txs) > n.cfg.Limits.Txs
	if from.peer == nil || tooLarge { // only small messages may wait in the mailbox
		return
	}
	n.postUnsolicited(from.budget, func() { n.onAnnounce(from, args) })
}

// onAnnounce is the part of Announce that runs on the loop.
func (n *Node) onAnnounce(from caller, args *AnnounceArgs) {
	withinRateLimit := from.budget.CountAnnouncement(n.now)
	if !withinRateLimit || n.banned(from.peer) {
		return
	}
	if len(args.Header) > 0 {
		n.screenAnnouncedHeader(from, args.Header)
	}
	limit := n.cfg.Limits.Wanted
	if !from.verified {
		limit /= 2 // a stranger who uses the peer's name must leave room for the peer's own ids
	}
	n.addToInventory(from.peer, args.Txs, limit)
}

// GetHeaders replies with headers of the active chain.
func (n *Node) GetHeaders(args *GetHeadersArgs, reply *HeadersReply) {
	reply.Network = n.network
	if len(args.Locator) > headers.MaxLocator {
		return
	}
	from := n.identify(args.From, args.Pass)
	if from.peer != nil {
		// The seal does not wait for the loop. A peer counts as a stranger until it has the seal,
		// so it must get the seal even while strangers have used up their budget.
		reply.Seal = from.peer.passes.Seal()
	}
	var found []*headers.Entry
	served := n.awaitUnsolicited(from.budget, func() {
		found = n.findHeaders(args.Locator)
		if from.peer != nil {
			n.onPass(from, args.Give)
		}
	})
	if !served {
		return
	}
	for _, e := range found {
		reply.Headers = e.Header.Append(reply.Headers)
	}
}

// GetBlocks replies with blocks of any chain, except those known to be invalid.
func (n *Node) GetBlocks(args *GetBlocksArgs, reply *BlocksReply) {
	reply.Network = n.network
	if len(args.Hashes) > n.cfg.Limits.Blocks {
		return
	}
	reply.Blocks = serve(n, n.identify(args.From, args.Pass), n.findBlocks, args.Hashes)
}

// GetTxs replies with transactions of the mempool.
func (n *Node) GetTxs(args *GetTxsArgs, reply *TxsReply) {
	reply.Network = n.network
	if len(args.IDs) > n.cfg.Limits.Txs {
		return
	}
	reply.Txs = serve(n, n.identify(args.From, args.Pass), n.findTxs, args.IDs)
}

// serve has the loop call find, and encodes as many of the results as fit into the size of one
// full block. It returns nothing if the caller has used up its budget.
func serve[T encoder](n *Node, from caller, find func([]consensus.Hash) []T,
	hashes []consensus.Hash) (encoded [][]byte) {
	if !from.budget.TryBeginReply() {
		return nil
	}
	defer from.budget.EndReply()
	var found []T
	served := n.awaitUnsolicited(from.budget, func() { found = find(hashes) })
	if !served {
		return nil
	}
	room := n.cfg.Params.MaxBlockBytes
	for _, t := range found {
		room -= t.Size()
		if room < 0 {
			break
		}
		encoded = append(encoded, t.Append(make([]byte, 0, t.Size())))
	}
	return encoded
}

// encoder is a block or a transaction. Neither changes once a node has it, so they can be encoded
// outside the loop.
type encoder interface {
	Size() int
	Append([]byte) []byte
}
