package shardtest

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"6.5840/internal/bound"
	"6.5840/kvsrv1/rpc"
	"6.5840/shardkv1/shardcfg"
	tester "6.5840/tester1"
	"6.5840/versiontest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
)

var (
	onlyControllerDecides = checks.Add(sim.Check{
		Name: "the only controller decides",
		Kind: contract.Safety,
		Act:  &sim.Act{Func: "ChangeConfigTo"},
	})
	eachGroupServesOwnShards = checks.Add(sim.Check{
		Name:     "each group serves its own shards",
		Kind:     contract.Safety,
		Scripted: true,
	})
	groupHasLeader = checks.Add(sim.Check{
		Name: "a group has a leader",
		Kind: contract.Liveness,
	})
	snapshotHasKeys = checks.Add(sim.Check{
		Name: "a snapshot has the keys",
		Kind: contract.Safety,
	})
)

// fromCourse returns the course's scenarios. Their clients stop when the changes are over, since a
// minute in which nothing new happens finds nothing.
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
		Doc:   "eight groups join one by one, and leave, on an unreliable network",
	}, {
		Name: "TestShutdown5A", Parts: rsmtest.AboutRestarts,
		Run: shutdown,
		Doc: "all groups restart",
	}, {
		Name: "TestProgressShutdown5A", Run: progressShutdown, Setup: setup{Groups: 5},
		Doc: "groups that run serve their shards, whatever the others do",
	}, {
		Name: "TestProgressJoin5A", Run: progressJoin, Setup: setup{Groups: 5},
		Doc: "shards that don't move are served while others do",
	}, {
		Name: "TestOneConcurrentClerkReliable5A", Run: concurrent(1),
		Setup:  setup{Groups: 9, ConfirmOnOneKey: true},
		Stalls: sim.BriefStalls,
		Doc:    "a client puts while groups join and leave",
	}, {
		Name: "TestManyConcurrentClerkReliable5A", Run: concurrent(10),
		Setup:  setup{Groups: 9, ConfirmOnOneKey: true},
		Stalls: sim.BriefStalls,
		Doc:    "ten clients put while groups join and leave",
	}, {
		Name: "TestOneConcurrentClerkUnreliable5A", Run: concurrent(1),
		Setup: setup{Groups: 9, Unreliable: true, ConfirmOnOneKey: true}, Stalls: sim.BriefStalls,
		Doc: "a client puts while groups join and leave, on an unreliable network",
	}, {
		Name: "TestManyConcurrentClerkUnreliable5A", Run: concurrent(10),
		Setup: setup{Groups: 9, Unreliable: true, ConfirmOnOneKey: true}, Stalls: sim.BriefStalls,
		Doc: "ten clients put while groups join and leave, on an unreliable network",
	}, {
		Name: "TestJoinLeave5B", Run: waitForGroups, Setup: setup{Groups: 2},
		Doc: "a change waits for a group that is down",
	}, {
		Name: "TestRecoverCtrler5B", Run: recoverController, Setup: setup{Groups: 1},
		Doc: "a controller loses its connection in the middle of a change, and the next one " +
			"completes it",
	}, {
		Name: "TestConcurrentReliable5C", Run: rivals, Setup: setup{Groups: 1},
		Stalls: sim.BriefStalls,
		Doc:    "four controllers compete",
	}, {
		Name: "TestAcquireLockConcurrentUnreliable5C", Run: rivals,
		Setup: setup{Groups: 1, Unreliable: true}, Stalls: sim.BriefStalls,
		Doc: "four controllers compete on an unreliable network",
	}, {
		Name: "TestPartitionControllerJoin5C", Run: partitionedJoin, Setup: setup{Groups: 2},
		Doc: "a controller that was cut off while a group joined comes back when that is done",
	}, {
		Name: "TestPartitionRecoveryReliableNoClerk5C", Run: partitions(5, 0), ForeignSeeds: 1,
		Setup: setup{Groups: 1},
		Doc:   "controllers lose their connections and come back, and no key is lost",
	}, {
		Name: "TestPartitionRecoveryUnreliableNoClerk5C", Run: partitions(3, 0), ForeignSeeds: 1,
		Setup: setup{Groups: 1, Unreliable: true},
		Doc: "on an unreliable network, controllers lose their connections and come back, " +
			"and no key is lost",
	}, {
		Name: "TestPartitionRecoveryReliableClerks5C", Run: partitions(5, 5),
		Setup: setup{Groups: 1, ConfirmOnOneKey: true},
		Doc:   "controllers lose their connections and come back, and clients go on",
	}, {
		Name: "TestPartitionRecoveryUnreliableClerks5C", Run: partitions(3, 5),
		Setup: setup{Groups: 1, Unreliable: true, ConfirmOnOneKey: true},
		Doc: "on an unreliable network, controllers lose their connections and come back, " +
			"and clients go on",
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

// oneKey is the counter of a run that confirms a failure: see [labtest.Scenario.Confirm].
const oneKey = "clients on the course's key"

// load starts clients that compete for two keys of each shard. The course's have one key and no
// pause, so they find less: they seldom miss a move, and then ask a group that has left.
func (st *Store) load(clients int) *versiontest.Running {
	if st.Counter(oneKey) > 0 {
		return st.Load(versiontest.Load{Clients: clients, Keys: 1, Prefix: "k",
			Gap: time.Duration(clients) * time.Millisecond, PutFirst: true})
	}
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
			if ks.client.Put(key, ks.client.Value()+st.filler(size), 0) == rpc.ErrMaybe {
				ks.client.Get(key)
			}
		}
	})
	if st.suite.AsCourse(st.World) {
		ks.check()
	}
	return ks
}

