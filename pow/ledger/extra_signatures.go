package ledger

import (
	"runtime"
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

// part is up to partSize inputs of one transaction.
type part struct {
	signedTx
	txIndex  int            // in Signatures.txs
	sigHash  consensus.Hash // what each input signs
	from, to int            // the inputs; to is not included
}

// firstBadInput returns the first input of the part whose signature is invalid, or allGood.
func (p *part) firstBadInput() int {
	for i := p.from; i < p.to; i++ {
		if !VerifySignature(p.spent[i].Owner, p.sigHash[:], p.tx.Inputs[i].Signature) {
			return i
		}
	}
	return allGood
}

// verify returns an error for the first invalid signature in the order of the transactions. The
// result does not depend on which core finishes first.
func (s *Signatures) verify() error {
	verdicts, unknown := s.consultCache()
	if bad, input := firstBadPart(unknown); bad != nil {
		verdicts[bad.txIndex] = input
	}
	for i, verdict := range verdicts {
		id := s.txs[i].id
		s.cache.add(id, verdict)
		if verdict != allGood {
			return consensus.Broken(ErrSignature, "input %d of %v", verdict, id)
		}
	}
	return nil
}

// consultCache returns a verdict for each transaction up to the first one that is known to be bad.
// A transaction that the cache lacks has allGood for now, and its inputs are among the parts.
func (s *Signatures) consultCache() (verdicts []int, unknown []part) {
	verdicts = make([]int, 0, len(s.txs))
	for i, signed := range s.txs {
		verdict, known := s.cache.verdict(signed.id)
		verdicts = append(verdicts, verdict)
		if verdict != allGood {
			break
		}
		if known {
			continue
		}
		sigHash, inputs := signed.tx.SigHash(s.params), len(signed.tx.Inputs)
		for from := 0; from < inputs; from += partSize {
			unknown = append(unknown, part{signed, i, sigHash, from, min(from+partSize, inputs)})
		}
	}
	return verdicts, unknown
}

// firstBadPart verifies parts on all cores. It returns the first part with an invalid signature and
// the input that has it, or nil.
func firstBadPart(parts []part) (bad *part, input int) {
	badInputs := make([]int, len(parts))
	var firstBad atomic.Int64 // so far; the parts after it need not be verified
	firstBad.Store(int64(len(parts)))
	verify := func(i int) {
		if int64(i) > firstBad.Load() {
			return
		}
		badInputs[i] = parts[i].firstBadInput()
		if badInputs[i] != allGood {
			lowerTo(&firstBad, int64(i))
		}
	}
	if len(parts) == 1 { // the usual case needs no goroutine
		verify(0)
	} else {
		var cores errgroup.Group
		cores.SetLimit(runtime.GOMAXPROCS(0))
		for i := range parts {
			cores.Go(func() error { verify(i); return nil })
		}
		_ = cores.Wait()
	}
	if i := int(firstBad.Load()); i < len(parts) {
		return &parts[i], badInputs[i]
	}
	return nil, allGood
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
	entry, spent, err := p.precheck(t, newTx)
	if err != nil {
		return nil, err
	}
	s := &Signatures{params: p.chain.cfg.Params, cache: p.chain.cfg.Sigs}
	s.add(t, entry.id, spent)
	return s, nil
}

// Signatures returns the signatures of some blocks, the lowest first. It omits transactions that
// spend coins which neither exist at the tip nor come from these blocks, as in blocks of a branch:
// those are verified when the branch is connected.
func (c *Chain) Signatures(blocks ...*CheckedBlock) *Signatures {
	s := &Signatures{params: c.cfg.Params, cache: c.cfg.Sigs}
	earlier := map[consensus.Hash]*Tx{} // the transactions of these blocks so far
	for _, checked := range blocks {
		if checked.err != nil {
			break // as AddChecked does
		}
		for i, t := range checked.block.Txs {
			earlier[checked.ids[i]] = t
			if spent, ok := ownersOfInputs(t, c.utxo, earlier); ok && !t.IsCoinbase() {
				s.add(t, checked.ids[i], spent)
			}
		}
	}
	return s
}

// ownersOfInputs returns the coins that t spends, with at least their owners filled in. ok is false
// if one is neither an output of an earlier transaction nor in utxo.
func ownersOfInputs(t *Tx, utxo *UTXO, earlier map[consensus.Hash]*Tx) (spent []Coin, ok bool) {
	spent = make([]Coin, len(t.Inputs))
	for i := range t.Inputs {
		prev := t.Inputs[i].Prev
		parent := earlier[prev.Tx]
		if parent != nil && int64(prev.Index) < int64(len(parent.Outputs)) {
			spent[i].Owner = parent.Outputs[prev.Index].Owner
			continue
		}
		spent[i], ok = utxo.Coin(prev)
		if !ok {
			return nil, false
		}
	}
	return spent, true
}

// checkBlockSignatures checks that the owners have signed for all coins that a block spends. undo
// is the result of connect.
func checkBlockSignatures(p *consensus.Params, b *Block, ids []consensus.Hash, undo *Undo,
	cache *SigCache) error {
	s, spent := Signatures{params: p, cache: cache}, undo.Spent
	for i, t := range b.Txs[1:] {
		s.add(t, ids[i+1], spent[:len(t.Inputs)])
		spent = spent[len(t.Inputs):]
	}
	return s.verify()
}

// checkSignatures checks that the owner of each spent coin has signed.
func checkSignatures(p *consensus.Params, t *Tx, id consensus.Hash, spent []Coin,
	cache *SigCache) error {
	s := Signatures{params: p, cache: cache}
	s.add(t, id, spent)
	return s.verify()
}
