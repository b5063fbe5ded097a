package main

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/kvraft/kvtest"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/tier"
	"6.824/raft"
	"6.824/raft/rafttest"
	"6.824/shardkv"
	"6.824/shardkv/shardtest"
)

// The course's tests, on code for the course, have the course's faults and bounds.

type suiteOf = func(...labtest.Option) *labtest.Suite

func firstSeed(t *testing.T, s *labtest.Suite, test string) *sim.Outcome {
	i := slices.IndexFunc(s.Scenarios, func(sc labtest.Scenario) bool { return sc.Name == test })
	o := sim.Run(t, sim.Config{Scenario: test, Seed: 1, Limit: time.Hour, Patience: time.Minute,
		MayLeak: true}, s.Scenarios[i].Run)
	require.Empty(t, o.Frozen)
	return o
}

// lateRaft takes no command before a time.
type lateRaft struct {
	*raft.Raft
	ready time.Time
}

func (r lateRaft) Start(command any) (int, int, bool) {
	if time.Now().Before(r.ready) {
		return 0, 0, false
	}
	return r.Raft.Start(command)
}

func raftLateBy(d time.Duration) suiteOf {
	type Raft struct{ lateRaft } // the name of its service
	return func(opts ...labtest.Option) *labtest.Suite {
		return rafttest.Suite(rafttest.Implementation[*Raft]{Make: func(p rafttest.Peer) *Raft {
			return &Raft{lateRaft{raft.Make(p.Ends, p.Me, p.Persister, p.ApplyCh, p.Simulated),
				time.Now().Add(d)}}
		}}, opts...)
	}
}

// slowClerk sleeps after each put.
type slowClerk struct {
	kvtest.Clerk
	by time.Duration
}

func (k slowClerk) Put(key, value string) { k.Clerk.Put(key, value); time.Sleep(k.by) }

func storeSlowBy(d time.Duration) suiteOf {
	return func(opts ...labtest.Option) *labtest.Suite {
		return kvtest.Suite(kvtest.Implementation{
			Server: func(p kvtest.Peer) kvtest.Server {
				kv := kvraft.StartKVServer(p.Ends, p.Me, p.Persister, p.MaxRaftState, p.Simulated)
				p.Serve(kv, kv.Raft())
				return kv
			},
			Clerk: func(to kvtest.Dialer) kvtest.Clerk {
				return slowClerk{kvraft.MakeClerk(to.Ends), d}
			},
		}, opts...)
	}
}

func shardedStore(opts ...labtest.Option) *labtest.Suite {
	return shardedWith(func(ck *shardkv.Clerk) shardtest.Clerk { return ck }, opts...)
}

func shardedWith(wrap func(*shardkv.Clerk) shardtest.Clerk,
	opts ...labtest.Option) *labtest.Suite {
	return shardtest.Suite(shardtest.Implementation{
		Server: func(p shardtest.Peer) shardtest.Server {
			kv := shardkv.StartServer(p.Ends, p.Me, p.Persister, p.MaxRaftState, p.GID, p.Ctrlers,
				p.Dial, func(c *shardkv.Config) { p.Simulated(&c.Config) })
			p.Serve(kv, kv.Raft())
			return kv
		},
		Clerk: func(d shardtest.Dialer) shardtest.Clerk {
			return wrap(shardkv.MakeClerk(d.Ends, d.Dial))
		},
	}, opts...)
}

// lateReader sleeps after each get.
type lateReader struct {
	shardtest.Clerk
	by func(value string) time.Duration
}

func (k lateReader) Get(key string) string {
	value := k.Clerk.Get(key)
	time.Sleep(k.by(value))
	return value
}

func TestALateAnswerOfAHealthyGroupIsNoBadLuck(t *testing.T) {
	var gets atomic.Int64
	staggered := func(string) time.Duration { // the first ten gets come before the crash
		return time.Duration(max(gets.Add(1)-10, 0)) * time.Second
	}
	rewritten := func(d time.Duration) func(string) time.Duration {
		return func(v string) time.Duration { return time.Duration(strings.Count(v, "-1")) * d }
	}
	const served = "shards that can be served are served"
	for _, c := range []struct {
		test, check string
		by          func(string) time.Duration
	}{
		{"TestStaticShards", "keys of a dead group wait, and no others do", staggered},
		{"TestChallenge2Partial", served, rewritten(6 * time.Second)},
		{"TestChallenge2Partial", served, rewritten(time.Minute)},
		{"TestChallenge2Unaffected", served, rewritten(time.Minute)},
	} {
		t.Run(c.test, func(t *testing.T) {
			late := func(ck *shardkv.Clerk) shardtest.Clerk { return lateReader{ck, c.by} }
			o := firstSeed(t, shardedWith(late, labtest.Learners()), c.test)
			require.NotNil(t, o.Violation)
			require.Equal(t, c.check, o.Violation.Check)
			require.Zero(t, o.Counters["bounds of the course missed"])
		})
	}
}

