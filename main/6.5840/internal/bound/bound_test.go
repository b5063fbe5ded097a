package bound_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.5840/kvraft1/kvrafttest"
	"6.5840/kvraft1/kvrafttest/tinykv"
	"6.5840/kvraft1/rsm/rsmtest"
	"6.5840/kvraft1/rsm/rsmtest/tinyrsm"
	"6.5840/kvsrv1/lock/locktest"
	"6.5840/kvsrv1/lock/locktest/tinylock"
	"6.5840/kvsrv1/rpc"
	"6.5840/kvsrv1/srvtest"
	"6.5840/kvsrv1/srvtest/tinysrv"
	kvtest "6.5840/kvtest1"
	"6.5840/shardkv1/shardcfg"
	"6.5840/shardkv1/shardgrp/shardrpc"
	"6.5840/shardkv1/shardtest"
	"6.5840/shardkv1/shardtest/tinyshard"
	tester "6.5840/tester1"
	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

// Each test gives a small solution a flaw that the course's test or the assignment forbids.

// run runs one seed of a scenario, after prepare.
func run(t *testing.T, s *labtest.Suite, name string, prepare func(*sim.World)) *sim.Violation {
	i := slices.IndexFunc(s.Scenarios, func(sc labtest.Scenario) bool { return sc.Name == name })
	return sim.Run(t, sim.Config{Scenario: name, Seed: 1, Limit: time.Hour, Patience: time.Minute,
		MayLeak: true, Learners: true, Course: true}, func(w *sim.World) {
		prepare(w)
		s.Scenarios[i].Run(w)
	}).Violation
}

func fails(t *testing.T, s *labtest.Suite, name, check string) {
	t.Run(name, func(t *testing.T) {
		v := run(t, s, name, func(*sim.World) {})
		require.NotNil(t, v)
		require.Equal(t, check, v.Check)
	})
}

// A flawedClerk calls flaw with the result of each operation.
type flawedClerk struct {
	kvtest.IKVClerk
	flaw func(rpc.Err) rpc.Err
}

func (ck flawedClerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	value, version, err := ck.IKVClerk.Get(key)
	return value, version, ck.flaw(err)
}

func (ck flawedClerk) Put(key, value string, version rpc.Tversion) rpc.Err {
	return ck.flaw(ck.IKVClerk.Put(key, value, version))
}

func sleeps(d time.Duration, after rpc.Err) func(rpc.Err) rpc.Err {
	return func(err rpc.Err) rpc.Err {
		if err == after {
			time.Sleep(d)
		}
		return err
	}
}

func TestSingleServer(t *testing.T) {
	with := func(flaw func(rpc.Err) rpc.Err) *labtest.Suite {
		return srvtest.Suite(srvtest.Implementation{Start: tinysrv.StartKVServer,
			Clerk: func(clnt *tester.Clnt, server string) kvtest.IKVClerk {
				return flawedClerk{tinysrv.MakeClerk(clnt, server), flaw}
			}}, labtest.Learners())
	}
	fails(t, with(sleeps(2*time.Millisecond, rpc.OK)), "TestMemPutManyClientsReliable",
		sim.TimeLimit)
	fails(t, with(sleeps(time.Second, rpc.OK)), "TestUnreliableNet", sim.TimeLimit)
	fails(t, with(func(err rpc.Err) rpc.Err {
		if err == rpc.ErrVersion {
			return rpc.ErrMaybe
		}
		return err
	}), "TestUnreliableNet", "ErrMaybe from the only client means that its put was executed")
}

// An impatientRSM refuses requests that it has executed.
type impatientRSM struct {
	*tinyrsm.RSM
	refusals *int
}

func (r impatientRSM) Submit(req any) (rpc.Err, any) {
	err, result := r.RSM.Submit(req)
	if err == rpc.OK && *r.refusals > 0 {
		*r.refusals--
		return rpc.ErrWrongLeader, nil
	}
	return err, result
}

func TestNeedlessRefusals(t *testing.T) {
	for n, check := range map[int]string{1: "a healthy leader answers",
		1000: "requests are answered"} {
		fails(t, rsmtest.Suite(rsmtest.Implementation{
			Make: func(p rsmtest.Peer, sm rsmtest.StateMachine) rsmtest.RSM {
				return impatientRSM{tinyrsm.MakeRSM(p.Ends, p.Me, p.Persister, -1, sm), &n}
			}}, labtest.Learners(), labtest.Can(rsmtest.Stops)), "TestBasic4A", check)
	}
}

