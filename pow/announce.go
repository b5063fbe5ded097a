package pow

import (
	"6.824/pow/consensus"
	"6.824/pow/headers"
)

// announce announces the tip to all peers.
func (n *Node) announce(tip *headers.Entry) {
	for _, p := range n.peers {
		n.pushTip(p, tip)
	}
}

// pushTip announces the tip to p, unless p is known to have it.
func (n *Node) pushTip(p *peer, tip *headers.Entry) {
	if p.best == nil || p.best.Ancestor(tip.Height) != tip {
		n.push(p, &AnnounceArgs{Header: tip.Header.Append(nil)})
	}
}

// push sends p an announcement.
func (n *Node) push(p *peer, args *AnnounceArgs) {
	if n.now >= p.bannedUntil {
		args.From, args.Pass, args.Network = n.cfg.Name, p.ours, n.network
		p.End.Send("Node.Announce", args)
	}
}

// hear handles an announcement in p's name, which came over link l.
func (n *Node) hear(p *peer, args *AnnounceArgs, l *link) {
	if !n.heed(l) || n.now < p.bannedUntil {
		return
	}
	own := l == &p.link // it really came from p
	if len(args.Header) > 0 {
		n.hearHeader(p, args.Header, own)
	}
	most := n.cfg.Limits.Wanted
	if !own {
		most /= 2 // the rest is reserved for p
	}
	n.want(p, args.Txs, most)
}

// hearHeader stores the header of a tip if it is valid and its parent is known. If the parent is
// not, p is asked for the headers between: an orphan is not kept, so a flood of them fills
// nothing. A header that a stranger has sent does not show that p has the block: then p is asked,
// too.
func (n *Node) hearHeader(p *peer, b []byte, own bool) {
	h, err := consensus.DecodeHeader(b)
	if err != nil {
		return
	}
	hash := h.Hash()
	tree := n.chain.Tree()
	e := tree.Get(hash)
	if e == nil {
		if n.cfg.Params.CheckWork(&h, hash) != nil {
			return // its author has not paid for a reaction
		}
		parent := tree.Get(h.Prev)
		if parent == nil {
			n.askHeaders(p, nil)
			return
		}
		work := consensus.CumulativeWork(parent.Work, workOf(h.Bits))
		if parent.Failed() || !n.worthStoring(work) {
			return
		}
		if e, err = n.chain.AddHeader(&h, n.date()); err != nil {
			return
		}
	}
	switch {
	case own:
		p.shown(e)
		n.fetchFrom(p)
	case !n.chain.Complete(e):
		n.askHeaders(p, nil)
	}
}

// workOf is the work that bits claim.
func workOf(bits uint32) consensus.Uint256 {
	target, _, _ := consensus.DecodeCompact(bits)
	return consensus.Work(target)
}

// shown notes that p has e's chain, and so its blocks.
func (p *peer) shown(e *headers.Entry) {
	if !e.Failed() && (p.best == nil || p.best.Failed() || e.Work.Cmp(p.best.Work) > 0) {
		p.best = e
	}
}
