package shardkv

import "maps"

// The old owner of a shard deletes its copy when the new owner says that the shard has arrived. But
// what has arrived may be another copy: from a backup of the old owner, or by a configuration that
// a restored controller has forgotten. So each copy has a stamp, the new owner keeps a receipt with
// it, and confirms only the copy that it got.

// errNotThisCopy is the answer to a piece of a shard that has arrived, but from another copy.
const errNotThisCopy Err = "ErrNotThisCopy"

// origin identifies the copy of a shard that a piece is from.
type origin struct {
	GID int
	// Stamp is a random number from the sender's configure entry. The copy does not change after
	// that entry, so all disks with the stamp have the same copy. It is 0 in earlier releases.
	Stamp int64
}

// receipt says which copy of a shard a group has sent for configuration Num.
type receipt struct {
	Num   int
	Stamp int64
}

// receipts has the last receipt for each shard and sender. A sender needs no earlier one, since it
// finishes one configuration before the next. The maps are immutable, so views can share them.
type receipts [nShards]map[int]receipt

// match reports whether what has arrived of shard i for configuration num is from a given copy.
func (rs *receipts) match(i, num int, from origin) bool {
	r := rs[i][from.GID]
	return r == receipt{num, from.Stamp} || from.Stamp == 0 && r.Num < num
}

// contested reports whether two groups have sent shard i for configuration num, as they may after
// a restored controller. Receipts don't say whose pieces have arrived, so neither is confirmed.
func (rs *receipts) contested(i, num int) bool {
	senders := 0
	for _, r := range rs[i] {
		if r.Num == num {
			senders++
		}
	}
	return senders > 1
}

// admit prepares shard i for a piece of a copy. The first piece of another copy makes the transfer
// start over, since pieces of two copies don't make a shard. admit returns false if the whole shard
// has arrived, but not from this copy.
func (m *guardedMachine) admit(i, num int, from origin) bool {
	if m.config.Num < num || m.receipts.match(i, num, from) {
		return true
	}
	if m.hasReceived(i, num) {
		return false
	}
	updated := map[int]receipt{}
	maps.Copy(updated, m.receipts[i])
	updated[from.GID] = receipt{num, from.Stamp}
	m.receipts[i], m.shards[i], m.arrived[i] = updated, newShard(), cursor{}
	m.publish(m.view())
	return true
}
