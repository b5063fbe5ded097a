// Package scrambled_test checks that no suite panics on what the code under test returns or sends.
// It is in this module because that can import the suites of all years.
package scrambled_test

import (
	"math"
	"math/rand/v2"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"6.5840/kvraft1"
	"6.5840/kvraft1/kvrafttest"
	"6.5840/kvsrv1/rpc"
	kvtest1 "6.5840/kvtest1"
	"6.5840/shardkv1/shardcfg"
	shardtest1 "6.5840/shardkv1/shardtest"
	tinyshard1 "6.5840/shardkv1/shardtest/tinyshard"
	tester "6.5840/tester1"
	"6.5840/versiontest"
	"6.824/kvraft/kvtest"
	"6.824/kvraft/kvtest/tinykv"
	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/tier"
	"6.824/raft"
	"6.824/raft/rafttest"
	"6.824/raft/rafttest/tinyraft"
	"6.824/shardctrler"
	"6.824/shardctrler/ctrltest"
	"6.824/shardctrler/ctrltest/tinyctrler"
	"6.824/shardkv/shardtest"
	"6.824/shardkv/shardtest/tinyshard"
)

// A scrambler damages one value in a few.
type scrambler struct {
	mu    sync.Mutex
	rand  *rand.Rand
	oneIn int
}

// scrambled returns v, perhaps damaged.
func scrambled[T any](s *scrambler, v T) T {
	s.maybe(reflect.ValueOf(&v).Elem())
	return v
}

func (s *scrambler) maybe(v reflect.Value) (damaged bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if damaged = s.rand.IntN(s.oneIn) == 0; damaged {
		s.damage(v)
	}
	return damaged
}

// damage changes some part of v, but nothing that v shares with other values.
func (s *scrambler) damage(v reflect.Value) {
	numbers := []int64{-1, 0, 77, math.MinInt64, math.MaxInt64, 1 << 40}
	switch kind, coin := v.Kind(), s.rand.IntN(2) == 0; {
	case !v.CanSet():
	case v.CanInt():
		v.SetInt(numbers[s.rand.IntN(len(numbers))])
	case v.CanUint():
		v.SetUint(uint64(numbers[s.rand.IntN(len(numbers))]))
	case kind == reflect.Bool:
		v.SetBool(!v.Bool())
	case kind == reflect.Struct && v.NumField() > 0:
		s.damage(v.Field(s.rand.IntN(v.NumField())))
	case kind == reflect.Array:
		for i := range v.Len() {
			s.damage(v.Index(i))
		}
	case kind == reflect.String && coin:
		v.SetString(v.String()[:v.Len()/2] + "\xff-1")
	case kind == reflect.Slice && coin:
		v.SetLen(v.Len() / 2)
	case kind == reflect.Pointer && coin && !v.IsNil():
		other := reflect.New(v.Type().Elem())
		other.Elem().Set(v.Elem())
		s.damage(other.Elem())
		v.Set(other)
	default:
		v.SetZero()
	}
}

// Raft gives the RPCs of a tinyraft their names.
type Raft struct {
	*tinyraft.Raft
	s *scrambler
}

func (r Raft) Start(command any) (int, int, bool) {
	index, term, leads := r.Raft.Start(command)
	return scrambled(r.s, index), scrambled(r.s, term), leads
}

type storeClerk struct {
	kvtest.Clerk
	s *scrambler
}

func (c storeClerk) Get(key string) string { return scrambled(c.s, c.Clerk.Get(key)) }

type versionClerk struct {
	kvtest1.IKVClerk
	s *scrambler
}

func (c versionClerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	value, version, err := c.IKVClerk.Get(key)
	return scrambled(c.s, value), scrambled(c.s, version), scrambled(c.s, err)
}

func (c versionClerk) Put(key, value string, version rpc.Tversion) rpc.Err {
	return scrambled(c.s, c.IKVClerk.Put(key, value, version))
}

type admin[C any] struct {
	ctrltest.Clerk[C]
	s *scrambler
}

func (a admin[C]) Query(num int) C { return scrambled(a.s, a.Clerk.Query(num)) }

type ctrler struct {
	*tinyshard1.ShardCtrler
	s *scrambler
}

func (c ctrler) Query() *shardcfg.ShardConfig { return scrambled(c.s, c.ShardCtrler.Query()) }

// ChangeConfigTo keeps what the suite has made of a damaged configuration from the tiny store.
func (c ctrler) ChangeConfigTo(next *shardcfg.ShardConfig) {}

func raftSuite(s *scrambler) *labtest.Suite {
	return rafttest.Suite(rafttest.Implementation[*Raft]{Make: func(p rafttest.Peer) *Raft {
		applyCh := make(chan raft.ApplyMsg)
		go func() {
			for m := range applyCh {
				p.ApplyCh <- scrambled(s, m)
			}
		}()
		return &Raft{tinyraft.MakeSimulated(p.Ends, p.Me, p.Persister, applyCh, p.Rand()), s}
	}})
}

