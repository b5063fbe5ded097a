package kvrafttest

import (
	"fmt"
	"slices"
	"time"

	"6.5840/internal/bound"
	"6.5840/kvsrv1/rpc"
	"6.5840/versiontest"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	replicas "6.824/raft/rsm/rsmtest"
)

// course returns the course's scenarios. Most follow one recipe: see mix.
func course() []scenario {
	const limit = 1000
	mixed := func(name, doc string, snapshots int, m mix) scenario {
		servers := 5
		if m.clients == 15 {
			servers = 7
		}
		sc := scenario{Name: name, Doc: doc, Paper: "§8", Course: true,
			Setup: setup{Servers: servers, MaxRaftState: snapshots},
			Run:   func(s *Store) { m.run(s) }}
		sc.Stalls = m.stalls
		if m.crash {
			sc.Parts = replicas.AboutRestarts
		}
		if snapshots > 0 {
			sc.Parts = replicas.AboutSnapshots
		}
		return sc
	}
	return []scenario{
		mixed("TestBasic4B", "one client", 0, mix{clients: 1}),
		{Name: "TestSpeed4B", Paper: "§8", Course: true, Run: speed,
			Doc: "hundreds of puts, one after the other, take at most 33 ms each on average"},
		mixed("TestConcurrent4B", "many clients", 0, mix{clients: 5, stalls: sim.BriefStalls}),
		mixed("TestUnreliable4B", "many clients, lost messages", 0,
			mix{clients: 5, unreliable: true}),
		{Name: "TestOnePartition4B", Paper: "§5.2, §8", Course: true, Setup: setup{Servers: 5},
			Run: onePartition,
			Doc: "a majority goes on, and a minority completes nothing until the partition ends"},
		mixed("TestManyPartitionsOneClient4B", "changing partitions, one client", 0,
			mix{clients: 1, partitions: true}),
		mixed("TestManyPartitionsManyClients4B", "changing partitions, many clients", 0,
			mix{clients: 5, partitions: true}),
		mixed("TestPersistOneClient4B", "all servers restart, one client", 0,
			mix{clients: 1, crash: true}),
		mixed("TestPersistConcurrent4B", "all servers restart, many clients", 0,
			mix{clients: 5, crash: true, stalls: sim.BriefStalls}),
		mixed("TestPersistConcurrentUnreliable4B",
			"all servers restart, lost messages, many clients",
			0, mix{clients: 5, crash: true, unreliable: true, stalls: sim.BriefStalls}),
		mixed("TestPersistPartition4B", "all servers restart, changing partitions, many clients",
			0,
			mix{clients: 5, crash: true, partitions: true}),
		mixed("TestPersistPartitionUnreliable4B",
			"all servers restart, lost messages, changing partitions, many clients", 0,
			mix{clients: 5, crash: true, partitions: true, unreliable: true}),
		mixed("TestPersistPartitionUnreliableLinearizable4B",
			"all servers restart, lost messages, changing partitions, "+
				"7 servers, 15 clients and many keys", 0,
			mix{clients: 15, keys: 15, crash: true, partitions: true, unreliable: true}),
		{Name: "TestSnapshotRPC4C", Parts: replicas.AboutSnapshots,
			Paper: "§7", Course: true, Setup: setup{MaxRaftState: limit},
			Run: snapshotRPC,
			Doc: "a server that was cut off gets a snapshot, since the log is gone, and then " +
				"serves as well as the others"},
		{Name: "TestSnapshotSize4C", Parts: replicas.AboutSnapshots,
			Paper: "§7", Course: true, Setup: setup{MaxRaftState: limit},
			Run: snapshotSize,
			Doc: "after 800 small operations the snapshot has at most 500 bytes, and the Raft " +
				"state at most 8 times maxraftstate"},
		{Name: "TestSpeed4C", Parts: replicas.AboutSnapshots,
			Paper: "§8", Course: true, Setup: setup{MaxRaftState: limit},
			Run: speed,
			Doc: "with snapshots, hundreds of puts, one after the other, " +
				"take at most 33 ms each on average"},
		mixed("TestSnapshotRecover4C", "all servers restart from snapshots, one client", limit,
			mix{clients: 1, crash: true}),
		mixed("TestSnapshotRecoverManyClients4C", "all servers restart from snapshots, 20 clients",
			limit, mix{clients: 20, crash: true}),
		mixed("TestSnapshotUnreliable4C", "snapshots, lost messages, many clients", limit,
			mix{clients: 5, unreliable: true}),
		mixed("TestSnapshotUnreliableRecover4C",
			"all servers restart from snapshots, lost messages, many clients", limit,
			mix{clients: 5, crash: true, unreliable: true}),
		mixed("TestSnapshotUnreliableRecoverConcurrentPartition4C", "all servers restart from "+
			"snapshots, lost messages, changing partitions, many clients", limit,
			mix{clients: 5, crash: true, partitions: true, unreliable: true,
				stalls: sim.BriefStalls}),
		mixed("TestSnapshotUnreliableRecoverConcurrentPartitionLinearizable4C",
			"all servers restart from snapshots, lost messages, changing partitions, "+
				"7 servers, 15 clients and many keys", limit,
			mix{clients: 15, keys: 15, crash: true, partitions: true, unreliable: true,
				stalls: sim.BriefStalls}),
	}
}

