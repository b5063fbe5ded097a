// Package txcache remembers transactions that a node has received but could not add to its
// mempool, so that the node does not download them again. Peers decide what a node receives, so
// both caches are bounded. Each is for one goroutine.
package txcache

import (
	"slices"

	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// Orphan is a transaction that spends an output of an unknown transaction, its missing parent. P
// is the type that identifies a peer.
type Orphan[P comparable] struct {
	Tx     *ledger.Tx
	ID     consensus.Hash
	Size   int            // in bytes
	Parent consensus.Hash // the first missing parent
	From   P              // the peer that has sent the transaction
}

// Orphanage keeps orphans until their missing parents arrive (TxOrphanage in Bitcoin Core). When
// it is full, the peer with the most bytes in it loses its oldest orphan. So a peer that floods
// the orphanage evicts its own transactions, and not those of other peers. Use [NewOrphanage].
type Orphanage[P comparable] struct {
	maxCount, maxBytes int

	byID     map[consensus.Hash]*Orphan[P]
	byParent map[consensus.Hash][]*Orphan[P]
	order    []*Orphan[P] // the oldest first
	bytes    int
}

// NewOrphanage returns an orphanage for up to maxCount transactions of maxBytes in all.
func NewOrphanage[P comparable](maxCount, maxBytes int) *Orphanage[P] {
	return &Orphanage[P]{
		maxCount: maxCount, maxBytes: maxBytes,
		byID: map[consensus.Hash]*Orphan[P]{}, byParent: map[consensus.Hash][]*Orphan[P]{},
	}
}

// Len returns the number of orphans.
func (o *Orphanage[P]) Len() int { return len(o.order) }

// CountBytes returns the orphanage's running total of bytes and, for tests to compare with it, the
// sum of the orphans' sizes.
func (o *Orphanage[P]) CountBytes() (total, sum int) {
	for _, x := range o.order {
		sum += x.Size
	}
	return o.bytes, sum
}

// Has reports whether a transaction is in the orphanage.
func (o *Orphanage[P]) Has(id consensus.Hash) bool { return o.byID[id] != nil }

// Add adds an orphan, and then evicts orphans until the rest fits.
func (o *Orphanage[P]) Add(x *Orphan[P]) {
	if o.Has(x.ID) {
		return
	}
	o.byID[x.ID] = x
	o.byParent[x.Parent] = append(o.byParent[x.Parent], x)
	o.order = append(o.order, x)
	o.bytes += x.Size
	for len(o.order) > o.maxCount || o.bytes > o.maxBytes {
		o.Remove(o.nextToEvict().ID)
	}
}

// nextToEvict returns the oldest orphan of the peer with the most bytes in the orphanage.
func (o *Orphanage[P]) nextToEvict() (next *Orphan[P]) {
	bytesOf := map[P]int{}
	for _, x := range o.order {
		bytesOf[x.From] += x.Size
	}
	for _, x := range o.order {
		if next == nil || bytesOf[x.From] > bytesOf[next.From] {
			next = x
		}
	}
	return next
}

// Remove removes a transaction, if it is in the orphanage.
func (o *Orphanage[P]) Remove(id consensus.Hash) {
	x := o.byID[id]
	if x == nil {
		return
	}
	delete(o.byID, id)
	o.bytes -= x.Size
	isX := func(y *Orphan[P]) bool { return y == x }
	o.order = slices.DeleteFunc(o.order, isX)
	o.byParent[x.Parent] = slices.DeleteFunc(o.byParent[x.Parent], isX)
	if len(o.byParent[x.Parent]) == 0 {
		delete(o.byParent, x.Parent)
	}
}

// TakeChildren removes and returns the orphans that wait for a parent.
func (o *Orphanage[P]) TakeChildren(parent consensus.Hash) []*Orphan[P] {
	children := slices.Clone(o.byParent[parent])
	for _, x := range children {
		o.Remove(x.ID)
	}
	return children
}
