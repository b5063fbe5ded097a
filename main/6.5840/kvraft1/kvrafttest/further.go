package kvrafttest

import (
	"time"

	"6.5840/versiontest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	replicas "6.824/raft/rsm/rsmtest"
)

// further returns the scenarios that the course does not have.
func further() []scenario {
	return []scenario{
		{
			Name: "TestLastCommands", Paper: "§5.3, §8", Seeds: 5, Run: lastCommands,
			Doc: "a leader's last commands reach the others, and then it is cut off: the next " +
				"leader commits them, so ErrWrongLeader does not mean that a put was not executed",
		}, {
			Name: "TestReadAtDeposedLeader", Paper: "§8", Run: readAtDeposedLeader,
			Seeds: 5, ForeignSeeds: 3,
			Doc: "a deposed leader does not know of its successor, and answers no reads",
		}, {
			Name: "TestCrashBeforeAnswer", Paper: "§8", Seeds: 5, Setup: setup{MaxRaftState: 500},
			Run: beforeAnswer,
			Doc: "leaders crash after they have executed a put and before they answer",
		}, {
			Name: "TestPowerFailures", Parts: replicas.AboutRestarts,
			Paper: "§5.4, §7",
			Seeds: 5, ForeignSeeds: 3,
			Setup: setup{MaxRaftState: 500}, Run: powerFailures,
			Doc: "all servers lose power again and again, with the writes that are not synced",
		}, {
			Name: "TestSwarm", Paper: "§5, §7, §8", Seeds: 10, Run: swarm,
			Setup: setup{MaxRaftState: 800, Varied: true},
			Doc: "a random mix of all faults, stragglers and old requests, with three or five " +
				"servers, with snapshots or without",
		},
	}
}

func lastCommands(s *Store) {
	const rounds = 4
	s.AtLeastInTen(versiontest.CountMaybe, 10)
	s.AtLeast(sim.CountOperations, 50)
	l := s.Load(versiontest.Load{Clients: 4, Keys: 8, Reads: 0.2})
	for range rounds {
		leader := s.elected()
		s.Inject(fault.Schedule{{Kind: fault.KindCut, For: 1500 * time.Millisecond,
			From: []string{"kv*"},
			To:   s.Names(leader)}})
		s.Sleep(time.Duration(20+s.rand.IntN(40)) * time.Millisecond)
		s.part(1400*time.Millisecond, leader)
		s.Sleep(2 * time.Second)
	}
	s.recover(l)
}

// readAtDeposedLeader has some clients that reach only the old leader, and read there, while
// others write at its successor.
func readAtDeposedLeader(s *Store) {
	s.AtLeast(sim.CountOperations, 100)
	for range 4 {
		old := s.elected()
		others := []int{(old + 1) % 3, (old + 2) % 3}
		read := s.Load(versiontest.Load{Keys: 1, Reads: 1, Gap: 5 * time.Millisecond,
			Prepare: func(k *versiontest.Client) { s.only(k, old) }})
		s.Sleep(100 * time.Millisecond)
		s.part(1500*time.Millisecond, old)
		write := s.Load(versiontest.Load{Keys: 1, Reads: 0.1,
			Prepare: func(k *versiontest.Client) { s.only(k, others...) }})
		s.Sleep(2 * time.Second)
		s.Heal()
		read.Finish(versiontest.Patience, healthy)
		write.Finish(versiontest.Patience, healthy)
	}
}

func beforeAnswer(s *Store) {
	s.AtLeast(sim.CountOperations, 50)
	s.AtLeast(trace.KindCrash, 5)
	l := s.Load(versiontest.Load{Clients: 4, Keys: 2, Reads: 0.2})
	for range 5 {
		leader := s.elected()
		// The leader executes requests, but clients don't hear from it any more. Then it crashes.
		s.Inject(fault.Schedule{{Kind: fault.KindCut, For: 500 * time.Millisecond,
			From: s.Names(leader), To: []string{"client*"}}})
		s.Sleep(time.Duration(2+s.rand.IntN(30)) * time.Millisecond)
		s.Crash(leader)
		s.Sleep(time.Duration(400+s.rand.IntN(600)) * time.Millisecond)
		s.Start()
	}
	s.recover(l)
}

func powerFailures(s *Store) {
	s.AtLeast(sim.CountOperations, 50)
	s.AtLeast(trace.KindCrash, 15)
	l := s.Load(versiontest.Load{Clients: 4, Reads: 0.2})
	for range 6 {
		s.elected()
		s.Sleep(time.Duration(100+s.rand.IntN(700)) * time.Millisecond)
		s.Crash()
		s.Start()
	}
	s.recover(l)
	s.CheckSizes(s.limit)
}

func swarm(s *Store) {
	s.AtLeastInTen(sim.CountOperations, 200)
	s.AtLeastInTen(countFaults, 10)
	r := s.Rand("swarm")
	l := s.Load(versiontest.Load{Clients: 1 + r.IntN(3), Keys: 1 + r.IntN(6),
		Reads: 0.1 + 0.6*r.Float64(), Gap: time.Duration(20+r.IntN(100)) * time.Millisecond})
	schedule := fault.VariedSwarm(r, s.Servers, replicas.MixSpan, 6,
		versiontest.Generators(s.suite)...)
	s.Add(countFaults, int64(len(schedule)))
	s.Inject(schedule)
	mix := s.Mix([]string{"key0", "key1", "a", "b"}, s.limit, s.Replicas)
	mix.Run()
	s.recover(l)
	mix.Verify()
}
