package ledger

import (
	"errors"
	"slices"

	"6.824/pow/consensus"
	"6.824/pow/headers"
)

// This file moves the tip. A move first disconnects the blocks from the old tip down to the fork,
// and then connects those from the fork up to the new tip:
//
//	                 ┌── 2a ── 3a           disconnect 3a, then 2a
//	genesis ── 1 ────┤
//	          fork   └── 2b ── 3b ── 4b     connect 2b, 3b, then 4b
//
// A move that disconnects blocks is a reorganization. Usually the fork is the old tip itself, and
// the same code only extends the chain.

// activateBestChain moves the tip to the valid chain with the most work: "Nodes always consider
// the longest chain to be the correct one" (§5; ActivateBestChain in Bitcoin Core). Length is
// measured in work, since many easy blocks can cost less than a few hard ones.
//
// If the best chain proves invalid, activateBestChain marks its first invalid block and all
// descendants as failed, and tries the next best chain. The error is the disk's.
func (c *Chain) activateBestChain() (change Change, err error) {
	defer c.archive.evict() // old blocks leave the memory, and stay on the disk
	for newTip := c.bestCandidate(); newTip != nil; newTip = c.bestCandidate() {
		m, err := c.planMove(newTip)
		if invalid := c.invalidBlock(err); invalid != nil {
			c.tree.MarkFailed(invalid, err)
			change.Failed = append(change.Failed, err)
			continue
		}
		if err != nil {
			return change, c.fail(err)
		}
		// Write the disk before changing the memory. If the write fails, nobody has seen the new
		// tip. If the node crashes, it restarts at the old tip or the new one.
		if err := c.archive.commit(m); err != nil {
			return change, c.fail(err)
		}
		c.applyMove(m)
		// This was the best candidate, so none is left, and the loop ends after this round.
		change.Disconnected, change.Connected = m.disconnected, m.connected
		if err := c.archive.snapshotIfDue(c.utxo, newTip, c.tree.Best()); err != nil {
			return change, c.fail(err)
		}
	}
	return change, nil
}

// bestCandidate returns the candidate with the most work, or nil if none has more work than the
// tip. A candidate is a stored block whose ancestors are all stored, too (see addBody).
// bestCandidate also forgets the candidates that have failed or fallen behind.
func (c *Chain) bestCandidate() (best *headers.Entry) {
	tip := c.Tip()
	c.candidates = slices.DeleteFunc(c.candidates, func(e *headers.Entry) bool {
		return e.Failed() || e.Work.Cmp(tip.Work) <= 0
	})
	for _, e := range c.candidates {
		if best == nil || c.beats(e, best) {
			best = e
		}
	}
	return best
}

// beats reports whether a makes a better tip than b. In a tie, nodes "work on the first one they
// received" (§5).
func (c *Chain) beats(a, b *headers.Entry) bool {
	if a.Work != b.Work {
		return a.Work.Cmp(b.Work) > 0
	}
	return c.bodies[a].arrival < c.bodies[b].arrival
}

// move is a change of the tip that has not happened yet.
type move struct {
	fork   *headers.Entry // the last block that the old and the new chain have in common
	newTip *headers.Entry
	view   *view // the coins, as they are after the blocks so far

	oldBranch    []*headers.Entry // from the old tip down to just above the fork
	disconnected []*Block         // the blocks of oldBranch
	newBranch    []*headers.Entry // from just above the fork up to newTip
	connected    []*Block         // the blocks of newBranch
	newUndos     []newUndo        // of the blocks that are connected for the first time
}

// newUndo is a block's undo record, which the disk does not have yet.
type newUndo struct {
	entry *headers.Entry
	undo  *Undo
}

// planMove computes the move from the tip to newTip, and validates the new blocks on the way. It
// works on a view, a scratch layer of changes over the unspent coins, so an invalid block needs no
// rollback. The error is then a [consensus.RuleError] that names the block.
func (c *Chain) planMove(newTip *headers.Entry) (*move, error) {
	m := &move{fork: headers.Fork(c.Tip(), newTip), newTip: newTip, view: newView(c.utxo)}
	for e := c.Tip(); e != m.fork; e = e.Parent() {
		if err := c.disconnectBlock(m, e); err != nil {
			return nil, err
		}
	}
	for _, e := range headers.After(m.fork, newTip, newTip.Height-m.fork.Height) {
		if err := c.connectBlock(m, e); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// disconnectBlock takes a block of the old branch back, with its undo record (undo.go).
func (c *Chain) disconnectBlock(m *move, e *headers.Entry) error {
	b, err := c.archive.load(e)
	if err != nil {
		return err
	}
	if b.undo == nil { // every active block has one
		return ErrCorrupt
	}
	m.oldBranch, m.disconnected = append(m.oldBranch, e), append(m.disconnected, b.block)
	return m.view.disconnect(b.block, b.ids, uint32(e.Height), b.undo)
}

// connectBlock applies a block of the new branch, if that spends only unspent coins (connect.go),
// and only with the signatures of their owners.
func (c *Chain) connectBlock(m *move, e *headers.Entry) error {
	b, err := c.archive.load(e)
	if err != nil {
		return err
	}
	undo, err := m.view.connect(c.cfg.Params, b.block, b.ids, e.Height)
	if err != nil {
		return consensus.Locate(err, e.Height, e.Hash)
	}
	// Signatures come last, because they cost more than all other checks together. A block's
	// validity depends only on its ancestors, so they are verified only once.
	if firstTime := b.undo == nil; firstTime {
		if err := checkBlockSignatures(c.cfg.Params, b.block, b.ids, undo, c.cfg.Sigs); err != nil {
			return consensus.Locate(err, e.Height, e.Hash)
		}
		m.newUndos = append(m.newUndos, newUndo{e, undo})
	}
	m.newBranch, m.connected = append(m.newBranch, e), append(m.connected, b.block)
	return nil
}

// invalidBlock returns the block that an error of planMove proves invalid. It returns nil if there
// is no error, or if the disk is at fault.
func (c *Chain) invalidBlock(err error) *headers.Entry {
	broken, ok := errors.AsType[*consensus.RuleError](err)
	if !ok || errors.Is(err, ErrCorrupt) {
		return nil
	}
	return c.tree.Get(broken.Block)
}

// applyMove changes the coins and the active chain in memory, as planned. It cannot fail.
func (c *Chain) applyMove(m *move) {
	m.view.flush()
	c.active = append(c.active[:m.fork.Height+1], m.newBranch...)
}
