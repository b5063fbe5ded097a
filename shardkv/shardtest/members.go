package shardtest

import (
	"context"
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/rsm/rsmtest"
)

// replacedServers replaces all servers of two groups, one after the other, while the groups can't
// reach each other and owe each other a shard. In the end, none of the servers that they and the
// clients knew at first is up.
func replacedServers(st *Store) {
	st.AtLeast(sim.CountOperations, 50)
	st.AtLeast(countShardsMoved, 2)
	st.Join(0, 1)
	l := st.Load(Load{})
	st.Sleep(500 * time.Millisecond)
	const span = 2 * time.Second
	st.betweenGroups(fault.Fault{Kind: fault.KindCut, For: span})
	end := st.Now() + span
	owners := st.Config().Shards
	for g := range st.Groups { // each group gets the first shard of the other group
		st.Move(slices.Index(owners[:], gidOf(1-g)), g)
	}
	for i := range perGroup {
		for g := range st.Groups {
			st.replace(g, i+1)
			st.Groups[g].Crash(i)
		}
	}
	st.Sleep(max(0, end-st.Now()) + time.Second)
	l.Stop()
}

// returningServers replaces the servers of a group while another one owes it a shard, and then
// brings the first ones back. By then, the other group has learned to look for the replacements.
func returningServers(st *Store) {
	st.AtLeast(countShardsMoved, 2)
	st.Join(0, 1)
	st.Sleep(500 * time.Millisecond)
	const span = 2 * time.Second
	st.betweenGroups(fault.Fault{Kind: fault.KindCut, For: span})
	move := func() {
		owners := st.Config().Shards
		st.Move(slices.Index(owners[:], gidOf(1)), 0)
	}
	move()
	for i := range perGroup {
		st.replace(0, i+1)
		st.Groups[0].Crash(i)
	}
	st.arrives(span+st.healthy(), rsmtest.CheckServersCanBeReplaced,
		"a shard for servers that were replaced")
	for i := range perGroup {
		st.Groups[0].Start(perGroup - 1 - i)
		st.replace(0, perGroup-1-i)
		st.Groups[0].Crash(2*perGroup - 1 - i)
	}
	move()
	st.arrives(st.healthy(), rsmtest.CheckServersCanBeReplaced,
		"a shard for servers that have come back")
}

// replace makes the servers of a group those from number first on, and tries again until that has
// worked.
func (st *Store) replace(g, first int) {
	group := st.Groups[g]
	to := raft.Members{Voters: []int{first, first + 1, first + 2}}
	ok := group.Change(func(ctx context.Context, leader Server) error {
		return leader.(Changer).Change(ctx, to, group.Names(to.Voters...))
	})
	st.Ensure(ok, rsmtest.CheckServersCanBeReplaced,
		"the servers of %s could not be changed to %v within a minute", group.Name,
		group.Names(to.Voters...))
}
