package pow

import (
	"context"
	"errors"

	"6.824/pow/consensus"
	"6.824/pow/internal/tasks"
	"6.824/pow/ledger"
)

// This file leads mined blocks to onProofOfWork: those of the miner, and those that the node's
// operator asks for.

// checkMinedBlock makes the checks that need no chain, perhaps outside the loop, and then passes
// the block to onMinedBlock.
func (n *Node) checkMinedBlock(b *ledger.Block) {
	var checked *ledger.CheckedBlock
	n.tasks.Run(tasks.Blocks, tasks.CostOfBytes(b.Size()),
		func() { checked = ledger.Checked(n.cfg.Params, b) },
		func() { _ = n.onMinedBlock(checked) })
}

// onMinedBlock is onProofOfWork with a warning: the node refuses its own block as too new if the
// chain's dates are far ahead of its clock.
func (n *Node) onMinedBlock(block *ledger.CheckedBlock) error {
	err := n.onProofOfWork(block)
	n.warnOfClock(&n.ownClockWarning, n.cfg.Name, err)
	return err
}

// errStale means that the tip has moved while Generate was searching.
var errStale = errors.New("the block does not build on the tip")

// Generate mines a block on the tip, on the caller's goroutine and at its full speed, and returns
// the block's hash once it is the tip and on the disk. The error is that of ctx, that of the
// ledger, or [ErrDead].
func (n *Node) Generate(ctx context.Context, payout ledger.Key) (consensus.Hash, error) {
	const tries = 1 << 20 // per block; the next block has the latest tip and transactions
	for ctx.Err() == nil {
		var b *ledger.Block
		if err := n.onLoop(func() error { b = n.collectBlock(payout); return nil }); err != nil {
			return consensus.Hash{}, err
		}
		if _, found := findProofOfWork(ctx, b, tries); !found {
			continue
		}
		block := ledger.Checked(n.cfg.Params, b)
		err := n.onLoop(func() error {
			if n.chain.Tip().Hash != b.Header.Prev {
				return errStale
			}
			return n.onMinedBlock(block)
		})
		switch {
		case errors.Is(err, ErrDead):
			return consensus.Hash{}, err
		case !errors.Is(err, errStale):
			return b.Hash(), err
		}
	}
	return consensus.Hash{}, ctx.Err()
}
