package powtest

import (
	"encoding/binary"
	"math"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
	"6.824/pow/mining"
)

var scenarioOwnBlocksAreValid = checks.Add(sim.Check{
	Name: "the scenario's own blocks are valid",
	Kind: contract.Setup,
})

// forge makes blocks, valid and invalid. It has a ledger of its own, in memory, which follows an
// honest node's chain as far as it is told to, and forks anywhere. It has all the hash power that
// a scenario wants: what is tested is how nodes treat its blocks.
type forge struct {
	net   *network
	chain *ledger.Chain
}

// newForge returns a forge that knows the chain of a node.
func (n *network) newForge(like int) *forge {
	c, err := ledger.Open(ledger.Config{Params: n.Params, Sigs: n.sigs})
	if err != nil {
		n.FailCheck(scenarioOwnLedgerOpens, "%v", err)
	}
	f := &forge{n, c}
	f.follow(like)
	return f
}

// follow learns a node's chain.
func (f *forge) follow(node int) {
	var blocks []*ledger.Block
	f.net.View(node, func(c *ledger.Chain, _ *ledger.Pool) {
		for h := 1; h <= c.Height(); h++ {
			blocks = append(blocks, c.Block(c.At(h).Hash))
		}
	})
	for _, b := range blocks {
		f.add(b)
	}
}

// add adds a valid block to the forge's ledger.
func (f *forge) add(b *ledger.Block) *headers.Entry {
	if _, err := f.chain.AddBlock(b, math.MaxInt64/2); err != nil {
		if class, ok := consensus.ClassOf(err); !ok || class != consensus.Known {
			f.net.FailCheck(scenarioOwnBlocksAreValid, "%v", err)
		}
	}
	return f.chain.Tree().Get(b.Hash())
}

// now returns the date as a Unix time.
func (n *network) now() int64 { return n.oracle.start.Add(n.Now()).Unix() }

// block returns a block on parent, different from all others. change, unless it is nil, modifies
// the block before its nonce is searched.
func (f *forge) block(parent *headers.Entry, change func(*ledger.Block),
	txs ...*ledger.Tx) *ledger.Block {
	f.net.salt++
	at := f.chain.Tree().Next(parent, f.net.now())
	b := ledger.NewBlock(f.net.Params, at, f.net.account("forge").Key(), txs, 0,
		binary.LittleEndian.AppendUint64([]byte("forge"), f.net.salt))
	if change != nil {
		change(b)
	}
	return f.solve(b)
}

// header returns a block without a body on the block on, which builds on parent and which the
// forge's own ledger would refuse. The two may lie on different sides of a retarget.
func (f *forge) header(parent *headers.Entry, on *ledger.Block) *ledger.Block {
	p := f.net.Params
	height := parent.Height + 2
	bits := f.chain.Tree().Next(parent, f.net.now()).Bits
	if p.IsRetarget(height) {
		bits = p.NextBits(bits, parent.Ancestor(height-p.RetargetInterval).Header.Time,
			on.Header.Time)
	}
	return f.solve(&ledger.Block{Header: consensus.Header{Version: 4, Prev: on.Hash(),
		Time: on.Header.Time + 1, Bits: bits}})
}

// solve searches the nonce, at the difficulty that the block claims.
func (f *forge) solve(b *ledger.Block) *ledger.Block {
	target, _, _ := consensus.DecodeCompact(b.Header.Bits)
	for {
		nonce, _, found := mining.NewSearch(b.Header, target).Run(0, 1<<32)
		if found {
			b.Header.Nonce = nonce
			return b
		}
		b.Header.Time++
	}
}

// grow adds k valid blocks without payments on e, and returns them.
func (f *forge) grow(e *headers.Entry, k int) (blocks []*ledger.Block) {
	for range k {
		b := f.block(e, nil)
		blocks = append(blocks, b)
		e = f.add(b)
		f.net.forgedDifficulty = max(f.net.forgedDifficulty, difficultyOf(b.Header.Bits))
	}
	return blocks
}

// upTo returns the blocks of the chain that ends with e, from height from+1 on.
func (f *forge) upTo(e *headers.Entry, from int) (blocks []*ledger.Block) {
	for h := from + 1; h <= e.Height; h++ {
		blocks = append(blocks, f.chain.Block(e.Ancestor(h).Hash))
	}
	return blocks
}
