package daemon

import (
	"context"
	"slices"
	"time"

	"6.824/main/pow/internal/rpc"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// view returns what f computes on the node's loop.
func (d *daemon) view(f func(*ledger.Chain, *ledger.Pool) (any, error)) (result any, err error) {
	if dead := d.node.View(func(c *ledger.Chain, p *ledger.Pool) {
		result, err = f(c, p)
	}); dead != nil {
		return nil, dead
	}
	return result, err
}

func (d *daemon) getBlockchainInfo(context.Context, rpc.Args) (any, error) {
	return d.view(func(c *ledger.Chain, _ *ledger.Pool) (any, error) {
		tip := c.Tip()
		return struct {
			Chain      string         `json:"chain"`
			Blocks     int            `json:"blocks"`
			Headers    int            `json:"headers"`
			Best       consensus.Hash `json:"bestblockhash"`
			Difficulty float64        `json:"difficulty"`
			Time       uint32         `json:"time"`
			MedianTime uint32         `json:"mediantime"`
			Work       string         `json:"chainwork"`
			Pruned     bool           `json:"pruned"`
		}{d.params.Name, tip.Height, c.Tree().Best().Height, tip.Hash, difficulty(tip.Header.Bits),
			tip.Header.Time, tip.MedianTime(), chainWork(tip), false}, nil
	})
}

func (d *daemon) getBlockCount(context.Context, rpc.Args) (any, error) {
	s, err := d.node.Status()
	return s.Height, err
}

func (d *daemon) getBestBlockHash(context.Context, rpc.Args) (any, error) {
	s, err := d.node.Status()
	return s.Tip, err
}

func (d *daemon) getBlockHash(_ context.Context, args rpc.Args) (any, error) {
	var height int
	if err := args.Scan(&height); err != nil {
		return nil, err
	}
	return d.view(func(c *ledger.Chain, _ *ledger.Pool) (any, error) {
		if e := c.At(height); e != nil {
			return e.Hash, nil
		}
		return nil, rpc.Errorf(rpc.InvalidParameter, "height %d: must be from 0 to %d", height,
			c.Height())
	})
}

type chainTip struct {
	Height    int            `json:"height"`
	Hash      consensus.Hash `json:"hash"`
	BranchLen int            `json:"branchlen"`
	Status    string         `json:"status"`
}

func (d *daemon) getChainTips(context.Context, rpc.Args) (any, error) {
	return d.view(func(c *ledger.Chain, _ *ledger.Pool) (any, error) {
		var tips []chainTip
		for queue := []*headers.Entry{c.At(0)}; len(queue) > 0; queue = queue[1:] {
			e := queue[0]
			queue = append(queue, e.Children()...)
			if len(e.Children()) == 0 || e == c.Tip() {
				branch := e.Height - headers.Fork(e, c.Tip()).Height
				tips = append(tips, chainTip{e.Height, e.Hash, branch, tipStatus(c, e)})
			}
		}
		slices.Reverse(tips) // the highest first
		return tips, nil
	})
}

func tipStatus(c *ledger.Chain, e *headers.Entry) string {
	switch {
	case c.Active(e):
		return "active"
	case e.Failed():
		return "invalid"
	case !c.Complete(e):
		return "headers-only"
	case c.Validated(e):
		return "valid-fork"
	}
	return "valid-headers"
}

func (d *daemon) getTxOutSetInfo(context.Context, rpc.Args) (any, error) {
	return d.view(func(c *ledger.Chain, _ *ledger.Pool) (any, error) {
		return struct {
			Height int            `json:"height"`
			Best   consensus.Hash `json:"bestblock"`
			TxOuts int            `json:"txouts"`
			Total  amount         `json:"total_amount"`
		}{c.Height(), c.Tip().Hash, c.UTXO().Len(), amount(c.UTXO().Total())}, nil
	})
}

// waitForBlockHeight returns the tip, also after a timeout, which is in milliseconds.
func (d *daemon) waitForBlockHeight(ctx context.Context, args rpc.Args) (any, error) {
	var height int
	var timeout uint32
	if err := args.Scan(&height, &timeout); err != nil {
		return nil, err
	}
	for start := time.Now(); ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		s, err := d.node.Status()
		if err != nil || s.Height >= height ||
			timeout > 0 && time.Since(start).Milliseconds() >= int64(timeout) {
			return map[string]any{"hash": s.Tip, "height": s.Height}, err
		}
	}
	return nil, errStopping
}

var errStopping = rpc.Errorf(rpc.Misc, "the node is stopping")

// maxGenerate bounds the blocks of one call.
const maxGenerate = 10_000

func (d *daemon) generateToAddress(ctx context.Context, args rpc.Args) (any, error) {
	var n int
	var to address
	if err := args.Scan(&n, &to); err != nil {
		return nil, err
	}
	if n < 0 || n > maxGenerate {
		return nil, rpc.Errorf(rpc.InvalidParameter, "nblocks %d: must be from 0 to %d", n,
			maxGenerate)
	}
	hashes := []consensus.Hash{}
	for range n {
		hash, err := d.node.Generate(ctx, ledger.Key(to))
		if err != nil {
			return nil, rpc.Errorf(rpc.Misc, "after %d blocks: %v", len(hashes), err)
		}
		hashes = append(hashes, hash)
	}
	return hashes, nil
}