func TestOnlyTheCoursesCodeHasTheCoursesBounds(t *testing.T) {
	for _, c := range []struct {
		suite       suiteOf
		test, check string
	}{
		{raftLateBy(11 * time.Second), "TestUnreliableAgree2C", "agreement"},
		{storeSlowBy(4 * time.Second), "TestOnePartition3A",
			"waiting operations are completed when the network heals"},
		{storeSlowBy(2300 * time.Millisecond), "TestSnapshotRPC3B", sim.TimeLimit},
		{shardedStore, "TestRejection", "a group serves its shards to any client"},
	} {
		require.Nil(t, firstSeed(t, c.suite(), c.test).Violation, c.test)
		v := firstSeed(t, c.suite(labtest.Learners()), c.test).Violation
		require.NotNil(t, v, c.test)
		require.Equal(t, c.check, v.Check)
	}
}

func TestSomeMessagesAreLateInSnapshotSize(t *testing.T) {
	s := storeSlowBy(0)(labtest.Learners())
	sent, longest := map[[4]any]time.Duration{}, time.Duration(0)
	for i, sc := range s.Scenarios {
		s.Scenarios[i].Run = func(w *sim.World) {
			w.OnEvent(func(e sim.Event) {
				switch call := [4]any{e.Node, e.To, e.Method, e.N}; e.Kind {
				case "sent":
					sent[call] = e.At
				case "delivered":
					longest = max(longest, e.At-sent[call])
				}
			})
			sc.Run(w)
		}
	}
	require.Nil(t, firstSeed(t, s, "TestSnapshotSize3B").Violation)
	require.Greater(t, longest, 20*time.Millisecond)
}

func TestLateAgreementWithoutRetriesMayBeBadLuck(t *testing.T) {
	mute := rafttest.Implementation[*raft.Raft]{Make: func(p rafttest.Peer) *raft.Raft {
		return raft.Make(p.Ends, p.Me, p.Persister, make(chan raft.ApplyMsg, 10), p.Simulated)
	}}
	o := firstSeed(t, rafttest.Suite(mute, labtest.Learners()), "TestBasicAgree2B")
	require.Equal(t, "agreement", o.Violation.Check)
	require.Positive(t, o.Counters["bounds of the course missed"])
}

func TestOnlyRejectionHasNoPlayer(t *testing.T) {
	for _, sc := range shardedStore().Scenarios {
		if sc.Course {
			require.Equal(t, sc.Name == "TestRejection", sc.Play == nil, sc.Name)
		}
	}
}

func TestTheCoursesCodeHasTheCoursesFaults(t *testing.T) {
	tier.Long(t, "its runs are as long as the course's")
	for _, c := range []struct {
		suite      suiteOf
		year       int
		test       string
		unreliable bool
		least      map[string]int64
	}{
		{raftLateBy(0), 2024, "TestSnapshotInit2D", false, nil},
		{raftLateBy(0), 2025, "TestSnapshotInit2D", true, nil},
		{raftLateBy(0), 2025, "TestSnapshotAllCrash2D", true, nil},
		{raftLateBy(0), 2025, "TestPersist22C", false, map[string]int64{"crash": 25}},
		{raftLateBy(0), 2022, "TestCount2B", false, map[string]int64{"started": 12}},
		{storeSlowBy(0), 2022, "TestManyPartitionsOneClient3A", false,
			map[string]int64{"partitions": 15}},
		{storeSlowBy(0), 2022, "TestSpeed3A", false,
			map[string]int64{"operations": 1000, contract.Timed: 1}},
		{shardedStore, 2020, "TestChallenge1Concurrent", false, map[string]int64{"crash": 45}},
		{shardedStore, 2022, "TestChallenge2Unaffected", true, nil},
		{shardedStore, 2022, "TestChallenge2Partial", true, nil},
	} {
		o := firstSeed(t, c.suite(labtest.Learners(), labtest.Year(c.year)), c.test)
		require.Nil(t, o.Violation, c.test)
		require.Equal(t, c.unreliable, slices.ContainsFunc(o.Script(false).Own,
			func(f fault.Fault) bool { return f.Kind == "unreliable" }), c.test)
		for counter, n := range c.least {
			require.GreaterOrEqual(t, o.Counters[counter], n, "%s: %s", c.test, counter)
		}
	}
}
