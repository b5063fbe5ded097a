// Package headers, a part of pow, checks and stores block headers without their bodies: as a
// [Chain] if there are no forks, about as fast as they can be hashed, and as a [Tree] if there may
// be some. A light client needs no more (whitepaper, section 8), and a full node requests bodies
// only after the headers have shown their work. This package is not a stable API.
package headers

import "6.824/pow/consensus"

// Chain checks headers that follow one another. It keeps only what the next check needs, so its
// size is constant. It is a plain value: a copy is a fork. Use [NewChain] or [NewChainFrom].
type Chain struct {
	params *consensus.Params
	now    int64

	from   int // height of the first header
	height int
	tip    consensus.Header
	work   consensus.Uint256

	next consensus.Context // of the next header; its Bits are 0 if they are unknown
	// times has the times of the last headers, each at the index of its height modulo the length.
	times     [consensus.MedianSpan]uint32
	period    period
	blockWork consensus.Uint256 // of a header with the bits of next
}

// period contains what the next retarget needs to know about the present period. A field is 0 if
// it is unknown, because the chain began after the period's first header.
type period struct {
	time uint32 // of its first header
	bits uint32 // of its first header, and of all others that are not late
}

// NewChain returns a chain that consists of the genesis header. now, in Unix seconds, bounds how
// far in the future a header may be.
func NewChain(p *consensus.Params, now int64) *Chain {
	return NewChainFrom(p, now, 0, &p.Genesis)
}

// NewChainFrom returns a chain that begins with a checkpoint: a header that is trusted, at its
// height. Rules that need earlier headers are relaxed. The times of earlier headers count as 0 in
// the median time. And unless the checkpoint is the first header of a period, the first retarget
// may have any result that some timestamps could lead to.
func NewChainFrom(p *consensus.Params, now int64, height int, h *consensus.Header) *Chain {
	c := &Chain{params: p, now: now, from: height, height: height, tip: *h}
	target, _, _ := consensus.DecodeCompact(h.Bits)
	c.work = consensus.Work(target)
	c.times[height%len(c.times)] = h.Time
	if height == 0 || p.IsRetarget(height) {
		c.period = period{h.Time, h.Bits}
	} else if p.MinDifficultyAfter == 0 || h.Bits != consensus.EncodeCompact(p.PowLimit, false) {
		c.period.bits = h.Bits
	}
	c.expect(h.Hash())
	return c
}

// Append appends a header after checking it against all rules that need no body: parent, work,
// bits, time and version. If it breaks one, the chain does not change, and the error is a
// [consensus.RuleError] with the rule and the height.
func (c *Chain) Append(h *consensus.Header) error {
	hash := h.Hash()
	at := &c.next
	if at.Bits == 0 {
		guess, err := c.guess(h)
		if err != nil {
			return consensus.Locate(err, at.Height, hash)
		}
		at = &guess
	}
	if err := c.params.CheckHeader(h, hash, at); err != nil {
		return err
	}
	work := c.blockWork
	if h.Bits != c.next.Bits {
		target, _, _ := consensus.DecodeCompact(h.Bits)
		work = consensus.Work(target)
	}
	c.work = consensus.CumulativeWork(c.work, work)
	if c.params.IsRetarget(at.Height) {
		c.period = period{h.Time, h.Bits}
	} else if c.period.bits == 0 && !c.params.IsLate(h.Time, at) {
		c.period.bits = h.Bits
	}
	c.height++
	c.tip = *h
	c.times[c.height%len(c.times)] = h.Time
	c.expect(hash)
	return nil
}

// guess returns the context of h when the required bits depend on headers before the checkpoint.
// It assumes that h's own bits are right, and returns an error if no retarget could produce them.
func (c *Chain) guess(h *consensus.Header) (at consensus.Context, err error) {
	at = c.next
	if at.Target, err = c.params.Target(h.Bits); err != nil {
		return at, err
	}
	at.Bits = h.Bits
	before := c.retargetFrom()
	if !c.params.IsRetarget(at.Height) || before == 0 {
		return at, nil
	}
	// These are the results for the shortest and the longest period that a retarget recognizes.
	least, _, _ := consensus.DecodeCompact(c.params.NextBits(before, 0, 0))
	most, _, _ := consensus.DecodeCompact(c.params.NextBits(before, 0, 1<<32-1))
	if at.Target.Cmp(least) < 0 || at.Target.Cmp(most) > 0 {
		return at, consensus.Broken(consensus.ErrBadBits,
			"a retarget cannot change bits from %08x to %08x", before, h.Bits)
	}
	return at, nil
}

// retargetFrom returns the bits that the next retarget adjusts, 0 if they are unknown.
func (c *Chain) retargetFrom() uint32 {
	if c.params.RetargetFromFirst {
		return c.period.bits
	}
	return c.tip.Bits
}

// expect computes the context of the header after the tip.
func (c *Chain) expect(tip consensus.Hash) {
	p := c.params
	last := c.next
	c.next = consensus.Context{
		Height: c.height + 1, Prev: tip, PrevTime: c.tip.Time,
		MedianTime: consensus.MedianTime(c.times[:min(c.height+1, len(c.times))]), // in any order
		Bits:       c.period.bits, Target: last.Target, Now: c.now,
	}
	switch before := c.retargetFrom(); {
	case !p.IsRetarget(c.next.Height):
	case c.period.time == 0 || before == 0:
		c.next.Bits = 0
	default:
		c.next.Bits = p.NextBits(before, c.period.time, c.tip.Time)
	}
	if p.IsRetarget(c.next.Height+1) && p.RetargetInterval > 1 {
		c.next.PeriodTime = c.period.time
	}
	if c.next.Bits != last.Bits {
		c.next.Target, _, _ = consensus.DecodeCompact(c.next.Bits)
		c.blockWork = consensus.Work(c.next.Target)
	}
}

// From returns the height of the chain's first header.
func (c *Chain) From() int { return c.from }

// Height returns the height of the tip; that of genesis is 0.
func (c *Chain) Height() int { return c.height }

// Tip returns the last header and its hash.
func (c *Chain) Tip() (consensus.Header, consensus.Hash) { return c.tip, c.next.Prev }

// Work returns the total work of the chain's headers, from its first one on.
func (c *Chain) Work() consensus.Uint256 { return c.work }

// Next returns the context that the next header will be checked in. Its Bits are 0 if they depend
// on headers before the chain's first.
func (c *Chain) Next() consensus.Context { return c.next }
