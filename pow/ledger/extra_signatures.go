package ledger

import (
	"runtime"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"6.824/pow/consensus"
)

// Signatures holds the signatures of some transactions, and the keys that must have made them.
// Verifying them needs no other state, so it can be done on any goroutine, before a [Chain] or a
// [Pool] adds the transactions. The chain or pool then finds the results in the [SigCache].
type Signatures struct {
	params *consensus.Params
	cache  *SigCache
	txs    []signedTx
	count  int
}

// signedTx is a transaction and the coins that it spends, of which only the owners matter.
type signedTx struct {
	tx    *Tx
	id    consensus.Hash
	spent []Coin
}

// Len returns the number of signatures.
func (s *Signatures) Len() int { return s.count }

// Verify verifies the signatures on all cores and stores the results in the cache.
func (s *Signatures) Verify() { _ = s.verify() }

func (s *Signatures) add(t *Tx, id consensus.Hash, spent []Coin) {
	s.txs = append(s.txs, signedTx{t, id, spent})
	s.count += len(t.Inputs)
}

// partSize is the number of signatures that a core verifies at a time, in about a millisecond.
const partSize = 16

// verify returns an error for the first invalid signature in the order of the transactions. The
// result does not depend on which core finishes first.
func (s *Signatures) verify() error {
	type part struct{ tx, from, to, bad int }
	var parts []part
	hashes := make([]consensus.Hash, len(s.txs))
	bad := make([]int, len(s.txs)) // by transaction: the first bad input, or allGood
	for i, c := range s.txs {
		var known bool
		bad[i], known = s.cache.verdict(c.id)
		if known {
			if bad[i] != allGood {
				s.txs = s.txs[:i+1] // only the first invalid transaction is reported
				break
			}
			continue
		}
		hashes[i] = c.tx.SigHash(s.params)
		for from := 0; from < len(c.tx.Inputs); from += partSize {
			parts = append(parts, part{i, from, min(from+partSize, len(c.tx.Inputs)), allGood})
		}
	}
	var first atomic.Int64 // the first part that is known to have an invalid signature
	first.Store(int64(len(parts)))
	check := func(n int) {
		p := &parts[n]
		if int64(n) > first.Load() {
			return
		}
		c := s.txs[p.tx]
		for i := p.from; i < p.to; i++ {
			if !VerifySignature(c.spent[i].Owner, hashes[p.tx][:], c.tx.Inputs[i].Signature) {
				p.bad = i
				lowerTo(&first, int64(n))
				return
			}
		}
	}
	if len(parts) == 1 {
		check(0)
	} else {
		var cores errgroup.Group
		cores.SetLimit(runtime.GOMAXPROCS(0))
		for n := range parts {
			cores.Go(func() error { check(n); return nil })
		}
		_ = cores.Wait()
	}
	if n := int(first.Load()); n < len(parts) {
		bad[parts[n].tx] = parts[n].bad
	}
	for i, c := range s.txs {
		s.cache.add(c.id, bad[i])
		if bad[i] != allGood {
			return consensus.Broken(ErrSignature, "input %d of %v", bad[i], c.id)
		}
	}
	return nil
}

// lowerTo sets x to v atomically, unless x is lower already.
func lowerTo(x *atomic.Int64, v int64) {
	for old := x.Load(); v < old; old = x.Load() {
		if x.CompareAndSwap(old, v) {
			return
		}
	}
}

// Signatures returns the signatures of a transaction that passes all other checks of [Pool.Add].
// The error is Add's.
func (p *Pool) Signatures(t *Tx) (*Signatures, error) {
	n, spent, err := p.precheck(t, newTx)
	if err != nil {
		return nil, err
	}
	s := &Signatures{params: p.chain.cfg.Params, cache: p.chain.cfg.Sigs}
	s.add(t, n.id, spent)
	return s, nil
}

// Signatures returns the signatures of some blocks, the lowest first. It omits transactions that
// spend coins which neither exist at the tip nor come from these blocks, as in blocks of a branch:
// those are verified when the branch is connected.
func (c *Chain) Signatures(blocks ...*CheckedBlock) *Signatures {
	s := &Signatures{params: c.cfg.Params, cache: c.cfg.Sigs}
	made := map[consensus.Hash]*Tx{}
	for _, k := range blocks {
		if k.err != nil {
			break // as AddChecked does
		}
		s.addBlock(k, c.utxo, made)
	}
	return s
}

// addBlock adds the transactions of a block whose coins are in utxo, or are outputs of the earlier
// transactions in made. It enters the block's own transactions in made.
func (s *Signatures) addBlock(k *CheckedBlock, utxo *UTXO, made map[consensus.Hash]*Tx) {
next:
	for i, t := range k.block.Txs {
		made[k.ids[i]] = t
		spent := make([]Coin, len(t.Inputs))
		for n := range t.Inputs {
			prev := t.Inputs[n].Prev
			if from := made[prev.Tx]; from != nil &&
				int64(prev.Index) < int64(len(from.Outputs)) {
				spent[n].Owner = from.Outputs[prev.Index].Owner
			} else if coin, ok := utxo.Coin(prev); ok {
				spent[n] = coin
			} else {
				continue next
			}
		}
		if !t.IsCoinbase() {
			s.add(t, k.ids[i], spent)
		}
	}
}

// checkSignatures checks that the owner of each spent coin has signed.
func checkSignatures(p *consensus.Params, t *Tx, id consensus.Hash, spent []Coin,
	cache *SigCache) error {
	s := Signatures{params: p, cache: cache}
	s.add(t, id, spent)
	return s.verify()
}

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

func (c *SigCache) verdict(id consensus.Hash) (bad int, known bool) {
	if c == nil {
		return allGood, false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if bad, known = c.verdicts[id]; !known {
		bad = allGood
	}
	return bad, known
}

func (c *SigCache) add(id consensus.Hash, bad int) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, ok := c.verdicts[id]; ok {
		return
	}
	c.verdicts[id] = bad
	if len(c.ring) < cap(c.ring) {
		c.ring = append(c.ring, id)
		return
	}
	delete(c.verdicts, c.ring[c.next])
	c.ring[c.next] = id
	c.next = (c.next + 1) % len(c.ring)
}
