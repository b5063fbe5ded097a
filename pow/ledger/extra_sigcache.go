package ledger

import (
	"sync"

	"6.824/pow/consensus"
)

// SigCache remembers whether a transaction's signatures are valid, so that they are not verified
// again in its block, or in the next branch. The result depends only on the transaction's id,
// which commits to the signatures and, through its inputs, to their owners: a cache saves time and
// changes nothing else. It is for one network, and safe for concurrent use by several chains. A
// nil SigCache remembers nothing.
type SigCache struct {
	mu       sync.Mutex
	verdicts map[consensus.Hash]int
	ring     []consensus.Hash // the ids in order of arrival; the oldest is at next
	next     int
}

// allGood is the verdict on a transaction whose signatures are all valid. Any other verdict is the
// number of the first input with an invalid one.
const allGood = -1

// NewSigCache returns a cache of up to n transactions, which takes about 100 bytes for each.
func NewSigCache(n int) *SigCache {
	return &SigCache{verdicts: map[consensus.Hash]int{},
		ring: make([]consensus.Hash, 0, max(n, 1))}
}

func (c *SigCache) verdict(id consensus.Hash) (badInput int, known bool) {
	if c == nil {
		return allGood, false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if badInput, known = c.verdicts[id]; !known {
		badInput = allGood
	}
	return badInput, known
}

func (c *SigCache) add(id consensus.Hash, badInput int) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, ok := c.verdicts[id]; ok {
		return
	}
	c.verdicts[id] = badInput
	if len(c.ring) < cap(c.ring) {
		c.ring = append(c.ring, id)
		return
	}
	delete(c.verdicts, c.ring[c.next])
	c.ring[c.next] = id
	c.next = (c.next + 1) % len(c.ring)
}
