// Package kvsrv is a key/value store on a single server, the course's second lab in 2024. Values
// have no versions. So a clerk repeats a request until there is an answer, and the server executes
// each write once. Since 2025 the lab is that of package kvsrv1.
//
// Package srvtest is the suite, and its tinysrv the same store as a student might write it, with
// the mistakes that students make.
package kvsrv

import "sync"

// KVServer is the server.
type KVServer struct {
	mu     sync.Mutex
	values map[string]string
	last   map[int64]write // by clerk
}

// A write is the latest one of a clerk. An earlier one may still arrive, since the network delays
// and duplicates messages. But nobody waits for its answer, so the server need not keep that.
type write struct {
	seq int
	old string // the value before an Append
}

// StartKVServer returns the server.
func StartKVServer() *KVServer {
	return &KVServer{values: map[string]string{}, last: map[int64]write{}}
}

// PutAppendArgs are the arguments of Put and Append.
type PutAppendArgs struct {
	Key, Value string
	Clerk      int64 // its id
	Seq        int   // the number of this write, from 1
}

// A PutAppendReply answers [PutAppendArgs].
type PutAppendReply struct{ Value string }

// GetArgs are the arguments of Get.
type GetArgs struct{ Key string }

// A GetReply answers [GetArgs].
type GetReply struct{ Value string }

// Get is the RPC that returns the value of a key, "" if there is none.
func (kv *KVServer) Get(args *GetArgs, reply *GetReply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	reply.Value = kv.values[args.Key]
}

// Put is the RPC that sets the value of a key.
func (kv *KVServer) Put(args *PutAppendArgs, _ *PutAppendReply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if kv.last[args.Clerk].seq >= args.Seq {
		return
	}
	kv.values[args.Key] = args.Value
	kv.last[args.Clerk] = write{seq: args.Seq}
}

// Append is the RPC that appends to the value of a key. It returns the value before that.
func (kv *KVServer) Append(args *PutAppendArgs, reply *PutAppendReply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if last := kv.last[args.Clerk]; last.seq >= args.Seq {
		reply.Value = last.old
		return
	}
	reply.Value = kv.values[args.Key]
	kv.values[args.Key] += args.Value
	kv.last[args.Clerk] = write{args.Seq, reply.Value}
}
