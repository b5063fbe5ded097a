package kvraft

import (
	"math/rand"
	"time"

	"6.824/labrpc"
)

type Clerk struct {
	servers []*labrpc.ClientEnd
	leader  int
	id, seq int64
}

func MakeClerk(servers []*labrpc.ClientEnd) *Clerk {
	return &Clerk{servers: servers, id: rand.Int63()}
}

func (ck *Clerk) Get(key string) string { return ck.do("KVServer.Get", Op{Kind: "Get", Key: key}) }
func (ck *Clerk) Put(key string, v string) {
	ck.do("KVServer.PutAppend", Op{Kind: "Put", Key: key, Value: v})
}
func (ck *Clerk) Append(key string, v string) {
	ck.do("KVServer.PutAppend", Op{Kind: "Append", Key: key, Value: v})
}

func (ck *Clerk) do(method string, op Op) string {
	ck.seq++
	op.Client, op.Seq = ck.id, ck.seq
	for ; ; ck.leader = (ck.leader + 1) % len(ck.servers) {
		reply := Reply{}
		if ck.servers[ck.leader].Call(method, &op, &reply) && reply.OK {
			return reply.Value
		}
		time.Sleep(10 * time.Millisecond)
	}
}
