package tinykv

import (
	"math/rand/v2"
	"time"

	"6.824/labrpc"
)

// Clerk is a client.
type Clerk struct {
	servers []*labrpc.ClientEnd
	leader  int // the server that answered last
	id, seq int64
}

// MakeClerk creates a client. It is the course's constructor.
func MakeClerk(servers []*labrpc.ClientEnd) *Clerk {
	return &Clerk{servers: servers, id: rand.Int64()}
}

// MakeSimulatedClerk is MakeClerk for a run that must repeat. It draws the client's id from r, so
// no other client may have the same source.
func MakeSimulatedClerk(servers []*labrpc.ClientEnd, r *rand.Rand) *Clerk {
	return &Clerk{servers: servers, id: r.Int64()}
}

// Get returns the value of a key, or "" if there is none.
func (ck *Clerk) Get(key string) string { return ck.do("Get", key, "") }

// Put sets the value of a key.
func (ck *Clerk) Put(key, value string) { ck.do("Put", key, value) }

// Append appends to the value of a key.
func (ck *Clerk) Append(key, value string) { ck.do("Append", key, value) }

const retryAfter = 20 * time.Millisecond // between rounds over all servers

// do numbers a request, and asks one server after the other until one has executed it. All
// attempts have the same number, by which the servers recognize a retry.
func (ck *Clerk) do(kind, key, value string) string {
	ck.seq++
	args := Args{ck.id, ck.seq, kind, key, value}
	for {
		for range ck.servers {
			var reply Reply
			if ck.servers[ck.leader].Call("Server.Do", &args, &reply) && reply.OK {
				return reply.Value
			}
			ck.leader = (ck.leader + 1) % len(ck.servers)
		}
		time.Sleep(retryAfter)
	}
}