const mostArrive = "four of five messages arrive"

func (s *Store) asCourse() bool { return s.suite.AsCourse(s.Clients.World) }

// mix is the recipe of most of the course's scenarios. In each round, clients put and get,
// perhaps while partitions come and go; then all servers may crash and restart. In the course's
// tests, the clients have their answers by then; our own store must also survive without that.
type mix struct {
	clients, keys                 int
	unreliable, crash, partitions bool
	stalls                        sim.Stalls
}

func (m mix) run(s *Store) {
	const span, pause = time.Second, time.Second
	onlyCourse := s.suite.OnlyCourse(s.Clients.World)
	asCourse := s.asCourse()
	rounds := 2
	down := 200 * time.Millisecond
	if asCourse {
		rounds, down = 3, time.Second
		if m.keys > 0 {
			m.keys = 100
		}
	}
	enough := int64(10 * m.clients)
	s.AtLeast(sim.CountOperations, enough)
	if m.unreliable {
		s.AtLeast(trace.KindDropped, 5)
	}
	if m.crash {
		s.AtLeast(trace.KindCrash, int64(rounds*len(s.Servers)))
	}
	// Tiny limits let few operations through, so our own store may need further rounds.
	needsMore := func() bool { return !s.suite.Foreign && s.Counter(sim.CountOperations) < enough }
	for round := 0; round < rounds || (round < 2*rounds && needsMore()); round++ {
		// The course's clients also meet the election. But if many pile up on one key meanwhile,
		// linearizability takes too long to decide.
		if !asCourse || (m.keys == 0 && m.clients > 5) {
			s.elected()
		}
		s.Unreliable(m.unreliable)
		l := s.Load(versiontest.Load{Clients: m.clients, Keys: max(m.keys, 1),
			Gap: time.Duration(20+5*m.clients) * time.Millisecond, PutFirst: onlyCourse})
		if asCourse { // so that a slow election does not use up the round
			s.elected()
		}
		if m.partitions {
			for range 2 {
				var part []int
				for i := range s.Servers {
					if s.rand.IntN(2) == 0 {
						part = append(part, i)
					}
				}
				s.part(pause, part...)
				s.Sleep(pause + time.Duration(s.rand.IntN(200))*time.Millisecond)
			}
		}
		s.Sleep(span)
		if asCourse && m.unreliable {
			l.Finish(time.Minute, mostArrive)
		}
		if m.crash {
			if onlyCourse {
				s.recover(l)
			}
			s.Crash()
			s.Sleep(down)
			s.Start()
		}
		s.recover(l)
		s.CheckSizes(s.limit)
	}
	if onlyCourse && m.crash { // nobody has asked since the last restart
		k := s.Client()
		s.Expect(versiontest.Patience, healthy, func() { k.Get("key0") })
	}
	if !m.unreliable && !m.crash && !m.partitions {
		s.CheckAllAcknowledged()
	}
}

func speed(s *Store) {
	const most = 100 * time.Millisecond / 3
	puts := 200
	if s.asCourse() {
		puts = 1000
		s.Count(contract.Timed)
	}
	if s.suite.OnlyCourse(s.Clients.World) {
		labtest.LocalLinks(s.Clients.World)
	}
	k := s.Client()
	s.Expect(versiontest.Patience, healthy, func() {
		if s.asCourse() {
			k.Get("x")
		}
		k.Put("x", k.Value(), 0)
	})
	var took time.Duration
	s.Expect(versiontest.Patience, healthy, func() {
		began := s.Now()
		for range puts {
			k.Put("x", k.Value(), k.Known("x"))
		}
		took = (s.Now() - began) / time.Duration(puts)
		k.Get("x")
	})
	if took > most && !(s.asCourse() && labtest.BadLuck(s.Clients.World)) {
		s.FailCheck(replicas.CheckOperationsAreFast,
			"A put took %v on average, more than %v. Does the leader wait for its next heartbeat?",
			took, most.Truncate(time.Millisecond))
	}
	if s.asCourse() {
		s.CheckAllAcknowledged()
	}
	s.CheckSizesBeyond(s.limit)
}

