package shardctrler

import (
	"cmp"
	"slices"
)

// balance divides the shards among the groups gids. owners[s] is the gid that owns shard s so far,
// and the result has the new owners in the same form. No group gets more than one shard more than
// another, and as few shards as possible move. The result does not depend on the order of gids, so
// all replicas compute the same. Without groups, all shards are unassigned: their gid is 0.
//
// Of n groups, some get ⌈shards/n⌉ shards and the others ⌊shards/n⌋. A group must give up the
// shards that exceed its share, so giving the larger shares to the groups that own most keeps the
// most shards in place. The lower gid wins ties.
func balance(owners []int, gids []int) []int {
	after := make([]int, len(owners))
	// Compute the share of each group.
	owned := map[int]int{}
	for _, gid := range owners {
		owned[gid]++
	}
	groups := slices.Clone(gids)
	slices.SortFunc(groups, func(a, b int) int {
		return cmp.Or(cmp.Compare(owned[b], owned[a]), cmp.Compare(a, b))
	})
	room := map[int]int{} // by gid: how many more shards the group gets
	for i, gid := range groups {
		room[gid] = len(owners) / len(groups)
		if i < len(owners)%len(groups) {
			room[gid]++
		}
	}
	// Each group keeps its shards, up to its share. All other shards become free.
	var free []int
	for shard, gid := range owners {
		if room[gid] > 0 { // groups that have left have no room
			room[gid]--
			after[shard] = gid
		} else {
			free = append(free, shard)
		}
	}
	// The free shards fill up the groups that are below their share.
	for _, gid := range groups {
		for ; room[gid] > 0; room[gid]-- {
			after[free[0]] = gid
			free = free[1:]
		}
	}
	return after
}
