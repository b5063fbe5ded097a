package powtest

import (
	"slices"
	"time"

	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

// badCase is a block that breaks one rule.
type badCase struct {
	name  string
	rule  *consensus.Rule                     // the rule that refuses it
	make  func(*badKit, *ledger.Block)        // modifies a valid block that has no nonce yet
	after func(*badKit, *ledger.Block)        // modifies the block with its nonce
	serve func(*badKit, *ledger.Block) []byte // returns what to send instead of the body
}

// badKit holds what invalid blocks are made from.
type badKit struct {
	*forge
	tip   *headers.Entry
	mine  *pow.Wallet      // owns coins
	coins []ledger.Unspent // the wallet's mature coins
	young []ledger.Unspent // immature coins
	spent ledger.OutPoint  // a coin that is spent
}

// pay returns a signed transaction of the kit's wallet.
func (k *badKit) pay(from []ledger.OutPoint, amounts ...ledger.Amount) *ledger.Tx {
	t := &ledger.Tx{}
	for _, o := range from {
		t.Inputs = append(t.Inputs, ledger.Input{Prev: o})
	}
	for _, a := range amounts {
		t.Outputs = append(t.Outputs, ledger.Output{Value: a, Owner: k.net.account("thief").Key()})
	}
	k.mine.Sign(t)
	return t
}

func (k *badKit) coin(i int) []ledger.OutPoint { return []ledger.OutPoint{k.coins[i].OutPoint} }

// with adds transactions to the body.
func with(txs func(*badKit) []*ledger.Tx) func(*badKit, *ledger.Block) {
	return func(k *badKit, b *ledger.Block) {
		b.Txs = append(b.Txs, txs(k)...)
		b.Seal()
	}
}

// one adds a transaction to the body.
func one(tx func(*badKit) *ledger.Tx) func(*badKit, *ledger.Block) {
	return with(func(k *badKit) []*ledger.Tx { return []*ledger.Tx{tx(k)} })
}

// coinbase modifies the coinbase.
func coinbase(change func(*badKit, *ledger.Tx)) func(*badKit, *ledger.Block) {
	return func(k *badKit, b *ledger.Block) {
		change(k, b.Txs[0])
		b.Seal()
	}
}

// badCases lists one block per rule.
func badCases() []badCase {
	return slices.Concat(badHeaders(), badBodies(), badCoinbases(), badSpends())
}

func badHeaders() []badCase {
	return []badCase{
		{name: "no work", rule: consensus.ErrHighHash, after: func(k *badKit, b *ledger.Block) {
			target, _, _ := consensus.DecodeCompact(b.Header.Bits)
			for b.Hash().Num().Cmp(target) <= 0 {
				b.Header.Nonce++
			}
		}},
		{name: "easy bits", rule: consensus.ErrBadBits,
			make: func(_ *badKit, b *ledger.Block) { b.Header.Bits = 0x207fffff }},
		{name: "hard bits", rule: consensus.ErrBadBits,
			make: func(_ *badKit, b *ledger.Block) { b.Header.Bits-- }},
		{name: "time too old", rule: consensus.ErrTimeTooOld,
			make: func(k *badKit, b *ledger.Block) { b.Header.Time = k.tip.MedianTime() }},
	}
}

func badBodies() []badCase {
	return []badCase{
		{name: "bad root", rule: ledger.ErrMerkleRoot,
			make: func(_ *badKit, b *ledger.Block) { b.Header.MerkleRoot[5] ^= 1 }},
		{name: "garbage", rule: ledger.ErrDecode,
			serve: func(*badKit, *ledger.Block) []byte { return []byte("garbage") }},
		{name: "truncated", rule: ledger.ErrDecode,
			serve: func(_ *badKit, b *ledger.Block) []byte {
				raw := b.Append(nil)
				return raw[:len(raw)-1]
			}},
		{name: "trailing", rule: ledger.ErrDecode,
			serve: func(_ *badKit, b *ledger.Block) []byte { return append(b.Append(nil), 0) }},
		{name: "nothing", rule: ledger.ErrDecode,
			serve: func(*badKit, *ledger.Block) []byte { return []byte{} }},
		{name: "huge", rule: ledger.ErrBlockSize,
			serve: func(k *badKit, _ *ledger.Block) []byte {
				return make([]byte, k.net.Params.MaxBlockBytes+1)
			}},
		{name: "another block", rule: ledger.ErrDecode,
			serve: func(k *badKit, _ *ledger.Block) []byte {
				return k.chain.Block(k.tip.Hash).Append(nil)
			}},
		{name: "too large", rule: ledger.ErrBlockSize, make: one(func(k *badKit) *ledger.Tx {
			t := k.pay(k.coin(0), 1)
			for len(t.Outputs) < k.net.Params.MaxBlockBytes/40 {
				t.Outputs = append(t.Outputs, t.Outputs[0])
			}
			k.mine.Sign(t)
			return t
		})},
		{name: "empty", rule: ledger.ErrBlockSize,
			make: func(_ *badKit, b *ledger.Block) { b.Txs = nil; b.Seal() }},
	}
}

func badCoinbases() []badCase {
	return []badCase{
		{name: "coinbase inflated", rule: ledger.ErrCoinbaseAmount,
			make: coinbase(func(_ *badKit, t *ledger.Tx) { t.Outputs[0].Value++ })},
		{name: "coinbase of another height", rule: ledger.ErrCoinbaseHeight,
			make: coinbase(func(_ *badKit, t *ledger.Tx) { t.Height-- })},
		{name: "coinbase with too much extra data", rule: ledger.ErrCoinbaseLength,
			make: coinbase(func(_ *badKit, t *ledger.Tx) {
				t.Extra = make([]byte, ledger.MaxExtra+1)
			})},
		{name: "two coinbases", rule: ledger.ErrCoinbaseMultiple,
			make: with(func(k *badKit) []*ledger.Tx {
				return []*ledger.Tx{{Height: uint32(k.tip.Height + 1),
					Outputs: []ledger.Output{{Value: 1, Owner: k.mine.Key()}}}}
			})},
		{name: "no coinbase", rule: ledger.ErrCoinbaseMissing,
			make: func(k *badKit, b *ledger.Block) {
				b.Txs = []*ledger.Tx{k.pay(k.coin(0), 1)}
				b.Seal()
			}},
		{name: "immature coinbase spent", rule: ledger.ErrImmature,
			make: one(func(k *badKit) *ledger.Tx {
				return k.pay([]ledger.OutPoint{k.young[len(k.young)-1].OutPoint}, 1)
			})},
	}
}

// furtherThefts are not among badCases, since each of those adds a peer to TestBadBlocks.
func furtherThefts() []badCase {
	stolen := func(k *badKit, coin int) *ledger.Tx {
		t := k.pay(k.coin(coin), 1)
		k.net.account("thief").Sign(t)
		return t
	}
	var second *ledger.Tx
	return []badCase{
		{name: "another's coin after the thief's own", rule: ledger.ErrSignature,
			make: with(func(k *badKit) []*ledger.Tx {
				split := k.pay(k.coin(0), 1, 1)
				split.Outputs[1].Owner = k.mine.Key()
				k.mine.Sign(split)
				theft := k.pay([]ledger.OutPoint{{Tx: split.ID()}, {Tx: split.ID(), Index: 1}}, 2)
				k.net.account("thief").Sign(theft)
				return []*ledger.Tx{split, theft}
			})},
		{name: "two stolen coins", rule: ledger.ErrSignature,
			make: with(func(k *badKit) []*ledger.Tx {
				second = stolen(k, len(k.coins)-1)
				return []*ledger.Tx{stolen(k, 0), second}
			})},
		{name: "the second of these alone", rule: ledger.ErrSignature,
			make: one(func(*badKit) *ledger.Tx { return second })},
	}
}

func badSpends() []badCase {
	return []badCase{
		{name: "forged signature", rule: ledger.ErrSignature,
			make: one(func(k *badKit) *ledger.Tx {
				t := k.pay(k.coin(0), 1)
				t.Inputs[0].Signature[3] ^= 1
				return t
			})},
		{name: "signature forged after the valid one was seen", rule: ledger.ErrSignature,
			make: one(func(k *badKit) *ledger.Tx {
				t := k.pay(k.coin(0), 7)
				if k.net.SubmitTx(0, t) == nil {
					k.net.Count(countValidSignaturesSeen)
					k.net.Sleep(time.Second) // all nodes have verified it
				}
				forged := *t
				forged.Inputs = slices.Clone(t.Inputs)
				forged.Inputs[0].Signature[3] ^= 1
				return &forged
			})},
		{name: "stolen coin", rule: ledger.ErrSignature, make: one(func(k *badKit) *ledger.Tx {
			t := k.pay(k.coin(0), 1)
			k.net.account("thief").Sign(t)
			return t
		})},
		{name: "overspend", rule: ledger.ErrOverspend,
			make: one(func(k *badKit) *ledger.Tx { return k.pay(k.coin(0), k.coins[0].Value+1) })},
		{name: "negative", rule: ledger.ErrAmount, make: one(func(k *badKit) *ledger.Tx {
			return k.pay(k.coin(0), k.coins[0].Value+1, -1)
		})},
		{name: "overflow", rule: ledger.ErrAmount, make: one(func(k *badKit) *ledger.Tx {
			const half = 1 << 62
			// 2⁶⁴+1, which is 1 in a sum that wraps around (CVE-2010-5139)
			return k.pay(k.coin(0), half, half, half, half, 1)
		})},
		{name: "more than there is", rule: ledger.ErrAmount, make: one(func(k *badKit) *ledger.Tx {
			return k.pay(k.coin(0), ledger.Amount(consensus.MaxMoney), 1)
		})},
		{name: "one input twice", rule: ledger.ErrDoubleInput,
			make: one(func(k *badKit) *ledger.Tx {
				return k.pay(append(k.coin(0), k.coin(0)...), 2*k.coins[0].Value)
			})},
		{name: "double spend in a block", rule: ledger.ErrMissingInput,
			make: with(func(k *badKit) []*ledger.Tx {
				return []*ledger.Tx{k.pay(k.coin(0), 1), k.pay(k.coin(0), 2)}
			})},
		{name: "double spend across blocks", rule: ledger.ErrMissingInput,
			make: one(func(k *badKit) *ledger.Tx { return k.pay([]ledger.OutPoint{k.spent}, 1) })},
		{name: "coin that never existed", rule: ledger.ErrMissingInput,
			make: one(func(k *badKit) *ledger.Tx {
				return k.pay([]ledger.OutPoint{{Tx: consensus.Hash{1, 2, 3}}}, 1)
			})},
		{name: "replayed payment", rule: ledger.ErrMissingInput,
			make: one(func(k *badKit) *ledger.Tx {
				for _, b := range k.upTo(k.tip, 0) {
					if len(b.Txs) > 1 {
						return b.Txs[1]
					}
				}
				return nil
			})},
		{name: "no outputs", rule: ledger.ErrNoOutputs,
			make: one(func(k *badKit) *ledger.Tx { return k.pay(k.coin(0)) })},
	}
}