// filler returns the rest of a value. The course's values are random, so they hardly compress.
func (st *Store) filler(size int) string {
	letters := []byte(strings.Repeat("x", size))
	if st.suite.AsCourse(st.World) {
		for i := range letters {
			letters[i] = byte('a' + st.rand.IntN(26))
		}
	}
	return string(letters)
}

// check reads all keys. The client knows what they must be.
func (ks *keySet) check() { ks.st.Expect(patience, healthy, ks.read) }

func (ks *keySet) read() {
	for _, key := range ks.keys {
		ks.client.Get(key)
	}
}

// in returns the keys of some shards.
func (ks *keySet) in(shards func(shardcfg.Tshid) bool) *keySet {
	return &keySet{ks.st, ks.client, slices.DeleteFunc(slices.Clone(ks.keys),
		func(key string) bool { return !shards(shardcfg.Key2Shard(key)) })}
}

// changed has the administrator join or leave groups one by one, and checks that each change
// takes effect.
func (st *Store) changed(change func(*Controller, int) *shardcfg.ShardConfig, groups ...int) {
	for _, g := range groups {
		st.decide(st.admin, change, g)
		st.Sleep(100 * time.Millisecond)
	}
}

// decide has a controller without rivals make a change, and checks that it takes effect.
func (st *Store) decide(c *Controller, change func(*Controller, int) *shardcfg.ShardConfig,
	g int) {
	var next, now *shardcfg.ShardConfig
	st.within(patience, changeEnds, func() {
		next = change(c, g)
		now = c.Query()
	})
	st.inForce(next, now, g)
}

// inForce checks that the configuration now is next, in which a group has joined or left.
func (st *Store) inForce(next, now *shardcfg.ShardConfig, g int) {
	violate := st.FailAndExit
	gid := tester.Tgid(g)
	if next != nil && now.Num == next.Num && now.IsMember(gid) == next.IsMember(gid) {
		violate = st.FailBeyond // the course compares no more
	}
	if next != nil && now.Num != next.Num {
		violate(onlyControllerDecides,
			"ChangeConfigTo has returned for configuration %d, but configuration %d is in force.",
			next.Num, now.Num)
	} else if next == nil || now.String() != next.String() {
		violate(onlyControllerDecides, "%sAfter ChangeConfigTo(%v), configuration %v is in force.",
			contract.Difference(now, next), next, now)
	}
}

