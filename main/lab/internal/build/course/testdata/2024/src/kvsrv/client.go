package kvsrv

import (
	"crypto/rand"
	"math/big"

	"6.5840/labrpc"
)

type Clerk struct {
	server  *labrpc.ClientEnd
	id, seq int64
}

func MakeClerk(server *labrpc.ClientEnd) *Clerk {
	id, _ := rand.Int(rand.Reader, big.NewInt(1<<62))
	return &Clerk{server: server, id: id.Int64()}
}

func (ck *Clerk) call(method, key, value string) string {
	ck.seq++
	for {
		var reply Reply
		if ck.server.Call("KVServer."+method, &Args{key, value, ck.id, ck.seq}, &reply) {
			return reply.Value
		}
	}
}

func (ck *Clerk) Get(key string) string           { return ck.call("Get", key, "") }
func (ck *Clerk) Put(key, value string)           { ck.call("Put", key, value) }
func (ck *Clerk) Append(key, value string) string { return ck.call("Append", key, value) }