func storeSuite(s *scrambler) *labtest.Suite {
	return kvtest.Suite(kvtest.Implementation{
		Server: func(p kvtest.Peer) kvtest.Server {
			kv := tinykv.StartSimulated(p.Ends, p.Me, p.Persister, p.MaxRaftState, p.Rand(), p.Gate)
			p.Serve(kv, kv.Raft())
			return kv
		},
		Clerk: func(d kvtest.Dialer) kvtest.Clerk {
			return storeClerk{tinykv.MakeSimulatedClerk(d.Ends, d.Rand), s}
		},
	})
}

func ctrlerSuite(s *scrambler) *labtest.Suite {
	return ctrltest.Suite(ctrltest.Implementation[tinyctrler.Config]{
		Server: func(p ctrltest.Peer) ctrltest.Server {
			sc := tinyctrler.StartSimulated(p.Ends, p.Me, p.Persister, p.Rand(), p.Gate)
			p.Serve(sc, sc.Raft())
			return sc
		},
		Clerk: func(d ctrltest.Dialer) ctrltest.Clerk[tinyctrler.Config] {
			return admin[tinyctrler.Config]{tinyctrler.MakeClerk(d.Ends), s}
		},
	})
}

func shardSuite(s *scrambler) *labtest.Suite {
	return shardtest.Suite(shardtest.Implementation{
		Server: func(p shardtest.Peer) shardtest.Server {
			kv := tinyshard.StartSimulated(p.Ends, p.Me, p.Persister, p.MaxRaftState, p.GID,
				p.Ctrlers, p.Dial, p.Gate)
			p.Serve(kv, kv.Raft())
			return kv
		},
		Clerk: func(d shardtest.Dialer) shardtest.Clerk {
			return tinyshard.MakeClerk(d.Ends, d.Dial)
		},
		Ctrler: func(p ctrltest.Peer) ctrltest.Server {
			sc := shardctrler.StartServer(p.Ends, p.Me, p.Persister)
			p.Serve(sc, sc.Raft())
			return sc
		},
		Admin: func(d shardtest.Dialer) ctrltest.Clerk[shardctrler.Config] {
			return admin[shardctrler.Config]{shardctrler.MakeClerk(d.Ends), s}
		},
	})
}

func versionSuite(s *scrambler) *labtest.Suite {
	return kvrafttest.Suite(kvrafttest.Implementation{
		Start: func(p kvrafttest.Peer) []tester.IService {
			return kvraft.StartKVServer(p.Ends, 0, p.Me, p.Persister, p.MaxRaftState)
		},
		Clerk: func(clnt *tester.Clnt, servers []string) kvtest1.IKVClerk {
			return versionClerk{kvraft.MakeClerk(clnt, servers), s}
		},
	})
}

func versionShardSuite(s *scrambler) *labtest.Suite {
	return shardtest1.Suite(shardtest1.Implementation[ctrler]{
		Start: func(p shardtest1.Peer) []tester.IService {
			return tinyshard1.StartServerShardGrp(p.Ends, p.GID, p.Me, p.Persister, p.MaxRaftState)
		},
		Ctrler: func(clnt *tester.Clnt) ctrler {
			return ctrler{tinyshard1.MakeShardCtrler(clnt), s}
		},
		Clerk: func(clnt *tester.Clnt, c ctrler) versiontest.Clerk {
			return tinyshard1.MakeClerk(clnt, c.ShardCtrler)
		},
	})
}

func TestNoSuitePanics(t *testing.T) {
	tier.Long(t, "it runs most scenarios of six suites")
	for _, suite := range []func(*scrambler) *labtest.Suite{raftSuite, storeSuite, ctrlerSuite,
		shardSuite, versionSuite, versionShardSuite} {
		t.Run(suite(nil).Name, func(t *testing.T) {
			failed := 0
			for i, sc := range suite(nil).Scenarios {
				if sc.Skip != "" || sc.Stalls == sim.LongStalls || sc.Stalls == sim.FreeRun {
					continue
				}
				for seed, oneIn := range []int{1, 5} {
					s := &scrambler{rand: rand.New(rand.NewPCG(uint64(i), uint64(seed))),
						oneIn: oneIn}
					if run(t, suite(s).Scenarios[i], int64(seed)) {
						failed++
					}
				}
			}
			if failed == 0 {
				t.Error("the suite has noticed no damage")
			}
		})
	}
}

// run runs a scenario, and reports whether it fails. The suite also sees damaged messages, which
// it may replay. If a tiny implementation panics on one, that is not the suite's fault.
func run(t *testing.T, sc labtest.Scenario, seed int64) (failed bool) {
	messages := &scrambler{rand: rand.New(rand.NewPCG(uint64(seed), 0)), oneIn: 50}
	o := sim.Run(t, sim.Config{Scenario: sc.Name, Seed: seed, Limit: 4 * time.Second,
		Patience: time.Minute, MayLeak: true}, func(w *sim.World) {
		w.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
			return labrpc.Verdict{Drop: messages.maybe(reflect.ValueOf(m.Body).Elem())}
		})
		sc.Run(w)
	})
	v := o.Violation
	if o.Frozen != "" || v != nil && v.Check == sim.NoPanic &&
		!strings.Contains(v.Failure.What.String(), "/tiny") {
		t.Errorf("%s, seed %d: %s%v", sc.Name, seed, o.Frozen, v)
	}
	return v != nil
}
