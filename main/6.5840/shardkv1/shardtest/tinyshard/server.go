// Package tinyshard, for study, is a sharded key/value store as a student of the course writes it:
// a map with a mutex on Raft, a controller that keeps the current and the next configuration under
// two keys, and clerks that try one server after the other. It shares no code with the reference.
// The suite shardtest must accept it, and must reject the mistakes in its folder mutants. This
// package is not a stable API.
package tinyshard

import (
	"bytes"
	"math/rand"
	"sync"
	"time"

	"6.5840/kvsrv1/rpc"
	"6.5840/labgob"
	"6.5840/labrpc"
	"6.5840/raft1"
	"6.5840/raftapi"
	"6.5840/shardkv1/shardcfg"
	tester "6.5840/tester1"
)

// What a group does with a shard.
const (
	gone = iota
	served
	frozen
)

// Pair is a value and its version.
type Pair struct {
	Value   string
	Version rpc.Tversion
}

// Op is an entry of the log.
type Op struct {
	ID      int64
	Kind    string // get, put, freeze, install, delete
	Key     string
	Value   string
	Version rpc.Tversion
	Shard   shardcfg.Tshid
	Num     shardcfg.Tnum
	State   map[string]Pair
}

// Reply is what an entry returns.
type Reply struct {
	Err     rpc.Err
	Value   string
	Version rpc.Tversion
	State   map[string]Pair
}

func init() { labgob.Register(Op{}) }

// KVServer is a server of a group.
type KVServer struct {
	rf    raftapi.Raft
	limit int

	mu      sync.Mutex
	data    [shardcfg.NShards]map[string]Pair
	status  [shardcfg.NShards]int
	nums    [shardcfg.NShards]shardcfg.Tnum
	waiting map[int64]chan Reply
	dead    bool
}

// StartServerShardGrp starts a server.
func StartServerShardGrp(servers []*labrpc.ClientEnd, gid tester.Tgid, me int,
	persister *tester.Persister, maxraftstate int) []tester.IService {
	kv := &KVServer{limit: maxraftstate, waiting: map[int64]chan Reply{}}
	for i := range kv.data {
		kv.data[i] = map[string]Pair{}
		if gid == shardcfg.Gid1 {
			kv.status[i], kv.nums[i] = served, shardcfg.NumFirst
		}
	}
	kv.restore(persister.ReadSnapshot())
	applyCh := make(chan raftapi.ApplyMsg)
	kv.rf = raft.Make(servers, me, persister, applyCh)
	go kv.applier(applyCh)
	return []tester.IService{kv, kv.rf}
}

// Kill stops the server.
func (kv *KVServer) Kill() {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	kv.dead = true
}

func (kv *KVServer) applier(applyCh chan raftapi.ApplyMsg) {
	for m := range applyCh {
		kv.mu.Lock()
		if m.SnapshotValid {
			kv.restore(m.Snapshot)
		}
		if op, ok := m.Command.(Op); ok && m.CommandValid {
			r := kv.apply(op)
			if ch := kv.waiting[op.ID]; ch != nil {
				ch <- r
				delete(kv.waiting, op.ID)
			}
		}
		var snapshot []byte
		if m.CommandValid && kv.limit > 0 && kv.rf.PersistBytes() > kv.limit {
			snapshot = kv.snapshot()
		}
		kv.mu.Unlock()
		if snapshot != nil {
			kv.rf.Snapshot(m.CommandIndex, snapshot)
		}
	}
}

func (kv *KVServer) snapshot() []byte {
	w := new(bytes.Buffer)
	e := labgob.NewEncoder(w)
	e.Encode(kv.data)
	e.Encode(kv.status)
	e.Encode(kv.nums)
	return w.Bytes()
}

func (kv *KVServer) restore(b []byte) {
	if len(b) == 0 {
		return
	}
	var data [shardcfg.NShards]map[string]Pair
	d := labgob.NewDecoder(bytes.NewBuffer(b))
	d.Decode(&data)
	kv.status, kv.nums = [shardcfg.NShards]int{}, [shardcfg.NShards]shardcfg.Tnum{}
	d.Decode(&kv.status)
	d.Decode(&kv.nums)
	for i := range data {
		kv.data[i] = clone(data[i])
	}
}

func clone(m map[string]Pair) map[string]Pair {
	c := map[string]Pair{}
	for k, v := range m {
		c[k] = v
	}
	return c
}

// apply executes an entry. The caller holds the mutex.
func (kv *KVServer) apply(op Op) Reply {
	switch op.Kind {
	case "get", "put":
		s := shardcfg.Key2Shard(op.Key)
		if kv.status[s] != served {
			return Reply{Err: rpc.ErrWrongGroup}
		}
		p, ok := kv.data[s][op.Key]
		if !ok && (op.Kind == "get" || op.Version != 0) {
			return Reply{Err: rpc.ErrNoKey}
		}
		if op.Kind == "get" {
			return Reply{Err: rpc.OK, Value: p.Value, Version: p.Version}
		}
		if p.Version != op.Version {
			return Reply{Err: rpc.ErrVersion}
		}
		kv.data[s][op.Key] = Pair{op.Value, op.Version + 1}
		return Reply{Err: rpc.OK}
	}

	s := op.Shard
	if op.Num < kv.nums[s] {
		return Reply{Err: rpc.ErrWrongGroup} // an old controller
	}
	switch op.Kind {
	case "freeze":
		if kv.status[s] == served {
			kv.status[s] = frozen
		}
		kv.nums[s] = op.Num
		return Reply{Err: rpc.OK, State: clone(kv.data[s])}
	case "install":
		if op.Num > kv.nums[s] {
			kv.data[s], kv.status[s], kv.nums[s] = clone(op.State), served, op.Num
		}
	case "delete":
		if kv.status[s] == frozen {
			kv.data[s], kv.status[s] = map[string]Pair{}, gone
		}
	}
	return Reply{Err: rpc.OK}
}

// submit waits until an entry is applied.
func (kv *KVServer) submit(op Op) Reply {
	op.ID = rand.Int63()
	ch := make(chan Reply, 1)
	kv.mu.Lock()
	kv.waiting[op.ID] = ch
	kv.mu.Unlock()
	_, term, isLeader := kv.rf.Start(op)
	for isLeader {
		select {
		case r := <-ch:
			return r
		case <-time.After(50 * time.Millisecond):
		}
		now, leads := kv.rf.GetState()
		kv.mu.Lock()
		isLeader = leads && now == term && !kv.dead
		kv.mu.Unlock()
	}
	kv.mu.Lock()
	delete(kv.waiting, op.ID)
	kv.mu.Unlock()
	return Reply{Err: rpc.ErrWrongLeader}
}