// sharded checks that each group serves its own shards, and no other group does: while some are
// down, requests for their shards wait, and all others are answered.
// The course only asks that some request waits.
func (ks *keySet) sharded(down ...int) {
	st := ks.st
	config := st.admin.Query()
	st.crash(down...)
	var ended []func() bool
	var clients []string
	for _, key := range oneOfEach() {
		k := st.Client()
		clients = append(clients, k.Name)
		ended = append(ended, st.Go(k.Name, func(*sim.Actor) { k.Get(key) }))
	}
	st.Sleep(2 * time.Second)
	for i := range ended {
		owner := int(config.Shards[i])
		violate := st.FailBeyond
		if sim.Ended(ended) {
			violate = st.FailAndExit
		}
		if ended[i]() == slices.Contains(down, owner) {
			got := contract.Say("%s has waited 2 s for an answer about it", clients[i])
			if ended[i]() {
				got = contract.Say("%s has got an answer about it", clients[i])
			}
			violate(eachGroupServesOwnShards,
				"The groups %v are down. Shard %d belongs to group %d, and %s.",
				down, i, owner, got)
		}
	}
	st.start(down...)
	ks.check()
	for i := range ended {
		if !st.Eventually(patience, ended[i]) {
			st.FailBeyond(rsmtest.CheckOperationsAreAnswered,
				"The groups %v run again, and a request for shard %d is not answered.", down, i)
			return
		}
	}
}

func initQuery(st *Store) {
	config := st.admin.Query()
	st.Ensure(config.Num == 1 && config.Shards[0] == shardcfg.Gid1 && len(config.Groups) == 1,
		configIsAsStored, "%v", config)
}

func oneGroup(st *Store) {
	ks := st.write(20)
	ks.check()
	leader, _, found := st.groups[1].LeaderNow()
	st.Ensure(found, groupHasLeader,
		"Group 1 has answered clients, but none of its servers says that it is the leader.")
	st.Inject(fault.Schedule{{Kind: fault.KindCrash, Nodes: st.groups[1].Names(leader)}})
	ks.check()
}

func join(st *Store) {
	ks := st.write(20)
	st.joins(2)
	ks.sharded(1)
	ks.sharded(2)
}

func deletes(st *Store) {
	const size = 1000
	ks := st.write(size - len("<0.10>")) // which begins a value
	snapshot := func(g int) int { return slices.Max(st.groups[g].SnapshotSizes()) }
	before := st.groups[1].Stored()
	first := snapshot(1)
	st.joins(2)
	for range 5 { // so that all servers make a snapshot
		ks.check()
	}
	// Logs, and what servers remember of clients, may take half the bytes of the keys that moved.
	most := before + perGroup*len(ks.keys)/2*size/2
	violate := st.FailAndExit
	if st.suite.AsCourse(st.World) { // which looks only at snapshots, and has longer logs
		most = most + 2*perGroup*courseMaxRaftState
		violate = st.FailBeyond
		const growth = 10_000
		st.Ensure(snapshot(1)+snapshot(2) <= first+growth, movedShardsAreDeleted,
			"The snapshot of one group had %d bytes, and now those of two have %d; the limit "+
				"is %d.", first, snapshot(1)+snapshot(2), first+growth)
		if first < len(ks.keys)*size/4 { // too few even if it is old and compressed
			st.FailBeyond(snapshotHasKeys,
				"Group 1 had %d keys of %d bytes, and its snapshot had %d bytes.", len(ks.keys),
				size, first)
		}
	}
	if after := st.groups[1].Stored() + st.groups[2].Stored(); after > most {
		violate(movedShardsAreDeleted,
			"%d keys of %d bytes took %d bytes on the disks of one group, and now take %d on "+
				"those of two; the limit is %d.", len(ks.keys), size, before, after, most)
	}
}

func joinLeave(st *Store) {
	ks := st.write(20)
	st.joins(2)
	ks.sharded(1)
	st.leaves(st.admin, 1)
	ks.check()
	st.joins(1)
	ks.check()
	ks.sharded(2)
}

var eightGroups = []int{2, 3, 4, 5, 6, 7, 8, 9}

func manyGroups(st *Store) {
	ks := st.write(20)
	st.joins(eightGroups...)
	ks.sharded(2)
	st.leaves(st.admin, eightGroups...)
	ks.check()
}

func shutdown(st *Store) {
	ks := st.write(20)
	st.joins(2, 3)
	ks.sharded(2)
	st.crash(st.all()...)
	st.start(st.all()...)
	ks.check()
}

