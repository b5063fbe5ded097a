package ledger

// Coin is an unspent output, with the facts about its origin that the rules need.
type Coin struct {
	Value    Amount
	Owner    Key
	Height   uint32 // of the block that made it
	Coinbase bool
}

// UTXO is the set of unspent outputs of a chain. Nothing else decides whether a transaction is
// valid: a double spend is a missing key.
type UTXO struct {
	coins map[OutPoint]Coin
	total Amount
}

func newUTXO() *UTXO { return &UTXO{coins: map[OutPoint]Coin{}} }

// Coin returns an unspent output; ok is false if there was none, or it is spent.
func (u *UTXO) Coin(o OutPoint) (c Coin, ok bool) {
	c, ok = u.coins[o]
	return c, ok
}

// Len returns the number of unspent outputs.
func (u *UTXO) Len() int { return len(u.coins) }

// Total returns their total value: the money in existence.
func (u *UTXO) Total() Amount { return u.total }

// view is a UTXO set with pending changes. Blocks are connected to a view, which is dropped if one
// of them proves invalid: the set itself only ever moves from one valid tip to another.
type view struct {
	base    *UTXO
	changes map[OutPoint]change
}

type change struct {
	coin    Coin
	unspent bool
}

func newView(base *UTXO) *view { return &view{base, map[OutPoint]change{}} }

func (v *view) coin(o OutPoint) (Coin, bool) {
	if ch, ok := v.changes[o]; ok {
		return ch.coin, ch.unspent
	}
	return v.base.Coin(o)
}

func (v *view) add(o OutPoint, c Coin) { v.changes[o] = change{c, true} }

func (v *view) spend(o OutPoint) { v.changes[o] = change{} }

// flush applies the changes to the set. The total cannot overflow, since the subsidy schedule
// bounds it.
func (v *view) flush() {
	for o, ch := range v.changes { // the order does not matter: the keys are distinct
		if old, ok := v.base.coins[o]; ok {
			v.base.total -= old.Value
			delete(v.base.coins, o)
		}
		if ch.unspent {
			v.base.total += ch.coin.Value
			v.base.coins[o] = ch.coin
		}
	}
}
