// Package tinysrv, for study, is the key/value server of 2024 as a student writes it: clerks draw
// a number for each write, and name the one before it, whose reply the server can forget. It
// shares no code with the reference, to show that the suite srvtest accepts any correct store. The
// folder mutants has students' mistakes, as patches, to show that the suite accepts nothing else.
// This package is not a stable API.
package tinysrv

import (
	"crypto/rand"
	"encoding/binary"
	"sync"
	"time"

	"6.5840/labrpc"
)

// KVServer is the server.
type KVServer struct {
	mu      sync.Mutex
	data    map[string]string
	replies map[int64]string // by the number of the write
}

// StartKVServer starts the server.
func StartKVServer() *KVServer {
	return &KVServer{data: make(map[string]string), replies: make(map[int64]string)}
}

// Args are those of all requests.
type Args struct {
	Key, Value     string
	Number, Before int64
}

// Reply is that to all requests.
type Reply struct{ Value string }

// Get is an RPC.
func (kv *KVServer) Get(args *Args, reply *Reply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	reply.Value = kv.data[args.Key]
}

// Put is an RPC.
func (kv *KVServer) Put(args *Args, reply *Reply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	delete(kv.replies, args.Before)
	if _, done := kv.replies[args.Number]; !done {
		kv.data[args.Key] = args.Value
		kv.replies[args.Number] = ""
	}
}

// Append is an RPC.
func (kv *KVServer) Append(args *Args, reply *Reply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	delete(kv.replies, args.Before)
	old, done := kv.replies[args.Number]
	if !done {
		old = kv.data[args.Key]
		kv.data[args.Key] = old + args.Value
		kv.replies[args.Number] = old
	}
	reply.Value = old
}

// Clerk is a client.
type Clerk struct {
	server *labrpc.ClientEnd
	last   int64 // the number of the latest write
}

// MakeClerk makes a client.
func MakeClerk(server *labrpc.ClientEnd) *Clerk { return &Clerk{server: server} }

// Get reads a key.
func (ck *Clerk) Get(key string) string { return ck.call("Get", &Args{Key: key}) }

// Put writes a key.
func (ck *Clerk) Put(key, value string) { ck.call("Put", ck.write(key, value)) }

// Append appends to a key.
func (ck *Clerk) Append(key, value string) string {
	return ck.call("Append", ck.write(key, value))
}

func (ck *Clerk) write(key, value string) *Args {
	var b [8]byte
	rand.Read(b[:])
	args := &Args{key, value, int64(binary.NativeEndian.Uint64(b[:])), ck.last}
	ck.last = args.Number
	return args
}

func (ck *Clerk) call(method string, args *Args) string {
	for {
		reply := Reply{}
		if ck.server.Call("KVServer."+method, args, &reply) {
			return reply.Value
		}
		time.Sleep(10 * time.Millisecond)
	}
}
