package ledgerplay

import (
	"slices"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// A userPeer is the user's machine on the network. It speaks the protocol of package pow, but
// serves whatever chain the user has published, even an invalid one.
type userPeer struct {
	net     *network
	ends    []*labrpc.ClientEnd              // connections to the full nodes
	bestTip *headers.Entry                   // the known valid tip with the most work
	chain   []*ledger.Block                  // the published chain, starting at height 1
	blocks  map[consensus.Hash]*ledger.Block // every block ever published
}

// newUserPeer adds the user's machine to the network and starts it.
func newUserPeer(net *network, tip *headers.Entry) *userPeer {
	peer := &userPeer{net: net, bestTip: tip, blocks: map[consensus.Hash]*ledger.Block{}}
	machine := net.AddMachine(userNode, func(process *sim.Process) (stop func()) {
		peer.ends = nil
		for i := range numNodes {
			peer.ends = append(peer.ends, process.Dial(nodeName(i)))
		}
		// labrpc names a service after its type, and the full nodes call methods such as
		// "Node.Announce". So wrap the peer in a type named Node.
		type Node struct{ *userPeer }
		process.Serve(labrpc.MakeService(&Node{userPeer: peer}))
		return nil
	})
	machine.Start()
	return peer
}

// publish makes chain available for download, and announces its last block to all nodes.
func (p *userPeer) publish(chain []*ledger.Block) {
	p.chain = slices.Clone(chain)
	for _, block := range chain {
		p.blocks[block.Hash()] = block
	}

	tip := chain[len(chain)-1]
	p.updateBestTip(tip.Hash())
	for _, end := range p.ends {
		end.Send("Node.Announce",
			&pow.AnnounceArgs{From: userNode, Header: tip.Header.Append(nil)})
	}
}

// updateBestTip adopts the block with the given hash if it is known to be valid and has more work.
func (p *userPeer) updateBestTip(hash consensus.Hash) {
	if entry := p.net.tree.Get(hash); entry != nil && entry.Work.Cmp(p.bestTip.Work) > 0 {
		p.bestTip = entry
	}
}

// Announce is the RPC by which a node reports its new tip.
func (p *userPeer) Announce(args *pow.AnnounceArgs) {
	p.updateBestTip(consensus.DoubleSHA256(args.Header))
}

// GetHeaders is the RPC that returns the headers after the last block that the caller already has.
func (p *userPeer) GetHeaders(args *pow.GetHeadersArgs, reply *pow.HeadersReply) {
	const maxHeaders = 500 // must not exceed pow.Limits.Headers
	start := len(p.chain)
	for start > 0 && !slices.Contains(args.Locator, p.chain[start-1].Hash()) {
		start--
	}
	end := min(start+maxHeaders, len(p.chain))
	for _, block := range p.chain[start:end] {
		reply.Headers = block.Header.Append(reply.Headers)
	}
}

// GetBlocks is the RPC that returns blocks by hash. Unknown hashes are skipped.
func (p *userPeer) GetBlocks(args *pow.GetBlocksArgs, reply *pow.BlocksReply) {
	for _, hash := range args.Hashes {
		if b := p.blocks[hash]; b != nil {
			reply.Blocks = append(reply.Blocks, b.Append(nil))
		}
	}
}

// GetTxs is the RPC that returns pending transactions. This peer never has any.
func (p *userPeer) GetTxs(*pow.GetTxsArgs, *pow.TxsReply) {}
