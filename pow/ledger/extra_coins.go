package ledger

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"6.824/pow/consensus"
)

// This file has the stored form of coins: in undo records, and in snapshots of the whole set.

const coinSize = 8 + KeySize + 4 + 1

func (c *Coin) append(b []byte) []byte {
	b = binary.LittleEndian.AppendUint64(b, uint64(c.Value))
	b = append(b, c.Owner[:]...)
	b = binary.LittleEndian.AppendUint32(b, c.Height)
	if c.Coinbase {
		return append(b, 1)
	}
	return append(b, 0)
}

func (r *reader) coin() (c Coin) {
	o := r.output()
	c = Coin{Value: o.Value, Owner: o.Owner, Height: r.uint32("coin's height")}
	if b := r.take(1, "coin's kind"); b != nil {
		c.Coinbase = b[0] == 1
		if b[0] > 1 {
			r.fail("coin's kind is %d", b[0])
		}
	}
	if r.err == nil && !c.Value.Valid() {
		r.fail("coin of %v", c.Value)
	}
	return c
}

// Append appends the encoding of u.
func (u *Undo) Append(b []byte) []byte {
	b = appendCount(b, uint64(len(u.Spent)))
	for i := range u.Spent {
		b = u.Spent[i].append(b)
	}
	return b
}

// DecodeUndo decodes an undo record that takes up all of b. Only the canonical encoding is
// accepted; anything else is [ErrDecode].
func DecodeUndo(b []byte) (*Undo, error) {
	r := &reader{b: b}
	u := r.undo()
	if err := r.end("undo record"); err != nil {
		return nil, err
	}
	return u, nil
}

func (r *reader) undo() *Undo {
	u := &Undo{}
	if n := r.count(coinSize, "spent coins"); n > 0 {
		u.Spent = make([]Coin, n)
		for i := range u.Spent {
			u.Spent[i] = r.coin()
		}
	}
	return u
}

// Digest returns a hash of the whole set, which does not depend on its history. It sorts the set.
func (u *UTXO) Digest() consensus.Hash { return sha256.Sum256(u.append(nil)) }

// append appends the canonical encoding of the set.
func (u *UTXO) append(b []byte) []byte {
	b = appendCount(b, uint64(len(u.coins)))
	for _, o := range u.sorted(nil) {
		c := u.coins[o]
		b = c.append(o.append(b))
	}
	return b
}

// sorted returns the outputs for which keep reports true, in order. A nil keep keeps all.
func (u *UTXO) sorted(keep func(Coin) bool) []OutPoint {
	var names []OutPoint
	for o, c := range u.coins {
		if keep == nil || keep(c) {
			names = append(names, o)
		}
	}
	slices.SortFunc(names, func(a, b OutPoint) int {
		return cmp.Or(bytes.Compare(a.Tx[:], b.Tx[:]), cmp.Compare(a.Index, b.Index))
	})
	return names
}

// utxo decodes a set that append has encoded.
func (r *reader) utxo() *UTXO {
	u := newUTXO()
	var last []byte
	for range r.count(outPointSize+coinSize, "coins") {
		o := r.outPoint()
		c := r.coin()
		if r.err != nil {
			return nil
		}
		// Big-endian bytes compare in the order of the set: by transaction, then by index.
		key := binary.BigEndian.AppendUint32(slices.Clone(o.Tx[:]), o.Index)
		if last != nil && bytes.Compare(last, key) >= 0 {
			r.fail("coins out of order")
			return nil
		}
		last = key
		total, ok := u.total.Plus(c.Value)
		if !ok {
			r.fail("the coins exceed all the money there can be")
			return nil
		}
		u.total = total
		u.coins[o] = c
	}
	return u
}
