package tinypow

import (
	"errors"
	"slices"
)

// News is the only kind of message: blocks, parents first, and payments.
type News struct {
	From   string
	Blocks []Block
	Txs    []Tx
}

// broadcast sends a block and payments to all peers (steps 4 and 1). Payments travel with the tip,
// so that a peer that is behind notices.
func (n *Node) broadcast(b Block, txs ...Tx) {
	for _, p := range n.Peers {
		p.End.Send("Node.Tell", &News{n.Name, []Block{b}, txs})
	}
}

// rebroadcast sends the tip and all waiting payments again, in case a message was lost.
func (n *Node) rebroadcast() { n.broadcast(n.tip.Block, n.pool...) }

// Tell is the one-way RPC handler for broadcasts.
func (n *Node) Tell(news *News) { n.loop.Post(func() { n.receive(news) }) }

// receive adds a peer's blocks (step 5) and payments. If the tip has moved, the node mines on the
// new tip (step 6). It passes a new tip and new payments on to its own peers.
func (n *Node) receive(news *News) {
	tip := n.tip
	for _, b := range news.Blocks {
		if err := n.add(b); errors.Is(err, errOrphan) {
			n.catchUp(news.From)
		}
	}
	var fresh []Tx
	for _, t := range news.Txs {
		if err := n.addToPool(t); err == nil {
			fresh = append(fresh, t)
		}
	}
	if n.tip != tip {
		n.restartMining()
	}
	if n.tip != tip || len(fresh) > 0 {
		n.broadcast(n.tip.Block, fresh...)
	}
}

// catchUp asks a peer for the blocks of its chain that are not on this node's chain. The peer has
// sent a block whose parent is unknown, so this node has missed at least one block.
func (n *Node) catchUp(from string) {
	var have []Hash
	for l := n.tip; l != nil; l = l.prev {
		have = append(have, l.Hash)
	}
	for _, p := range n.Peers {
		if p.Name == from {
			news := new(News)
			p.End.Go("Node.After", have, news, func(err error) {
				if err == nil {
					n.loop.Post(func() { n.receive(news) })
				}
			})
		}
	}
}

// After is the RPC handler for catchUp. have lists the caller's chain. The reply has the blocks of
// this node's chain after the last block that both chains have in common.
func (n *Node) After(have []Hash, news *News) {
	known := make(map[Hash]bool, len(have))
	for _, h := range have {
		known[h] = true
	}
	n.loop.Do(func() {
		for l := n.tip; !known[l.Hash] && l.prev != nil; l = l.prev {
			news.Blocks = append(news.Blocks, l.Block)
		}
	})
	slices.Reverse(news.Blocks)
}
