package shardtest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"6.5840/kvsrv1/rpc"
	"6.5840/shardkv1/shardcfg"
	tester "6.5840/tester1"
	"6.5840/versiontest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// fromCourse returns the course's scenarios. They are shorter than there, since a minute in which
// nothing new happens finds nothing.
func fromCourse() []scenario {
	concurrent := func(clients int) func(*Store) {
		return func(st *Store) { st.concurrentClerks(clients) }
	}
	partitions := func(rounds, clients int) func(*Store) {
		return func(st *Store) { st.partitionRecovery(rounds, clients, true) }
	}
	all := []scenario{{
		Name: "TestInitQuery5A", Run: initQuery, Setup: setup{Groups: 1},
		Doc: "the first configuration is stored and read",
	}, {
		Name: "TestStaticOneShardGroup5A", Run: oneGroup, Setup: setup{Groups: 1},
		Doc: "one group, and its leader dies",
	}, {
		Name: "TestJoinBasic5A", Run: join, Setup: setup{Groups: 2},
		Doc: "a group joins, and each of the two serves some of the keys",
	}, {
		Name: "TestDeleteBasic5A", Parts: rsmtest.AboutSnapshots,
		Run: deletes, Setup: setup{Groups: 2, MaxRaftState: 1000},
		Doc: "a group deletes the shards that have left",
	}, {
		Name: "TestJoinLeaveBasic5A", Run: joinLeave, Setup: setup{Groups: 2},
		Doc: "a group joins, and the first one leaves and comes back",
	}, {
		Name: "TestManyJoinLeaveReliable5A", Run: manyGroups, Setup: setup{Groups: 9},
		Doc: "eight groups join one by one, and leave",
	}, {
		Name: "TestManyJoinLeaveUnreliable5A", Run: manyGroups,
		Setup: setup{Groups: 9, Unreliable: true},
		Doc:   "the same on an unreliable network",
	}, {
		Name: "TestShutdown5A", Parts: rsmtest.AboutRestarts,
		Run: shutdown,
		Doc: "all groups restart",
	}, {
		Name: "TestProgressShutdown5A", Run: progressShutdown, Setup: setup{Groups: 5},
		Doc: "groups that run serve their shards, whatever the others do",
	}, {
		Name: "TestProgressJoin5A", Run: progressJoin, Setup: setup{Groups: 6},
		Doc: "shards that don't move are served while others do",
	}, {
		Name: "TestOneConcurrentClerkReliable5A", Run: concurrent(1), Setup: setup{Groups: 5},
		Stalls: sim.BriefStalls,
		Doc:    "a client puts while groups join and leave",
	}, {
		Name: "TestManyConcurrentClerkReliable5A", Run: concurrent(10), Setup: setup{Groups: 5},
		Stalls: sim.BriefStalls,
		Doc:    "ten clients put while groups join and leave",
	}, {
		Name: "TestOneConcurrentClerkUnreliable5A", Run: concurrent(1),
		Setup: setup{Groups: 5, Unreliable: true}, Stalls: sim.BriefStalls,
		Doc: "a client puts while groups join and leave, on an unreliable network",
	}, {
		Name: "TestManyConcurrentClerkUnreliable5A", Run: concurrent(10),
		Setup: setup{Groups: 5, Unreliable: true}, Stalls: sim.BriefStalls,
		Doc: "ten clients put while groups join and leave, on an unreliable network",
	}, {
		Name: "TestJoinLeave5B", Run: waitForGroups, Setup: setup{Groups: 2},
		Doc: "a change waits for a group that is down",
	}, {
		Name: "TestRecoverCtrler5B", Run: recoverController,
		Doc: "a controller loses its connection in the middle of a change, and the next one " +
			"completes it",
	}, {
		Name: "TestConcurrentReliable5C", Run: rivals, Setup: setup{Groups: 5},
		Stalls: sim.BriefStalls,
		Doc:    "four controllers compete",
	}, {
		Name: "TestAcquireLockConcurrentUnreliable5C", Run: rivals,
		Setup: setup{Groups: 5, Unreliable: true}, Stalls: sim.BriefStalls,
		Doc: "four controllers compete on an unreliable network",
	}, {
		Name: "TestPartitionControllerJoin5C", Run: partitionedJoin, Setup: setup{Groups: 2},
		Doc: "a controller that was cut off while a group joined comes back when that is done",
	}, {
		Name: "TestPartitionRecoveryReliableClerks5C", Run: partitions(3, 5),
		Doc: "controllers lose their connections and come back, and clients go on",
	}, {
		Name: "TestPartitionRecoveryUnreliableClerks5C", Run: partitions(2, 5),
		Setup: setup{Unreliable: true},
		Doc:   "the same on an unreliable network",
	}}
	for i := range all {
		all[i].Course = true
		if strings.HasSuffix(all[i].Name, "5B") {
			all[i].Parts = aboutRecovery
		} else if strings.HasSuffix(all[i].Name, "5C") {
			all[i].Parts = aboutRivals
		}
	}
	return all
}

