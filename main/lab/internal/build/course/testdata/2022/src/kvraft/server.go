// Package kvraft is a store as a student of the course writes it, without snapshots.
package kvraft

import (
	"sync"
	"time"

	"6.824/labgob"
	"6.824/labrpc"
	"6.824/raft"
)

// Op is what a client asks for, with its number.
type Op struct {
	Kind, Key, Value string
	Client, Seq      int64
}

type Reply struct {
	OK    bool
	Value string
}

type KVServer struct {
	mu      sync.Mutex
	me      int
	rf      *raft.Raft
	applyCh chan raft.ApplyMsg
	dead    chan struct{}

	data map[string]string
	last map[int64]int64 // by client
}

func (kv *KVServer) Get(args *Op, reply *Reply)       { kv.do(args, reply) }
func (kv *KVServer) PutAppend(args *Op, reply *Reply) { kv.do(args, reply) }

// do has an operation agreed on, and waits until it is applied.
func (kv *KVServer) do(args *Op, reply *Reply) {
	_, term, leads := kv.rf.Start(*args)
	for i := 0; leads && i < 100; i++ {
		kv.mu.Lock()
		if kv.last[args.Client] >= args.Seq {
			reply.OK, reply.Value = true, kv.data[args.Key]
			kv.mu.Unlock()
			return
		}
		kv.mu.Unlock()
		time.Sleep(5 * time.Millisecond)
		now, still := kv.rf.GetState()
		leads = still && now == term
	}
}

func (kv *KVServer) apply() {
	for {
		select {
		case <-kv.dead:
			return
		case m := <-kv.applyCh:
			op := m.Command.(Op)
			kv.mu.Lock()
			if kv.last[op.Client] < op.Seq {
				kv.last[op.Client] = op.Seq
				switch op.Kind {
				case "Put":
					kv.data[op.Key] = op.Value
				case "Append":
					kv.data[op.Key] += op.Value
				}
			}
			kv.mu.Unlock()
		}
	}
}

func (kv *KVServer) Kill() {
	kv.rf.Kill()
	close(kv.dead)
}

func StartKVServer(servers []*labrpc.ClientEnd, me int, persister *raft.Persister, maxraftstate int) *KVServer {
	labgob.Register(Op{})
	kv := &KVServer{me: me, applyCh: make(chan raft.ApplyMsg), dead: make(chan struct{}),
		data: map[string]string{}, last: map[int64]int64{}}
	kv.rf = raft.Make(servers, me, persister, kv.applyCh)
	go kv.apply()
	return kv
}
