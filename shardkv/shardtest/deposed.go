package shardtest

import (
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// deposedLeader cuts the leader of a group off from the group's other servers until they have
// another leader. In the meantime, two clients reach no other server of the group. The old leader
// must not answer them: it can't know whether its state and its log are still valid. It may keep
// them waiting until it learns of a new term, and so a third client, which writes, can't reach it.
//
// Every other time it hears the others, but they don't hear it. Then the new leader's entries
// replace those that it has for the clients, while these still wait. Otherwise that happens in the
// end. Once, the group hands the shard over in the meantime.
func deposedLeader(st *Store) {
	const rounds = 6
	st.AtLeast(countDeposedLeaders, rounds)
	st.Join(0, 1)
	reader := st.Clerk()
	stuck := st.Clerk()
	writer := st.Clerk()
	const key, other = "0", "0 stuck" // of one shard
	writer.Put(key, "first")
	for round := range rounds {
		st.moved()
		reader.Get(key) // now both clients know the owner
		stuck.Get(other)
		config := st.Config()
		group := slices.Index(gidsOf(st.all()), config.Shards[shardOf(key)])
		st.Ensure(group >= 0, shardsAreBalanced, "no group has key %q: %v", key, config)
		replicas := st.Groups[group]
		old, _, ok := replicas.LeaderNow()
		if !ok {
			continue
		}
		peers := replicas.Names(replicas.Others(old)...)
		alone := []string{replicas.Servers[old], reader.name(), stuck.name()}
		writing := []string{writer.name()}
		cuts := fault.Schedule{{Kind: fault.KindCut, From: alone, To: peers},
			{Kind: fault.KindCut, From: peers, To: alone},
			{Kind: fault.KindCut, From: writing, To: alone[:1]}}
		if round%2 == 1 {
			cuts[1].To = alone[1:]
		}
		st.inject(cuts)
		st.Go("stuck", func(*Store) { stuck.Append(other, fmt.Sprint(round, ";")) })
		for i := range 10 { // more entries than the old leader has taken from its client
			writer.Put(key, fmt.Sprint(round, ".", i))
		}
		if round == 2 {
			st.Move(shardOf(key), 1-group)
			st.Clerk().Put(key, fmt.Sprint(round, " moved"))
		}
		st.Count(countDeposedLeaders)
		st.Go("reader", func(*Store) { reader.Get(key) })
		st.Sleep(300 * time.Millisecond)
		st.Heal()
		st.Wait()
		writer.Get(other)
	}
}

// duplicates has most requests arrive twice. The second copy arrives while the first one is in the
// log and not committed yet, or after the client's next requests, a restart of the group from its
// snapshot, or some moves of the shard.
func duplicates(st *Store) {
	const late = 1500 * time.Millisecond
	st.AtLeastInTen(trace.KindDuplicated, 400)
	st.AtLeastInTen(sim.CountOperations, 500)
	st.Join(0, 1)
	st.late(0.35, 0.8, late)
	ks := st.newKeySet(4, 3)
	stop := ks.writers(60 * time.Millisecond)
	for round := range 8 {
		st.Move(shardOf(ks.keys[0]), round%2)
		st.Move(shardOf(ks.keys[1]), round/2%2)
		st.Sleep(st.ms(100, 500))
		if round%3 == 1 {
			g := st.rand.IntN(2)
			st.Crash(g)
			st.Start(g)
		}
	}
	stop()
	st.Heal()
	st.Sleep(late) // everything arrives
	ks.check()
}
