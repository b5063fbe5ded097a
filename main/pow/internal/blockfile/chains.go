package blockfile

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"6.824/pow/consensus"
	"6.824/pow/headers"
)

const (
	// window bounds how far out of order Bitcoin Core stores blocks: it downloads from several
	// peers at once, up to this many blocks ahead (BLOCK_DOWNLOAD_WINDOW).
	window = 1024
	// maxBlocks bounds the input, and so the memory.
	maxBlocks = 10_000_000
	// stride is the distance between blocks that keep the state of their chain.
	stride = 16
)

// Chains connects blocks that come in any order to chains, and checks them, stale ones included.
// It keeps every header: a node that began from a snapshot (assumeutxo) stores blocks any distance
// ahead of their parents. It accepts ten million blocks. Use [NewChains].
type Chains struct {
	params *consensus.Params
	now    int64
	start  headers.Start // its hash is set once its block has come

	lines   []*Line
	known   map[consensus.Hash]*place
	waiting map[consensus.Hash][]*Block // by their parent, which is not connected yet
	waits   int
	blocks  int
	again   int
}

// place is a valid block that others can be connected to.
type place struct {
	header consensus.Header
	height int
	parent *place
	line   *Line
	saved  *headers.Chain // nil for most blocks, since it is several times the size of a header
}

// chain returns the chain that ends with the block.
func (p *place) chain() headers.Chain {
	if p.saved != nil {
		return *p.saved
	}
	chain := p.parent.chain()
	_ = chain.Append(&p.header) // no error: put has checked this header
	return chain
}

// Line is a chain with its forks. The parent of its first block is not in the input.
type Line struct {
	Best   headers.Chain // the fork with the most work
	Blocks int           // forks included
}

// NewChains returns Chains for the blocks of a network. The zero start means genesis, or the
// height in the first coinbase. now is in Unix seconds.
func NewChains(p *consensus.Params, now int64, start headers.Start) *Chains {
	return &Chains{
		params: p, now: now, start: start, known: map[consensus.Hash]*place{},
		waiting: map[consensus.Hash][]*Block{},
	}
}

// Add adds a block. The error may be that of another block which was waiting for this one. It says
// where the invalid block was found and which rule it breaks.
func (c *Chains) Add(b *Block) error {
	if c.blocks++; c.blocks > maxBlocks {
		return fmt.Errorf("%s: more than the limit of %d blocks", b.Where, maxBlocks)
	}
	if b.Hash == c.params.Genesis.Hash() {
		return c.connect(b, 0)
	}
	if c.start.Begins(b.Hash, c.blocks == 1) {
		c.start.Hash = b.Hash
	}
	if height := c.HeightOn(b.Header.Prev); height >= 0 {
		return c.connect(b, height)
	}
	// Check the work at once: a damaged header names a parent that will never arrive.
	if err := c.params.CheckWork(&b.Header, b.Hash); err != nil {
		return fmt.Errorf("%s: %w; its parent %v is unknown", b.Where,
			consensus.Locate(err, b.ClaimedHeight(c.params), b.Hash), b.Header.Prev)
	}
	c.waiting[b.Header.Prev] = append(c.waiting[b.Header.Prev], b)
	c.waits++
	return nil
}

// HeightOn returns the height of a block whose parent has the given hash, -1 if that is unknown.
func (c *Chains) HeightOn(before consensus.Hash) int {
	if p := c.known[before]; p != nil {
		return p.height + 1
	}
	return -1
}

// connect adds a block at a height, and then the blocks that were waiting for it.
func (c *Chains) connect(first *Block, height int) error {
	for level := []*Block{first}; len(level) > 0; height++ {
		var next []*Block
		for _, b := range level {
			if err := c.put(b, height); err != nil {
				return fmt.Errorf("%s: %w", b.Where, err)
			}
			next = append(next, c.waiting[b.Hash]...)
			delete(c.waiting, b.Hash)
		}
		c.waits -= len(next)
		level = next
	}
	return nil
}