func progressShutdown(st *Store) {
	ks := st.write(20)
	st.joins(2, 3, 4, 5)
	config := st.admin.Query()
	served := ks.in(func(s shardcfg.Tshid) bool { return config.Shards[s] >= 4 })
	st.crash(2, 3)
	bound.LocalLinks(st.suite, st.World)
	ended := st.Go(ks.client.Name, func(*sim.Actor) { served.read() })
	st.Ensure(bound.Met(st.suite, st.World, 2*time.Second, ended) &&
		st.Eventually(patience, ended),
		rsmtest.CheckOperationsAreAnswered.Citing("the course's bound"),
		"Groups 2 and 3 are down. A client has not read %d keys of groups 4 and 5 within 2 s.",
		len(served.keys))
	st.Net().SetDefault(fault.Healthy) // clients that retry without a pause cost less there
	ks.sharded(2, 3)
}

// progressJoin has groups join and leave. A client reads the shards that stay at the groups which
// hand others over.
func progressJoin(st *Store) {
	const span, least = 4 * time.Second, 100
	st.AtLeast(countReads, least)
	ks := st.write(20)
	st.joins(2, 3, 4, 5)
	with := st.admin.Query().Copy()
	with.JoinBalance(map[tester.Tgid][]string{6: nil})
	without := with.Copy()
	without.LeaveBalance([]tester.Tgid{6})
	involved := map[tester.Tgid]bool{}
	for s, gid := range without.Shards {
		involved[gid] = involved[gid] || with.Shards[s] != gid
	}
	stable := ks.in(func(s shardcfg.Tshid) bool {
		return involved[with.Shards[s]] && with.Shards[s] == without.Shards[s]
	})
	bound.LocalLinks(st.suite, st.World)
	began := st.Now()
	ended := st.Go("administrator", func(a *sim.Actor) {
		for a.Now() < began+span {
			st.admin.churn(a)
		}
	})
	for reads := 0; reads < least || st.Now() < began+span; {
		st.Expect(time.Second, "the shard does not move", stable.read)
		st.Add(countReads, int64(len(stable.keys)))
		reads += len(stable.keys)
		took := st.Now() - began
		inTime := func() bool { return took < span || (reads >= least && took < 2*span) }
		st.Ensure(bound.Met(st.suite, st.World, 0, inTime),
			rsmtest.CheckOperationsAreAnswered.Citing("the course's bound"),
			"While groups joined and left, %d reads of shards that don't "+
				"move took %v. The course asks for %d in %v, and waits %v for the last one.",
			reads, took.Truncate(time.Millisecond), least, span, 2*span)
		if reads >= least { // more would only cost time
			st.Net().SetDefault(fault.Healthy)
			st.Sleep(100 * time.Millisecond)
		}
	}
	st.await(patience, ended, changeEnds, contract.Term(healthy))
}

func (st *Store) concurrentClerks(clients int) {
	least := int64(50)
	if st.onlyCourse() { // without those of quiesce
		least /= 2
	}
	st.AtLeast(sim.CountOperations, least)
	l := st.load(clients)
	st.joins(eightGroups...)
	st.leaves(st.admin, eightGroups...)
	l.Finish(patience, healthy)
}

func waitForGroups(st *Store) {
	const limit = 2*time.Second - betweenChanges // the course's pause counts against its bound
	ks := st.write(20)
	down := func(group int, away time.Duration, change func(int) *shardcfg.ShardConfig, of int) {
		st.crash(group)
		var next *shardcfg.ShardConfig
		ended := st.Go("administrator", func(*sim.Actor) { next = change(of) })
		st.Sleep(away)
		st.Ensure(!ended(), changeWaitsForAllGroups,
			"ChangeConfigTo has returned, although it needs group %d, which was down all the "+
				"time.", group)
		st.launch(group)
		bound.LocalLinks(st.suite, st.World)
		const late = "%v after group %d came back, ChangeConfigTo has not returned."
		st.Ensure(bound.Met(st.suite, st.World, limit, ended),
			changeEnds.Citing("the course's bound"), late, limit, group)
		st.Net().SetDefault(fault.Healthy)
		st.Ensure(st.Eventually(patience, ended), changeEnds, late, patience, group)
		st.inForce(next, st.admin.Query(), of)
	}
	away := 2 * time.Second
	if st.suite.AsCourse(st.World) { // there, both groups elect their leaders at the same time
		away = 0
	}
	st.launch(2)
	down(1, away, st.admin.Join, 2)
	st.Sleep(betweenChanges)
	down(2, 2*time.Second, st.admin.Leave, 1)
	st.retire(1)
	ks.check()
}

// recoverController is a test of part B, in which the course never reconnects a controller that
// was replaced. Unless the suite allows leaked goroutines, it is reconnected so that it can end.
func recoverController(st *Store) {
	st.partitionRecovery(5, 0, !st.onlyCourse() || !st.suite.MayLeak)
}

