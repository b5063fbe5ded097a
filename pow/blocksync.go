package pow

import (
	"slices"
	"sort"
	"time"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// fetch requests blocks from all peers.
func (n *Node) fetch() {
	for _, p := range n.peers {
		n.fetchFrom(p)
	}
}

// fetchFrom requests the blocks of p's chain if its headers show more work than the tip has, but
// no block that another peer has been asked for.
func (n *Node) fetchFrom(p *peer) {
	if p.best == nil || p.best.Failed() || p.best.Work.Cmp(n.chain.Tip().Work) <= 0 ||
		!n.free(p, blocksCall) || n.now < p.bareUntil {
		return
	}
	var hashes []consensus.Hash
	// Not far beyond the first missing one: an invalid chain must not cost much before that shows.
	for _, e := range headers.After(n.lastComplete(p.best), p.best, 8*n.cfg.Limits.Blocks) {
		if len(hashes) < p.window && !n.has(e) && !n.fetching[e.Hash] {
			hashes = append(hashes, e.Hash)
			n.fetching[e.Hash] = true
		}
	}
	if len(hashes) > 0 {
		ask(n, p, blocksCall, "GetBlocks", &GetBlocksArgs{hashes, n.cfg.Name, p.ours}, hashes,
			func(c *call, r *BlocksReply) { n.gotBlocks(p, c, r) })
	}
}

// lastComplete returns the highest block up to e whose whole chain is here. It need not be where e
// forks off the active chain: a long part of a branch may be here that has less work than the tip.
func (n *Node) lastComplete(e *headers.Entry) *headers.Entry {
	missing := 1 + sort.Search(e.Height,
		func(h int) bool { return !n.chain.Complete(e.Ancestor(h + 1)) })
	return e.Ancestor(missing - 1)
}

// gotBlocks handles blocks that p was asked for. A reply may hold fewer, and even none, which is
// no lie, since p's chain may have changed; but p is then asked for blocks again only after a
// while.
//
// A peer that sends few blocks, or slowly, is asked for few: others wait for no more than that.
func (n *Node) gotBlocks(p *peer, c *call, r *BlocksReply) {
	slow := n.now-c.asked > n.cfg.Limits.RequestTime/2
	if slow || len(r.Blocks) < len(c.hashes) {
		p.window = max(len(r.Blocks)/2, 1)
	} else {
		p.window = min(2*p.window, n.cfg.Limits.Blocks)
	}
	if len(r.Blocks) > 0 {
		p.empties, p.bareUntil = 0, 0
	} else {
		n.sentNoBlocks(p)
		n.forgetChain(p)
	}
	n.nextBlock(p, c, c.hashes, r.Blocks)
}

// sentNoBlocks has other peers asked for blocks, until p is retried with exponential backoff: it
// has sent none of those that it has shown.
func (n *Node) sentNoBlocks(p *peer) {
	p.bareUntil = n.now + time.Second<<p.empties
	p.empties = min(p.empties+1, 6)
}

// forgetChain asks p again which chain it has. What it has shown may be lost with its disk, and
// would hide any later chain with less work.
func (n *Node) forgetChain(p *peer) {
	if p.best != nil {
		p.best = n.lastComplete(p.best)
		n.askHeaders(p, nil)
	}
}

// nextBlock handles the first of blocks, and then the others.
func (n *Node) nextBlock(p *peer, c *call, asked []consensus.Hash, blocks [][]byte) {
	if len(blocks) == 0 {
		n.done(p, c)
		n.fetch()
		return
	}
	b, queue := blocks[0], &n.tasks.blocks
	ban := func(err error) {
		n.ban(p, err)
		n.nextBlock(p, c, nil, nil)
	}
	var block *ledger.CheckedBlock
	var err error
	decode := func() { block, err = ledger.DecodeChecked(n.cfg.Params, b) }
	n.do(queue, task{costOf(min(len(b), n.cfg.Params.MaxBlockBytes)), decode, func() {
		if err != nil {
			ban(err)
			return
		}
		i := slices.Index(asked, block.Hash())
		if i < 0 {
			ban(consensus.Broken(ledger.ErrDecode, "block %v was not asked for", block.Hash()))
			return
		}
		signatures := n.chain.Signatures(block)
		n.do(queue, task{signatures.Len(), signatures.Verify, func() {
			err := n.moved(n.chain.AddChecked(block, n.date()))
			class, broken := consensus.ClassOf(err)
			if broken && (class == consensus.Invalid || class == consensus.Mutated) {
				ban(err)
			} else if n.chain.Err() == nil {
				n.nextBlock(p, c, asked[i+1:], blocks[1:])
			}
		}})
	}})
}
