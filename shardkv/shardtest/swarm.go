package shardtest

import (
	"fmt"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// reconfigurations is the swarm of this suite.
func reconfigurations(st *Store) {
	st.AtLeastInTen(sim.CountOperations, 500)
	st.AtLeastInTen(countChanges, 40)
	st.AtLeastInTen(countFaults, 40)
	in := map[int]bool{0: true}
	st.Join(0)
	markers := st.markers()
	markers.Place()
	l := st.Load(Load{Keys: letters(), Clients: 1 + st.rand.IntN(3), Gap: 80 * time.Millisecond})
	if st.rand.IntN(3) > 0 {
		st.swarm(rsmtest.MixSpan)
	}
	operator := sim.NewWorkload(st.World)
	operator.Start(1, func(int) sim.Client {
		return sim.Client{Name: "operator", Pause: func() time.Duration { return st.ms(0, 800) },
			Request: func(*sim.Actor) { st.shuffle(in) }}
	})
	mix := rsmtest.Mix{World: st.World, Groups: st.Groups, Keys: len(oneOfEach()),
		NewUser: st.newUser, Await: st.await, Election: time.Second,
		MaxRaftState: st.setup.MaxRaftState}
	mix.Run()
	operator.Stop()
	st.Heal()
	st.Ctrler.Start()
	st.Start(st.all()...)
	l.Stop()
	st.await(operator)
	st.spread(in)
	mix.Verify()
	if server, shard := markers.Leftover(st.healthy()); server != "" {
		st.FailWith(movedShardsAreDeleted, sim.Breach{Server: server,
			What: contract.Say("Long after the last change, a new snapshot of %s still has an "+
				"old copy of shard %d. Other copies were deleted.", server, shard)})
	}
}

// swarm injects a random mix of faults into the groups and the controller.
func (st *Store) swarm(span time.Duration) {
	r := st.Rand("swarm")
	for _, g := range st.Groups {
		if r.IntN(2) == 0 {
			st.inject(fault.Swarm(r, g.Servers, span, st.suite.Generators()...))
		}
	}
	if r.IntN(3) == 0 {
		st.inject(fault.Swarm(r, st.Ctrler.Servers, span, st.suite.Generators()...))
	}
	if r.IntN(2) == 0 { // between the groups
		st.inject(fault.Swarm(r, st.names(), span, "random-partitions", "one-way-cuts",
			"flaky-links", "duplicates", "reorder", "swizzle-clog"))
	}
}

// newUser returns a client of a mix. It only appends, so that values keep the evidence of every
// write.
func (st *Store) newUser() rsmtest.User {
	ck := st.Clerk()
	writes := 0
	name := func(key int) string { return fmt.Sprint(key%10, "/", key) }
	return rsmtest.User{Name: ck.name(),
		Read: func(key int) { ck.Get(name(key)) },
		Write: func(key int) {
			writes++
			ck.Append(name(key), fmt.Sprintf("%d.%d ", ck.client, writes))
		}}
}

// markers returns markers for the shards, which are not placed yet.
func (st *Store) markers() *rsmtest.Markers {
	m := &rsmtest.Markers{World: st.World, Groups: st.Groups, MaxRaftState: st.setup.MaxRaftState,
		Keys: make([]string, len(oneOfEach())), Put: st.Clerk().Put}
	for _, key := range oneOfEach() {
		m.Keys[shardOf(key)] = key + " marker"
	}
	if !st.suite.Has(Deletes) {
		m.MaxRaftState = -1
	}
	return m
}

// spread gives each group some shards, since only a group with shards gets requests. in says which
// groups have joined.
func (st *Store) spread(in map[int]bool) {
	for _, g := range st.all() {
		if !in[g] {
			st.Join(g)
		}
	}
	for _, g := range st.all() {
		st.Move(g, g)
	}
}
