package shardtest

import (
	"fmt"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/fault"
)

// silentOwner cuts a client off from the group that owns a shard. Configurations that don't
// concern the client pass by, and then the shard moves to a group that it reaches.
func silentOwner(st *Store) {
	const rounds = 3
	st.AtLeast("silent owners", rounds)
	st.Join(0, 1)
	const key, other = "0", "1"
	ck := st.Clerk()
	for round := range rounds {
		owner := round % 2
		st.Move(shardOf(key), owner)
		ck.Put(key, fmt.Sprint(round)) // now the client knows the owner
		servers := st.Groups[owner].Servers
		alone := []string{ck.name()}
		st.inject(fault.Schedule{{Kind: "cut", From: alone, To: servers},
			{Kind: "cut", From: servers, To: alone}})
		var answered atomic.Bool
		st.Go("reader", func(*Store) { ck.Get(key); answered.Store(true) })
		for i := range 2 {
			st.Sleep(time.Second)
			st.Move(shardOf(other), i)
		}
		st.Sleep(time.Second)
		st.Move(shardOf(key), 1-owner)
		st.Count("silent owners")
		within := st.healthy()
		st.Require(st.Eventually(within, answered.Load), "clients find the owner of a shard", "",
			"%s does not reach the servers of %s, and %v after the shard of %q has moved to %s, "+
				"it still waits for an answer", ck.name(), st.Groups[owner].Name, within, key,
			st.Groups[1-owner].Name)
		st.Heal()
		st.Wait()
	}
}