// onlyCourse reports whether the run takes only the steps of the course's test.
func (st *Store) onlyCourse() bool { return st.suite.OnlyCourse(st.World) }

// load starts clients that compete for two keys of each shard.
func (st *Store) load(clients int) *versiontest.Running {
	return st.Load(versiontest.Load{Clients: clients, Keys: 2 * shardcfg.NShards,
		PutFirst: st.onlyCourse()})
}

// A keySet is a number of keys, five of each shard, that are written once.
type keySet struct {
	st     *Store
	client *versiontest.Client
	keys   []string
}

// write writes a new set of keys. size is the approximate size of each value.
func (st *Store) write(size int) *keySet {
	ks := &keySet{st, st.Client(), keys(5)}
	st.Expect(patience, healthy, func() {
		for _, key := range ks.keys {
			if ks.client.Put(key, ks.client.Value()+strings.Repeat("x", size), 0) == rpc.ErrMaybe {
				ks.client.Get(key)
			}
		}
	})
	return ks
}

// check reads all keys. The client knows what they must be.
func (ks *keySet) check() {
	ks.st.Expect(patience, healthy, func() {
		for _, key := range ks.keys {
			ks.client.Get(key)
		}
	})
}

// changed has the administrator join or leave groups one by one, and checks that each change
// takes effect.
func (st *Store) changed(change func(*Controller, int) *shardcfg.ShardConfig, groups ...int) {
	for _, g := range groups {
		var next, now *shardcfg.ShardConfig
		st.within(patience, "a change ends", func() {
			next = change(st.admin, g)
			now = st.admin.Query()
		})
		violate, gid := st.Abort, tester.Tgid(g)
		if next != nil && now.IsMember(gid) == next.IsMember(gid) { // all that the course asks
			violate = st.ViolateBeyond
		}
		if next == nil || now.String() != next.String() {
			violate("the only controller decides", "",
				"%sAfter ChangeConfigTo(%v), configuration %v is in force.",
				contract.Difference(now, next), next, now)
		}
		st.Sleep(100 * time.Millisecond)
	}
}

// sharded checks that each group serves its own shards, and no other group does: while some are
// down, requests for their shards wait, and all others are answered.
func (ks *keySet) sharded(down ...int) { ks.shardedWith(nil, down...) }

// shardedWith is sharded for a test of the course that expects answers from some groups. Apart
// from that, the course only asks that some request waits.
func (ks *keySet) shardedWith(answering []int, down ...int) {
	st := ks.st
	config := st.admin.Query()
	st.crash(down...)
	var ended []func() bool
	for _, key := range oneOfEach() {
		k := st.Client()
		ended = append(ended, st.Go(k.Name, func(*sim.Actor) { k.Get(key) }))
	}
	st.Sleep(2 * time.Second)
	for i := range ended {
		owner, violate := int(config.Shards[i]), st.ViolateBeyond
		if sim.Ended(ended) || slices.Contains(answering, owner) {
			violate = st.Abort
		}
		if ended[i]() == slices.Contains(down, owner) {
			violate("each group serves its own shards", "",
				"The groups %v are down. Shard %d belongs to group %d, and after 2 s a request "+
					"for it is answered: %v.", down, i, owner, ended[i]())
		}
	}
	st.start(down...)
	ks.check()
	for i := range ended {
		if !st.Eventually(patience, ended[i]) {
			st.ViolateBeyond("operations are answered", "",
				"The groups %v run again, and a request for shard %d is not answered.", down, i)
			return
		}
	}
}