func TestSlowPutAfterAPartition(t *testing.T) {
	fails(t, kvrafttest.Suite(kvrafttest.Implementation{
		Start: func(p kvrafttest.Peer) []tester.IService {
			return tinykv.StartKVServer(p.Ends, tester.GRP0, p.Me, p.Persister, -1)
		},
		Clerk: func(clnt *tester.Clnt, servers []string) kvtest.IKVClerk {
			return flawedClerk{tinykv.MakeClerk(clnt, servers), sleeps(4*time.Second, rpc.OK)}
		}}, labtest.Learners()), "TestOnePartition4B",
		"waiting operations are completed when the network heals")
}

func TestOneKeyForAllLocks(t *testing.T) {
	s := locktest.Suite(locktest.Implementation{
		Make: func(ck kvtest.IKVClerk, name, owner string) locktest.Lock {
			return tinylock.MakeLock(ck, "", owner+name)
		}}, labtest.Learners(), labtest.Year(2026))
	fails(t, s, "TestReliableNested", "a free lock can be acquired")
	fails(t, s, "TestOneClientReliable", "a free lock can be acquired")
}

// flaws are those of a sharded store.
type flaws struct {
	perOperation, perChange time.Duration
	noRecovery, noSnapshots bool
}

type flawedCtrler struct {
	*tinyshard.ShardCtrler
	flaws
}

func (c flawedCtrler) InitController() {
	if !c.noRecovery {
		c.ShardCtrler.InitController()
	}
}

func (c flawedCtrler) ChangeConfigTo(next *shardcfg.ShardConfig) {
	c.ShardCtrler.ChangeConfigTo(next)
	time.Sleep(c.perChange)
}

func (f flaws) suite() *labtest.Suite {
	return shardtest.Suite(shardtest.Implementation[flawedCtrler]{
		Start: func(p shardtest.Peer) []tester.IService {
			if f.noSnapshots {
				p.MaxRaftState = -1
			}
			return tinyshard.StartServerShardGrp(p.Ends, p.GID, p.Me, p.Persister, p.MaxRaftState)
		},
		Ctrler: func(clnt *tester.Clnt) flawedCtrler {
			return flawedCtrler{tinyshard.MakeShardCtrler(clnt), f}
		},
		Clerk: func(clnt *tester.Clnt, c flawedCtrler) kvtest.IKVClerk {
			return flawedClerk{tinyshard.MakeClerk(clnt, c.ShardCtrler),
				sleeps(f.perOperation, rpc.OK)}
		}}, labtest.Learners())
}

func TestShardedStore(t *testing.T) {
	const ms, answered = time.Millisecond, "operations are answered"
	fails(t, flaws{perOperation: 60 * ms}.suite(), "TestProgressJoin5A", answered)
	fails(t, flaws{perOperation: 110 * ms}.suite(), "TestProgressShutdown5A", answered)
	fails(t, flaws{perChange: 1800 * ms}.suite(), "TestJoinLeave5B", "a change ends")
	fails(t, flaws{noSnapshots: true}.suite(), "TestDeleteBasic5A", "a snapshot has the keys")
	for _, network := range []string{"Reliable", "Unreliable"} {
		fails(t, flaws{noRecovery: true}.suite(), "TestPartitionRecovery"+network+"NoClerk5C",
			"a new controller completes every change")
	}
}

func TestEachRequestOfAControllerIsRefused(t *testing.T) {
	var freeze, install, remove bool
	require.Nil(t, run(t, flaws{}.suite(), "TestLateRequests", func(w *sim.World) {
		w.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
			switch reply := m.Body.(type) {
			case *shardrpc.FreezeShardReply:
				freeze = freeze || reply.Err == rpc.ErrWrongGroup
			case *shardrpc.InstallShardReply:
				install = install || reply.Err == rpc.ErrWrongGroup
			case *shardrpc.DeleteShardReply:
				remove = remove || reply.Err == rpc.ErrWrongGroup
			}
			return v
		})
	}))
	require.Equal(t, []bool{true, true, true}, []bool{freeze, install, remove})
}
