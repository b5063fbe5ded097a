// Package tinykv, for study, is a replicated key/value store with versions as a student writes it,
// on the student's own replicated state machine, tinyrsm. It shares no code with the reference, to
// show that the suite kvrafttest accepts any correct store. The folder mutants has the mistakes
// that students make, as patches, to show that the suite accepts nothing else. This package is not
// a stable API.
package tinykv

import (
	"bytes"
	"time"

	"6.5840/kvraft1/rsm/rsmtest/tinyrsm"
	"6.5840/kvsrv1/rpc"
	kvtest "6.5840/kvtest1"
	"6.5840/labgob"
	"6.5840/labrpc"
	tester "6.5840/tester1"
)

// KVServer is a server.
type KVServer struct {
	rsm  *tinyrsm.RSM
	data map[string]Value
}

// Value is a value with its version.
type Value struct {
	Value   string
	Version rpc.Tversion
}

func init() {
	labgob.Register(rpc.GetArgs{})
	labgob.Register(rpc.PutArgs{})
}

// StartKVServer starts a server.
func StartKVServer(servers []*labrpc.ClientEnd, _ tester.Tgid, me int, persister *tester.Persister,
	maxraftstate int) []tester.IService {
	return On(func(kv *KVServer) *tinyrsm.RSM {
		return tinyrsm.MakeRSM(servers, me, persister, maxraftstate, kv)
	})
}

// On starts a server on a replicated state machine.
func On(makeRSM func(*KVServer) *tinyrsm.RSM) []tester.IService {
	kv := &KVServer{data: make(map[string]Value)}
	kv.rsm = makeRSM(kv)
	return []tester.IService{kv, kv.rsm.Raft()}
}

// Kill has nothing to stop.
func (kv *KVServer) Kill() {}

// Get is an RPC.
func (kv *KVServer) Get(args *rpc.GetArgs, reply *rpc.GetReply) {
	err, result := kv.rsm.Submit(*args)
	if err != rpc.OK {
		reply.Err = err
		return
	}
	*reply = result.(rpc.GetReply)
}

// Put is an RPC.
func (kv *KVServer) Put(args *rpc.PutArgs, reply *rpc.PutReply) {
	err, result := kv.rsm.Submit(*args)
	if err != rpc.OK {
		reply.Err = err
		return
	}
	*reply = result.(rpc.PutReply)
}

// DoOp executes a request.
func (kv *KVServer) DoOp(req any) any {
	switch args := req.(type) {
	case rpc.GetArgs:
		v, ok := kv.data[args.Key]
		if !ok {
			return rpc.GetReply{Err: rpc.ErrNoKey}
		}
		return rpc.GetReply{Value: v.Value, Version: v.Version, Err: rpc.OK}
	case rpc.PutArgs:
		v, ok := kv.data[args.Key]
		if !ok && args.Version > 0 {
			return rpc.PutReply{Err: rpc.ErrNoKey}
		}
		if v.Version != args.Version {
			return rpc.PutReply{Err: rpc.ErrVersion}
		}
		kv.data[args.Key] = Value{args.Value, args.Version + 1}
		return rpc.PutReply{Err: rpc.OK}
	}
	return nil
}

// Snapshot encodes the data.
func (kv *KVServer) Snapshot() []byte {
	var b bytes.Buffer
	if err := labgob.NewEncoder(&b).Encode(kv.data); err != nil {
		panic(err)
	}
	return b.Bytes()
}

// Restore decodes the data.
func (kv *KVServer) Restore(snapshot []byte) {
	data := make(map[string]Value)
	if err := labgob.NewDecoder(bytes.NewReader(snapshot)).Decode(&data); err != nil {
		panic(err)
	}
	kv.data = data
}

// Clerk is a client.
type Clerk struct {
	clnt    *tester.Clnt
	servers []string
	leader  int
}

// MakeClerk makes a client.
func MakeClerk(clnt *tester.Clnt, servers []string) kvtest.IKVClerk {
	return &Clerk{clnt: clnt, servers: servers}
}

// Get returns a key's value and version.
func (ck *Clerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	for {
		reply := rpc.GetReply{}
		ok := ck.clnt.Call(ck.servers[ck.leader], "KVServer.Get", &rpc.GetArgs{Key: key}, &reply)
		if ok && reply.Err != rpc.ErrWrongLeader {
			return reply.Value, reply.Version, reply.Err
		}
		ck.nextServer()
	}
}

// Put writes a key. Any server that was asked before may have executed the put: also one that says
// that it does not lead, since it may have led when it got the request.
func (ck *Clerk) Put(key, value string, version rpc.Tversion) rpc.Err {
	args := rpc.PutArgs{Key: key, Value: value, Version: version}
	for tries := 1; ; tries++ {
		reply := rpc.PutReply{}
		ok := ck.clnt.Call(ck.servers[ck.leader], "KVServer.Put", &args, &reply)
		if ok && reply.Err != rpc.ErrWrongLeader {
			if reply.Err == rpc.ErrVersion && tries > 1 {
				return rpc.ErrMaybe
			}
			return reply.Err
		}
		ck.nextServer()
	}
}

func (ck *Clerk) nextServer() {
	ck.leader = (ck.leader + 1) % len(ck.servers)
	time.Sleep(10 * time.Millisecond)
}