func initQuery(st *Store) {
	config := st.admin.Query()
	st.Require(config.Num == 1 && config.Shards[0] == shardcfg.Gid1 && len(config.Groups) == 1,
		"a configuration is what was stored", "", "%v", config)
}

func oneGroup(st *Store) {
	ks := st.write(20)
	ks.check()
	leader, _, found := st.groups[1].LeaderNow()
	st.Require(found, "a group has a leader", "", "It has answered, and nobody leads.")
	st.Inject(fault.Schedule{{Kind: "crash", Nodes: st.groups[1].Names(leader)}})
	ks.check()
}

func join(st *Store) {
	ks := st.write(20)
	st.changed((*Controller).Join, 2)
	ks.sharded(1)
	ks.sharded(2)
}

func deletes(st *Store) {
	const size = 1000
	ks := st.write(size)
	before := st.groups[1].Stored()
	st.changed((*Controller).Join, 2)
	for range 5 { // so that all servers make a snapshot
		ks.check()
	}
	// Logs, and what servers remember of clients, may take half the bytes of the keys that moved.
	after := st.groups[1].Stored() + st.groups[2].Stored()
	most := before + perGroup*len(ks.keys)/2*size/2
	st.Require(after <= most, "groups delete what they have given away", "",
		"%d keys of %d bytes took %d bytes on the disks of one group, and now take %d on those "+
			"of two; the limit is %d.", len(ks.keys), size, before, after, most)
}

func joinLeave(st *Store) {
	ks := st.write(20)
	st.changed((*Controller).Join, 2)
	ks.sharded(1)
	st.changed((*Controller).Leave, 1)
	st.crash(1)
	ks.check()
	st.start(1)
	st.changed((*Controller).Join, 1)
	ks.check()
	ks.sharded(2)
}

func manyGroups(st *Store) {
	ks := st.write(20)
	others := st.all()[1:]
	st.changed((*Controller).Join, others...)
	ks.check()
	st.changed((*Controller).Leave, others...)
	ks.check()
}

func shutdown(st *Store) {
	ks := st.write(20)
	st.changed((*Controller).Join, 2, 3)
	st.crash(st.all()...)
	st.start(st.all()...)
	ks.check()
}

func progressShutdown(st *Store) {
	ks := st.write(20)
	st.changed((*Controller).Join, 2, 3, 4, 5)
	ks.shardedWith([]int{4, 5}, 2, 3)
}

// progressJoin has a group join and leave, and others read the shards that never move.
func progressJoin(st *Store) {
	st.AtLeast("reads", 100)
	ks := st.write(20)
	st.changed((*Controller).Join, 2, 3, 4, 5)
	before := st.admin.Query()
	st.changed((*Controller).Join, 6)
	during := st.admin.Query()
	var stable []string
	for i, key := range oneOfEach() {
		if before.Shards[i] == during.Shards[i] {
			stable = append(stable, key)
		}
	}
	ended := st.Go("administrator", func(a *sim.Actor) {
		for range 5 {
			st.admin.Leave(6)
			a.Sleep(100 * time.Millisecond)
			st.admin.Join(6)
			a.Sleep(100 * time.Millisecond)
		}
	})
	for !ended() {
		for _, key := range stable {
			st.Expect(time.Second, "the shard does not move", func() { ks.client.Get(key) })
			st.Count("reads")
		}
	}
}

func (st *Store) concurrentClerks(clients int) {
	least := int64(50)
	if st.onlyCourse() { // without those of quiesce
		least /= 2
	}
	st.AtLeast("operations", least)
	l := st.load(clients)
	others := st.all()[1:]
	st.changed((*Controller).Join, others...)
	st.changed((*Controller).Leave, others...)
	l.Finish(patience, healthy)
}