// put checks and adds one block. Without a parent it begins a line.
func (c *Chains) put(b *Block, height int) error {
	if c.known[b.Hash] != nil {
		c.again++
		return b.Check(c.params, height) // the hash does not cover this copy's witnesses
	}
	p := &place{header: b.Header, height: height, parent: c.known[b.Header.Prev]}
	var chain headers.Chain
	if p.parent == nil {
		chain, p.line = *headers.NewChainFrom(c.params, c.now, height, &b.Header), &Line{}
	} else {
		chain, p.line = p.parent.chain(), p.parent.line
		if err := chain.Append(&b.Header); err != nil {
			return err
		}
	}
	if err := b.Check(c.params, height); err != nil {
		return err
	}
	if p.parent == nil {
		c.lines = append(c.lines, p.line)
	}
	if p.parent == nil || height%stride == 0 {
		saved := chain
		p.saved = &saved
	}
	c.known[b.Hash] = p
	if p.line.Blocks++; p.line.Blocks == 1 || chain.Work().Cmp(p.line.Best.Work()) > 0 {
		p.line.Best = chain
	}
	return nil
}

// settle begins a new [Line] at each block whose parent is not in the input. The height of such a
// block follows from the checkpoint in start, or is in the block's coinbase.
func (c *Chains) settle() error {
	byHash := map[consensus.Hash]*Block{}
	for _, siblings := range c.waiting {
		for _, b := range siblings {
			byHash[b.Hash] = b
		}
	}
	fromStart := map[consensus.Hash]int{} // the heights of the start and its ancestors
	for b, h := byHash[c.start.Hash], c.start.Height; b != nil; b, h = byHash[b.Header.Prev], h-1 {
		fromStart[b.Hash] = max(h, 1)
	}
	height := func(b *Block) int { return cmp.Or(fromStart[b.Hash], b.ClaimedHeight(c.params)) }
	var first []*Block
	for parent, siblings := range c.waiting {
		if byHash[parent] == nil {
			c.waiting[parent] = slices.DeleteFunc(siblings, func(b *Block) bool {
				if height(b) >= 0 {
					first = append(first, b)
				}
				return height(b) >= 0
			})
		}
	}
	slices.SortStableFunc(first, func(a, b *Block) int {
		return cmp.Or(cmp.Compare(height(a), height(b)), a.Hash.Num().Cmp(b.Hash.Num()))
	})
	for _, b := range first {
		c.waits--
		if err := c.connect(b, height(b)); err != nil {
			return err
		}
	}
	if c.start.Height > 0 && !c.start.Hash.IsZero() &&
		c.HeightOn(c.start.Hash) != c.start.Height+1 {
		return consensus.Broken(headers.ErrCheckpoint, "there is no block %v at height %d",
			c.start.Hash, c.start.Height)
	}
	return nil
}

// ErrNoPlace means that the height of blocks is unknown: their parents are missing, and their
// coinbases contain no height, as is true of most before 2013.
var ErrNoPlace = errors.New("unknown height of blocks")

// ErrMissing means that a block is missing in the middle of a chain, and not because blocks are
// stored out of order.
var ErrMissing = errors.New("missing block")

// Summary describes all blocks that were added.
type Summary struct {
	Lines   []*Line // the lowest first
	Blocks  int     // all of them
	Again   int     // the duplicates among them
	NoPlace int     // those whose height is unknown
	Gaps    []Gap   // the lowest first
}

// Finish places the blocks that still wait, and returns a summary. Files from the middle of a
// chain lack blocks that are stored in the previous and next files, so there may be several lines.
// Any other gap is [ErrMissing]. A caller with all files must also refuse gaps at the end.
func (c *Chains) Finish() (Summary, error) {
	err := c.settle()
	s := Summary{Lines: c.lines, Blocks: c.blocks, Again: c.again, NoPlace: c.waits}
	slices.SortStableFunc(s.Lines, func(a, b *Line) int {
		return cmp.Or(cmp.Compare(a.Best.From(), b.Best.From()),
			cmp.Compare(b.Best.Height(), a.Best.Height()))
	})
	if err != nil {
		return s, err
	}
	if len(s.Lines) == 0 && c.waits > 0 {
		return s, ErrNoPlace
	}
	s.Gaps = s.gaps()
	for _, g := range s.Gaps {
		if !g.AtStart && !g.AtEnd {
			return s, g.Err()
		}
	}
	return s, nil
}

// Main returns the line with the highest block, nil if there is none.
func (s Summary) Main() (highest *Line) {
	for _, l := range s.Lines {
		if highest == nil || l.Best.Height() > highest.Best.Height() {
			highest = l
		}
	}
	return highest
}
