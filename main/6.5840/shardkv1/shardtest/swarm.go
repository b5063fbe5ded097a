package shardtest

import (
	"time"

	"6.5840/kvsrv1/rpc"
	"6.5840/shardkv1/shardcfg"
	"6.5840/versiontest"
	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// reconfigurations is the swarm of this suite.
func reconfigurations(st *Store) {
	st.AtLeastInTen(sim.CountOperations, 300)
	st.AtLeastInTen(countChanges, 40)
	markers := st.markers()
	markers.Place()
	st.observe()
	l := st.Load(versiontest.Load{Clients: 1 + st.rand.IntN(3), Keys: 2 * shardcfg.NShards,
		Gap: 60 * time.Millisecond})
	controllers := st.rivals(1 + st.rand.IntN(3))
	if st.rand.IntN(3) > 0 {
		st.swarm(rsmtest.MixSpan)
	}
	mix := st.Mix(oneOfEach(), st.setup.MaxRaftState, st.groups[1:]...)
	mix.Run()
	controllers.Stop()
	st.Heal()
	st.start(st.all()...)
	st.Ensure(st.Eventually(2*patience, controllers.Ended), changeEnds,
		"%v after the last fault, a controller has not ended.", 2*patience)
	st.within(patience, newControllerRecovers, st.admin.Init)
	l.Finish(patience, healthy)
	for _, g := range st.all() { // only a group with shards gets requests
		st.within(patience, changeEnds, func() { st.admin.Join(g) })
	}
	mix.Verify()
	if server, shard := markers.Leftover(patience); server != "" {
		st.FailWith(movedShardsAreDeleted, sim.Breach{Server: server,
			What: contract.Say("Long after the last change, a new snapshot of %s still has an "+
				"old copy of shard %d. Other copies were deleted.", server, shard)})
	}
}

// rivals starts n controllers that make random changes.
func (st *Store) rivals(n int) *sim.Workload {
	controllers := sim.NewWorkload(st.World)
	controllers.Start(n, func(int) sim.Client {
		c := st.Controller()
		r := st.World.Rand("operator " + c.Name)
		return sim.Client{Name: c.Name,
			Pause: sim.RandomPause(r, time.Duration(n)*250*time.Millisecond),
			Request: func(*sim.Actor) {
				if r.IntN(3) == 0 {
					c.Init()
				}
				c.toggle(1 + r.IntN(st.setup.Groups))
			}}
	})
	return controllers
}

// swarm injects a random mix of faults into the groups and the links of the controllers.
func (st *Store) swarm(span time.Duration) {
	r := st.World.Rand("swarm")
	for _, g := range st.groups[1:] {
		if r.IntN(2) == 0 {
			st.Inject(fault.Swarm(r, g.Servers, span, versiontest.Generators(st.suite)...))
		}
	}
	controllers := []string{"client/ctrler*"}
	st.Inject(fault.Schedule{{Kind: fault.KindIsolate, Nodes: controllers, At: st.ms(0, 4000),
		For: st.ms(100, 1000)}})
	if r.IntN(2) == 0 {
		st.Inject(
			fault.Schedule{{Kind: fault.KindLink, From: controllers, To: []string{"*"}, For: span,
				Link: &labrpc.Conditions{DropRequest: 0.1, Duplicate: 0.3, Reorder: 0.3,
					ReorderBy: labrpc.Uniform(0, time.Second)}}})
	}
}

// markers returns markers for the shards, which are not placed yet.
func (st *Store) markers() *rsmtest.Markers {
	k := st.Client()
	return &rsmtest.Markers{World: st.World, Groups: st.groups[1:],
		MaxRaftState: st.setup.MaxRaftState, Keys: named("marker", 1),
		Put: func(key, value string) {
			st.Expect(patience, healthy, func() {
				if k.Put(key, value, k.Known(key)) != rpc.OK {
					k.Get(key)
				}
			})
		}}
}