func waitForGroups(st *Store) {
	ks := st.write(20)
	down := func(group int, change func()) {
		st.crash(group)
		ended := st.Go("administrator", func(*sim.Actor) { change() })
		st.Sleep(2 * time.Second)
		st.Require(!ended(), "a change waits for all groups", "",
			"It has ended, and group %d was down all the time.", group)
		st.start(group)
		st.Require(st.Eventually(patience, ended), "a change ends", "",
			"%v after group %d came back, it has not.", patience, group)
	}
	down(1, func() { st.admin.Join(2) })
	down(2, func() { st.admin.Leave(1) })
	ks.check()
}

// recoverController is a test of part B, in which the course never reconnects a controller that
// was replaced. Unless the suite allows leaked goroutines, it is reconnected so that it can end.
func recoverController(st *Store) {
	st.partitionRecovery(3, 0, !st.onlyCourse() || !st.suite.MayLeak)
}

// partitionRecovery cuts controllers off while a group is down, so that they can't complete
// their changes. The next one must do it. Then the old one may come back.
func (st *Store) partitionRecovery(rounds, clients int, comesBack bool) {
	st.AtLeast("cut off", int64(rounds))
	ks := st.write(20)
	var l *versiontest.Running
	if clients > 0 {
		l = st.load(clients)
	}
	for range rounds {
		c := st.Controller()
		c.Init()
		before, over := st.admin.Query().Num, false
		ended := st.Go(c.Name, func(a *sim.Actor) {
			for !over {
				if c.Join(2) == nil {
					c.Leave(2)
				}
				a.Sleep(100 * time.Millisecond)
			}
		})
		st.Sleep(st.ms(300, 700))
		st.crash(1)
		st.Sleep(time.Second)
		st.isolate(c)
		st.Sleep(500 * time.Millisecond)
		st.start(1)
		next := st.Controller()
		st.within(patience, "a new controller completes every change", next.Init)
		config := next.Query()
		st.Require(config.Num > before, "a new controller completes every change", "",
			"Configuration %d was in force before, and is still.", before)
		over = true
		if comesBack {
			st.Heal()
			if !st.Eventually(patience, ended) { // the course does not wait for it
				st.ViolateBeyond("a change ends", "",
					"%s is connected again, and its change has not ended.", c.Name)
			}
		}
		ks.check()
	}
	if l != nil {
		l.Finish(patience, healthy)
	}
}

// isolate cuts a controller off until the world is healed.
func (st *Store) isolate(c *Controller) {
	st.Count("cut off")
	st.Inject(fault.Schedule{{Kind: "isolate", Nodes: []string{c.Name}}})
}

// rivals has controllers join and leave groups of their own.
func rivals(st *Store) {
	st.AtLeast("changes", 10)
	ks := st.write(20)
	var ended []func() bool
	for _, g := range st.all()[1:] {
		c := st.Controller()
		ended = append(ended, st.Go(fmt.Sprint("rival ", g), func(a *sim.Actor) {
			for range 5 {
				c.Init()
				if c.Join(g) == nil {
					c.Leave(g)
				}
				a.Sleep(50 * time.Millisecond)
			}
		}))
	}
	for i := range ended {
		st.await(4*patience, ended[i], "a change ends",
			contract.Say("four controllers compete"))
	}
	ks.check()
}

func partitionedJoin(st *Store) {
	ks := st.write(20)
	c := st.Controller()
	c.Init()
	st.crash(2)
	ended := st.Go(c.Name, func(*sim.Actor) { c.Join(2) })
	st.Sleep(time.Second)
	st.isolate(c)
	st.Sleep(time.Second)
	st.start(2)
	next := st.Controller()
	st.within(patience, "a new controller completes every change", next.Init)
	config := next.Query()
	st.Require(config.IsMember(2), "a new controller completes every change", "",
		"Group 2 has no shard: %v.", config)
	st.Heal()
	st.await(patience, ended, "a change ends", contract.Say("%s is connected again", c.Name))
	ks.check()
}