func onePartition(s *Store) {
	const when = "three of five servers are connected"
	s.Unreliable(s.asCourse())
	k := s.Client()
	s.Expect(versiontest.Patience, mostArrive, func() { k.Put("1", k.Value(), 0) })
	leader := s.elected()
	minority := []int{leader, (leader + 1) % 5}
	majority := []int{(leader + 2) % 5, (leader + 3) % 5, (leader + 4) % 5}
	s.part(0, minority...)
	in := s.Client()
	put := s.Client()
	get := s.Client()
	s.only(in, majority...)
	s.only(put, minority...)
	s.only(get, minority...)
	s.Expect(versiontest.Patience, when, func() {
		in.Get("1")
		in.Put("1", in.Value(), in.Known("1"))
	})
	wrote := s.Go(put.Name, func(*sim.Actor) {
		for version := rpc.Tversion(2); put.Put("1", put.Value(), version) != rpc.OK; {
			version++
		}
	})
	read := s.Go(get.Name, func(*sim.Actor) { get.Get("1") })
	s.Sleep(time.Second)
	if wrote() || read() {
		s.FailCheck(replicas.CheckMinorityCompletesNothing,
			"Two of five servers are cut off from the others, so they must not answer clients. "+
				"But they have (Put answered: %t, Get answered: %t).", wrote(), read())
	}
	s.Expect(versiontest.Patience, when, func() {
		in.Get("1")
		in.Put("1", in.Value(), in.Known("1"))
	})
	s.Heal()
	healed := s.Now()
	if !bound.Met(s.suite, s.Clients.World, 4*time.Second, wrote) ||
		!s.Eventually(versiontest.Patience, func() bool { return wrote() && read() }) {
		s.FailCheck(replicas.CheckCompletesAfterHealing,
			"A Put and a Get were sent to the minority of a partition. %v after the partition "+
				"ended, a client still waits (Put answered: %t, Get answered: %t).",
			(s.Now() - healed).Round(time.Second), wrote(), read())
	}
	s.Unreliable(false)
	s.Expect(versiontest.Patience, healthy, func() { k.Get("1") })
}

func snapshotRPC(s *Store) {
	const away, when = 2, "two of three servers are connected"
	s.AtLeast(sim.CountOperations, 60)
	k := s.Client()
	s.Expect(versiontest.Patience, healthy, func() { k.Put("a", k.Value(), 0) })
	s.part(0, away)
	two := s.Client()
	s.only(two, 0, 1)
	s.Expect(versiontest.Patience, when, func() {
		for i := range 50 {
			two.Put(fmt.Sprint(i), two.Value(), 0)
		}
	})
	s.Sleep(time.Second)
	s.CheckSizes(s.limit)
	s.Heal()
	s.part(0, 1) // now a majority needs the server that was away
	other := s.Client()
	s.only(other, 0, away)
	s.Expect(versiontest.Patience, when, func() {
		for _, key := range []string{"a", "1", "49"} {
			other.Get(key)
			other.Put(key, other.Value(), other.Known(key))
		}
	})
	s.Heal()
	s.Expect(versiontest.Patience, healthy, func() {
		k.Get("1")
		k.Put("e", k.Value(), 0)
		k.Get("e")
	})
}

func snapshotSize(s *Store) {
	const rounds, most = 200, 500
	k := s.Client()
	s.Expect(versiontest.Patience, healthy, func() {
		for i := range 2 * rounds {
			k.Put("x", fmt.Sprint(i%2), k.Known("x")) // one byte, as in the course
			k.Get("x")
		}
	})
	s.CheckSizes(s.limit)
	if size := slices.Max(s.SnapshotSizes()); size > most || size == 0 {
		violate := s.FailCheck
		if size == 0 {
			violate = s.FailBeyond
		}
		violate(replicas.CheckSnapshotsAreSmall,
			"There is one key. After 800 small operations, a snapshot has %d bytes instead of "+
				"1 to %d.",
			size, most)
	}
}
