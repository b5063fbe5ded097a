package ledger

import "6.824/pow/consensus"

// connect applies a block that has passed [CheckBlock] to the coins, and returns its undo record
// (ConnectBlock in Bitcoin Core). Transactions apply in order: each may spend outputs of earlier
// ones in the same block. Spending a coin removes it from the view, so a second spend of the same
// coin finds nothing: this is the "not already spent" of §5, step 5. Signatures are left to
// checkBlockSignatures. ids are the hashes of b's transactions, and a new coin is named by such an
// id and the index of an output. After an error the view must be discarded.
func (v *view) connect(p *consensus.Params, b *Block, ids []consensus.Hash,
	height int) (*Undo, error) {
	inputs, outputs := 0, 0
	for _, t := range b.Txs {
		inputs, outputs = inputs+len(t.Inputs), outputs+len(t.Outputs)
	}
	undo := &Undo{Spent: make([]Coin, 0, inputs)}
	if len(v.changes) == 0 { // allocate the map at its final size
		v.changes = make(map[OutPoint]change, inputs+outputs)
	}
	var fees Amount
	for i, t := range b.Txs {
		if t.IsCoinbase() {
			if int64(t.Height) != int64(height) {
				return nil, consensus.Broken(ErrCoinbaseHeight, "the coinbase has height %d",
					t.Height)
			}
		} else {
			s, err := checkSpend(p, t, height, v)
			if err != nil {
				return nil, err
			}
			var ok bool
			if fees, ok = fees.Plus(s.fee); !ok {
				return nil, consensus.Broken(ErrAmount,
					"the fees exceed all the money there can be")
			}
			undo.Spent = append(undo.Spent, s.spent...)
			for n := range t.Inputs {
				v.spend(t.Inputs[n].Prev)
			}
		}
		for n := range t.Outputs {
			o := OutPoint{ids[i], uint32(n)}
			if _, there := v.coin(o); there {
				return nil, consensus.Broken(ErrOverwrite, "%v:%d", o.Tx, o.Index)
			}
			v.add(o, Coin{t.Outputs[n].Value, t.Outputs[n].Owner, uint32(height), t.IsCoinbase()})
		}
	}
	// The coinbase may pay the miner the new money of this height, and the fees (§6).
	pays, err := b.Txs[0].outputSum()
	if err != nil {
		return nil, err
	}
	subsidy := Amount(p.Subsidy(height))
	if allowed, ok := subsidy.Plus(fees); !ok || pays > allowed {
		return nil, consensus.Broken(ErrCoinbaseAmount,
			"it pays %v, the subsidy is %v and the fees are %v", pays, subsidy, fees)
	}
	return undo, nil
}

// coins is where a transaction's inputs are looked up.
type coins interface {
	coin(OutPoint) (Coin, bool)
}

// spending is the effect of a transaction on the coins.
type spending struct {
	spent []Coin // by input
	fee   Amount
}

// checkSpend checks that the coins which a transaction spends exist, are mature, and cover its
// outputs (CheckTxInputs in Bitcoin Core). The transaction is no coinbase, has passed [CheckTx],
// and is in a block of the given height. Signatures are not checked here.
func checkSpend(p *consensus.Params, t *Tx, height int, from coins) (spending, error) {
	var in Amount
	spent := make([]Coin, len(t.Inputs))
	for i := range t.Inputs {
		prev := t.Inputs[i].Prev
		c, ok := from.coin(prev)
		if !ok {
			return spending{}, consensus.Broken(ErrMissingInput, "%v:%d", prev.Tx, prev.Index)
		}
		if depth := height - int(c.Height); c.Coinbase && depth < p.CoinbaseMaturity {
			return spending{}, consensus.Broken(ErrImmature,
				"%v is %d blocks deep, and must be %d",
				prev.Tx, depth, p.CoinbaseMaturity)
		}
		in, ok = in.Plus(c.Value)
		if !ok {
			return spending{}, consensus.Broken(ErrAmount,
				"the inputs exceed all the money there can be")
		}
		spent[i] = c
	}
	out, err := t.outputSum()
	if err != nil {
		return spending{}, err
	}
	if in < out {
		return spending{}, consensus.Broken(ErrOverspend, "%v in, %v out", in, out)
	}
	return spending{spent, in - out}, nil
}