// partitionRecovery cuts controllers off while a group is down, so that they can't complete
// their changes. The next one must do it. Then the old one may come back.
func (st *Store) partitionRecovery(rounds, clients int, comesBack bool) {
	st.AtLeast(countCutOff, int64(rounds))
	ks := &keySet{st: st}
	var l *versiontest.Running
	if clients > 0 {
		l = st.load(clients)
	} else {
		ks = st.write(20)
	}
	var old []*Controller
	var ended []func() bool
	for range rounds {
		c := st.Controller()
		st.within(patience, newControllerRecovers, c.Init)
		before := st.admin.Query().Num
		var stored atomic.Int64 // c's goal when a put of c last reached the store
		st.OnEvent(func(e sim.Event) {
			if e.Node == c.Name && e.Kind == trace.KindDelivered && kindOf(e.Method) == "Put" {
				stored.Store(c.goal.Load())
			}
		})
		var over atomic.Bool
		old, ended = append(old, c), append(ended, st.Go(c.Name, func(a *sim.Actor) {
			for !over.Load() {
				c.churn(a)
			}
		}))
		st.Sleep(st.ms(1000, 1400))
		st.crash(1)
		st.Sleep(time.Second)
		st.isolate(c)
		over.Store(true)
		if comesBack {
			st.Sleep(time.Second)
		}
		st.start(1)
		next := st.Controller()
		st.within(patience, newControllerRecovers, next.Init)
		config := next.Query()
		st.Ensure(config.Num > before && int64(config.Num) >= stored.Load(), newControllerRecovers,
			"A new controller has not completed the interrupted change: Query returns "+
				"configuration %d.", config.Num)
		// With many lost messages, a second may be too short for c to store its goal.
		inTime := func() bool { return int64(config.Num) >= c.goal.Load() }
		st.Ensure(inTime() || (st.setup.Unreliable && bound.Met(st.suite, st.World, 0, inTime)),
			newControllerRecovers,
			"%s had not stored its goal, configuration %d, when it was cut off.", c.Name,
			c.goal.Load())
		if g := slices.Max(config.Shards[:]); g != shardcfg.Gid1 {
			st.leaves(next, int(g))
		}
		if comesBack {
			st.reconnect()
			st.Sleep(100 * time.Millisecond)
		}
		ks.check()
	}
	if l != nil {
		l.Finish(patience, healthy)
	}
	if !comesBack {
		return
	}
	st.Heal()
	for i, c := range old {
		if !st.Eventually(patience, ended[i]) { // the course does not wait for it
			st.FailBeyond(changeEnds,
				"%s is connected again, and its change has not ended.", c.Name)
			return
		}
	}
}

// isolate cuts a controller off until the world is healed.
func (st *Store) isolate(c *Controller) {
	st.Count(countCutOff)
	st.Inject(fault.Schedule{{Kind: fault.KindIsolate, Nodes: []string{c.Name}}})
}

// rivals has controllers join and leave groups of their own.
func rivals(st *Store) {
	st.AtLeast(countChanges, 10)
	ks := st.write(20)
	var ended []func() bool
	for i := range 4 {
		c := st.Controller()
		ended = append(ended, st.Go(fmt.Sprint("rival ", i), func(a *sim.Actor) {
			for range 5 {
				c.Init()
				c.churn(a)
			}
		}))
	}
	for i := range ended {
		st.await(4*patience, ended[i], changeEnds, contract.Say("four controllers compete"))
	}
	ks.check()
}

func partitionedJoin(st *Store) {
	ks := st.write(20)
	c := st.Controller()
	c.Init()
	st.launch(2)
	st.crash(2)
	ended := st.Go(c.Name, func(*sim.Actor) { c.Join(2) })
	st.Sleep(time.Second)
	st.isolate(c)
	st.Sleep(time.Second)
	st.start(2)
	next := st.Controller()
	st.within(patience, newControllerRecovers, next.Init)
	config := next.Query()
	st.Ensure(config.IsMember(2), newControllerRecovers, "Group 2 has no shard: %v.", config)
	st.Heal()
	st.await(patience, ended, changeEnds, contract.Say("%s is connected again", c.Name))
	st.Sleep(time.Second)
	ks.check()
}
