package pow

import (
	"context"
	"encoding/binary"

	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
	"6.824/pow/mining"
)

// This file has "the steps to run the network" of the paper's §5, in the paper's order. All of
// them run on the node's event loop and need no locks, except that the search of step 3 may run on
// another goroutine. n.post queues a later event on that loop, and n.observe only tells the user.

// Step 1: "New transactions are broadcast to all nodes."

// Submit hands a transaction to the node, which relays it and, if it mines, puts it into a block.
// The error is a [consensus.RuleError] of the mempool, or [ErrDead].
func (n *Node) Submit(t *ledger.Tx) error {
	return n.onLoop(func() error { return n.broadcastTx(t, t.ID(), nil) })
}

// broadcastTx adds a transaction to the mempool and, if the mempool accepts it, announces it to
// all peers but its sender. from is nil if the node's own user has submitted the transaction. The
// peers download the transaction (txrelay.go) and call broadcastTx in turn.
func (n *Node) broadcastTx(t *ledger.Tx, id consensus.Hash, from *peer) error {
	if err := n.pool.Add(t); err != nil {
		return err
	}
	n.relayTx(id, from)
	return nil
}

// Step 2: "Each node collects new transactions into a block."

// collectBlock returns a block that builds on the tip and lacks only its nonce. It contains the
// mempool's transactions with the highest fees, and a coinbase that pays the reward to payout
// (§6). The coinbase also has the node's name and a random number, so that no two searches, of
// this miner or of another, try the same headers.
func (n *Node) collectBlock(payout ledger.Key) *ledger.Block {
	name := []byte(n.cfg.Name[:min(len(n.cfg.Name), 32)])
	extraNonce := binary.LittleEndian.AppendUint64(name, n.cfg.Rand.Uint64())
	return n.pool.Template(payout, extraNonce, n.unixTime())
}

// Step 3: "Each node works on finding a difficult proof-of-work for its block."

// findProofOfWork tries nonces until the hash of b's header meets the target (§4), and leaves that
// nonce in b. It gives up after maxTries nonces, or when ctx ends. The miner (miner.go) repeats
// steps 2 and 3 at the node's hash rate.
func findProofOfWork(
	ctx context.Context, b *ledger.Block, maxTries uint64,
) (tried uint64, found bool) {
	const atOnce = 1 << 14 // nonces between two looks at ctx: about 2 ms
	// Bits is the target, packed into 32 bits.
	target, _, _ := consensus.DecodeCompact(b.Header.Bits)
	search := mining.NewSearch(b.Header, target)
	for tried < maxTries && !found && ctx.Err() == nil {
		var k uint64
		b.Header.Nonce, k, found = search.Run(uint32(tried), min(atOnce, maxTries-tried))
		tried += k
	}
	return tried, found
}

// Step 4: "When a node finds a proof-of-work, it broadcasts the block to all nodes."

// onProofOfWork handles a block that this node has mined. The block takes the same way as a block
// from a peer: acceptBlocks checks it and makes it the tip, and onNewTip calls broadcastBlock.
func (n *Node) onProofOfWork(block *ledger.CheckedBlock) error {
	err := n.acceptBlocks(block)
	if n.chain.Err() == nil { // the disk has not failed
		n.observe(Event{Kind: Mined, Tip: n.chain.Tree().Get(block.Hash()), Err: err})
		n.workOnNextBlock() // even if the block has not become the tip
	}
	return err
}

// broadcastBlock announces a new tip to all peers. The peers download the block (blockrelay.go)
// and call acceptBlocks, which broadcasts it to their own peers.
func (n *Node) broadcastBlock(tip *headers.Entry) {
	for _, p := range n.peers {
		n.announceTip(p, tip)
	}
}

// Step 5: "Nodes accept the block only if all transactions in it are valid and not already spent."

// acceptBlocks gives blocks to the ledger, which applies the paper's rules: the tip moves to the
// valid chain with the most work, and stays where it is in a tie (ledger/reorg.go). A block with
// no more work than the tip is only stored, "in case it becomes longer"; usually the node fetches
// just its header (requestBlocks). There is one block, unless the node is catching up.
//
// A CheckedBlock need not be valid: it carries the verdict of the checks that need no chain. The
// error is the rule that a block breaks, or a failure of the disk, which n.chain.Err also
// reports and which stops the node.
func (n *Node) acceptBlocks(blocks ...*ledger.CheckedBlock) error {
	change, err := n.chain.AddChecked(n.unixTime(), blocks...)
	if n.chain.Err() == nil && len(change.Connected) > 0 {
		n.onNewTip(change)
	}
	return err
}

// onNewTip brings the mempool, the peers and the miner up to date after the tip has moved. If
// change has disconnected blocks, the move is a reorganization: the node has switched branches.
func (n *Node) onNewTip(change ledger.Change) {
	tip := n.chain.Tip()
	// Follow drops the transactions that the new blocks confirm or conflict with. In a
	// reorganization, Follow instead sets the whole mempool aside for refillPool, together with
	// the transactions of the disconnected blocks (ledger/reorgpool.go).
	n.pool.Follow(change)
	n.observe(Event{Kind: Moved, Tip: tip, Change: change, Supply: n.chain.UTXO().Total()})
	n.reconsiderTxs(change) // transactions that the mempool has rejected may be valid now
	n.broadcastBlock(tip)
	n.refillPool() // and then step 6
}

// refillPool returns to the mempool the transactions that a reorganization has set aside, if there
// are any and if they are valid on the new chain, and then goes on to step 6. There may be many,
// so they return in portions, and the loop handles other events in between.
func (n *Node) refillPool() {
	const portion = 1000
	more := n.pool.Refill(portion)
	if more {
		n.post(n.refillPool)
		return
	}
	n.workOnNextBlock()
}

// Step 6: "Nodes express their acceptance of the block by working on creating the next block in
// the chain, using the hash of the accepted block as the previous hash."

// workOnNextBlock abandons the search on the old tip, and goes back to step 2 on the new tip.
func (n *Node) workOnNextBlock() {
	if n.cfg.HashRate == 0 {
		return
	}
	n.resetMiner()
	// Collecting a block takes long, so it is an event of its own. If the tip moves several times
	// before then, only the first of these events finds the miner idle.
	n.post(func() {
		if n.miner.idle() {
			n.mineBatch()
		}
	})
}
