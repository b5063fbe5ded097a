package kvsrv

import "sync"

type KVServer struct {
	mu   sync.Mutex
	data map[string]string
	last map[int64]Reply
}

type Args struct {
	Key, Value  string
	Client, Seq int64
}

type Reply struct {
	Seq   int64
	Value string
}

func (kv *KVServer) Get(args *Args, reply *Reply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	reply.Value = kv.data[args.Key]
}

func (kv *KVServer) Put(args *Args, reply *Reply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if kv.last[args.Client].Seq != args.Seq {
		kv.data[args.Key] = args.Value
		kv.last[args.Client] = Reply{Seq: args.Seq}
	}
}

func (kv *KVServer) Append(args *Args, reply *Reply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if kv.last[args.Client].Seq != args.Seq {
		kv.last[args.Client] = Reply{args.Seq, kv.data[args.Key]}
		kv.data[args.Key] += args.Value
	}
	*reply = kv.last[args.Client]
}

func StartKVServer() *KVServer {
	return &KVServer{data: map[string]string{}, last: map[int64]Reply{}}
}
