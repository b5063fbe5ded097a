package shardtest

import (
	"fmt"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

var clientsFindOwnerOfShard = checks.Add(sim.Check{
	Name: "clients find the owner of a shard",
	Kind: contract.Liveness,
})

// silentOwner cuts a client off from the group that owns a shard. Configurations that don't
// concern the client pass by, and then the shard moves to a group that it reaches.
func silentOwner(st *Store) {
	const rounds = 3
	st.AtLeast(countSilentOwners, rounds)
	st.Join(0, 1)
	const key, other = "0", "1"
	ck := st.Clerk()
	for round := range rounds {
		owner := round % 2
		st.Move(shardOf(key), owner)
		ck.Put(key, fmt.Sprint(round)) // now the client knows the owner
		servers := st.Groups[owner].Servers
		alone := []string{ck.name()}
		st.inject(fault.Schedule{{Kind: fault.KindCut, From: alone, To: servers},
			{Kind: fault.KindCut, From: servers, To: alone}})
		var answered atomic.Bool
		st.Go("reader", func(*Store) { ck.Get(key); answered.Store(true) })
		for i := range 2 {
			st.Sleep(time.Second)
			st.Move(shardOf(other), i)
		}
		st.Sleep(time.Second)
		st.Move(shardOf(key), 1-owner)
		st.Count(countSilentOwners)
		within := st.healthy()
		st.Ensure(st.Eventually(within, answered.Load), clientsFindOwnerOfShard,
			"%s does not reach the servers of %s, and %v after the shard of %q has moved to %s, "+
				"it still waits for an answer", ck.name(), st.Groups[owner].Name, within, key,
			st.Groups[1-owner].Name)
		st.Heal()
		st.Wait()
	}
}
