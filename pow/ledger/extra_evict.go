package ledger

import (
	"container/heap"
	"math/bits"
	"slices"
)

// feeFrac is a fee rate as a fraction: a fee and the bytes that it pays for (FeeFrac in Bitcoin
// Core). Rates are compared exactly, with products of 128 bits instead of quotients.
type feeFrac struct {
	fee  Amount
	size int
}

func (a feeFrac) plus(b feeFrac) feeFrac  { return feeFrac{a.fee + b.fee, a.size + b.size} }
func (a feeFrac) minus(b feeFrac) feeFrac { return feeFrac{a.fee - b.fee, a.size - b.size} }

// less reports whether a has a lower fee rate than b. Fees and sizes are not negative.
func (a feeFrac) less(b feeFrac) bool {
	ah, al := bits.Mul64(uint64(a.fee), uint64(b.size))
	bh, bl := bits.Mul64(uint64(b.fee), uint64(a.size))
	return ah < bh || ah == bh && al < bl
}

// standing is what decides about a waiting transaction's place in a block, and in a full pool.
type standing struct {
	own   feeFrac // of the transaction alone
	total feeFrac // of the transaction and its descendants, which are evicted with it
	at    int     // the index in evictionOrder.heap
}

func newStanding(fee Amount, size int) standing {
	return standing{own: feeFrac{fee, size}, total: feeFrac{fee, size}}
}

// score returns the fee rate by which n is evicted: the higher of n's own rate and the rate of n
// together with all its descendants. So a child with a high fee keeps its parent in the pool.
func (n *poolTx) score() feeFrac {
	if n.own.less(n.total) {
		return n.total
	}
	return n.own
}

// makeRoom evicts the transaction with the lowest score, and its descendants, until the rest fits.
// The error means that added, which was just inserted, was among them.
func (p *Pool) makeRoom(added *poolTx) error {
	for p.bytes > p.cfg.MaxBytes {
		p.removeAll(p.byScore.next())
	}
	if p.txs[added.id] == nil {
		return tooCheap(added)
	}
	return nil
}

// evictionOrder holds all transactions of a pool by their scores. Among equals the newest goes
// first.
type evictionOrder struct{ heap indexedHeap[*poolTx] }

// next returns the transaction to evict first.
func (o *evictionOrder) next() *poolTx { return o.heap[0] }

// all returns a new slice of all transactions.
func (o *evictionOrder) all() []*poolTx { return slices.Clone(o.heap) }

// add adds a transaction, which counts towards the scores of its ancestors.
func (o *evictionOrder) add(n *poolTx) {
	heap.Push(&o.heap, n)
	for _, a := range n.ancestors() {
		a.total = a.total.plus(n.own)
		heap.Fix(&o.heap, a.at)
	}
}

// remove removes a transaction, which must still know its parents.
func (o *evictionOrder) remove(n *poolTx) {
	for _, a := range n.ancestors() {
		a.total = a.total.minus(n.own)
		heap.Fix(&o.heap, a.at)
	}
	heap.Remove(&o.heap, n.at)
}

// Before reports whether n is evicted before other.
func (n *poolTx) Before(other *poolTx) bool {
	a, b := n.score(), other.score()
	return a.less(b) || !b.less(a) && n.arrival > other.arrival
}

func (n *poolTx) SetIndex(i int) { n.at = i }

// indexedHeap is a heap whose items know their index, which is −1 once they have left.
type indexedHeap[T interface {
	Before(T) bool
	SetIndex(int)
}] []T

func (h indexedHeap[T]) Len() int           { return len(h) }
func (h indexedHeap[T]) Less(i, j int) bool { return h[i].Before(h[j]) }

func (h indexedHeap[T]) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].SetIndex(i)
	h[j].SetIndex(j)
}

func (h *indexedHeap[T]) Push(x any) {
	x.(T).SetIndex(len(*h))
	*h = append(*h, x.(T))
}

func (h *indexedHeap[T]) Pop() any {
	last := (*h)[len(*h)-1]
	last.SetIndex(-1)
	clear((*h)[len(*h)-1:])
	*h = (*h)[:len(*h)-1]
	return last
}
