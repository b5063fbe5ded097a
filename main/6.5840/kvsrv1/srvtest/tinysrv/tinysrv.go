// Package tinysrv, for study, is a key/value store on one server as a student writes it: a map of
// values, a map of versions, and a clerk that counts its tries. It shares no code with the
// reference, to show that the suite srvtest accepts any correct store. The folder mutants has the
// mistakes that students make, as patches, to show that the suite accepts nothing else. This
// package is not a stable API.
package tinysrv

import (
	"sync"
	"time"

	"6.5840/kvsrv1/rpc"
	kvtest "6.5840/kvtest1"
	"6.5840/labrpc"
	tester "6.5840/tester1"
)

// KVServer is the server.
type KVServer struct {
	mu       sync.Mutex
	values   map[string]string
	versions map[string]rpc.Tversion
}

// StartKVServer starts the server.
func StartKVServer([]*labrpc.ClientEnd, tester.Tgid, int, *tester.Persister) []tester.IService {
	kv := &KVServer{values: make(map[string]string), versions: make(map[string]rpc.Tversion)}
	return []tester.IService{kv}
}

// Kill has nothing to stop.
func (kv *KVServer) Kill() {}

// Get is an RPC.
func (kv *KVServer) Get(args *rpc.GetArgs, reply *rpc.GetReply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if _, ok := kv.values[args.Key]; !ok {
		reply.Err = rpc.ErrNoKey
		return
	}
	reply.Value = kv.values[args.Key]
	reply.Version = kv.versions[args.Key]
	reply.Err = rpc.OK
}

// Put is an RPC.
func (kv *KVServer) Put(args *rpc.PutArgs, reply *rpc.PutReply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if _, ok := kv.values[args.Key]; !ok && args.Version != 0 {
		reply.Err = rpc.ErrNoKey
		return
	}
	if args.Version != kv.versions[args.Key] {
		reply.Err = rpc.ErrVersion
		return
	}
	kv.values[args.Key] = args.Value
	kv.versions[args.Key]++
	reply.Err = rpc.OK
}

// Clerk is a client.
type Clerk struct {
	clnt   *tester.Clnt
	server string
}

// MakeClerk makes a client.
func MakeClerk(clnt *tester.Clnt, server string) kvtest.IKVClerk {
	return &Clerk{clnt: clnt, server: server}
}

// Get returns a key's value and version.
func (ck *Clerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	args := rpc.GetArgs{Key: key}
	reply := rpc.GetReply{}
	for !ck.clnt.Call(ck.server, "KVServer.Get", &args, &reply) {
		time.Sleep(100 * time.Millisecond)
	}
	return reply.Value, reply.Version, reply.Err
}

// Put writes a key.
func (ck *Clerk) Put(key, value string, version rpc.Tversion) rpc.Err {
	args := rpc.PutArgs{Key: key, Value: value, Version: version}
	reply := rpc.PutReply{}
	tries := 1
	for !ck.clnt.Call(ck.server, "KVServer.Put", &args, &reply) {
		tries++
		time.Sleep(100 * time.Millisecond)
	}
	if tries > 1 && reply.Err == rpc.ErrVersion {
		return rpc.ErrMaybe
	}
	return reply.Err
}
