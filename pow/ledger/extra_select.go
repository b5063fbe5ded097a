package ledger

import "container/heap"

// This file chooses the transactions of a block by their fees.

// Select picks waiting transactions with high fees, of at most room bytes in all, and returns them
// in a valid order, with the sum of their fees. It is greedy: it repeatedly takes the transaction
// with the best fee rate, computed together with those ancestors that are not taken yet. So a
// child with a high fee brings its parents along (addPackageTxs in Bitcoin Core).
func (p *Pool) Select(room int) (txs []*Tx, fees Amount) {
	picked, fees := p.pick(room)
	return txsOf(picked), fees
}

func (p *Pool) pick(room int) (picked []*poolTx, fees Amount) {
	s := indexedHeap[*choice]{}
	byTx := make(map[*poolTx]*choice, len(p.txs))
	for _, t := range p.sorted() {
		ch := &choice{tx: t, pack: t.own}
		for _, a := range t.ancestors() {
			ch.pack = ch.pack.plus(a.own)
		}
		byTx[t] = ch
		heap.Push(&s, ch)
	}
	for len(s) > 0 {
		best := heap.Pop(&s).(*choice)
		if best.pack.size > room {
			// This package will not fit later, either: it shrinks only when one of its ancestors
			// is taken, and then the room shrinks by as much. A smaller package may still fit.
			continue
		}
		var pack []*poolTx
		for _, t := range append(best.tx.ancestors(), best.tx) {
			if !byTx[t].taken {
				pack = append(pack, t)
			}
		}
		for _, t := range inOrder(pack) {
			ch := byTx[t]
			ch.taken = true
			if ch.at >= 0 {
				heap.Remove(&s, ch.at)
			}
			picked, fees, room = append(picked, t), fees+t.own.fee, room-t.own.size
			for _, d := range t.descendants() {
				below := byTx[d]
				below.pack = below.pack.minus(t.own)
				if below.at >= 0 {
					heap.Fix(&s, below.at)
				}
			}
		}
	}
	return picked, fees
}

// choice is a transaction that could be taken into the block.
type choice struct {
	tx    *poolTx
	pack  feeFrac // of its package: the transaction and its ancestors that are not taken yet
	taken bool
	at    int // index in the heap; −1: not in it
}

// Before reports whether c is the better choice; among equals, the older one is.
func (c *choice) Before(other *choice) bool {
	a, b := c.pack, other.pack
	return b.less(a) || !a.less(b) && c.tx.arrival < other.tx.arrival
}

func (c *choice) SetIndex(i int) { c.at = i }
