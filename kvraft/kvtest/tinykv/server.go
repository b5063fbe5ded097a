// Package tinykv, for study, is a key/value service as a student writes it on top of their own
// Raft, here tinyraft: one mutex, a map, the latest request of each client, and all operations in
// the log. Read Do, apply and execute. The package shares no code with the reference. The suite
// kvtest must accept it, and must reject the bugs in its folder mutants. This package is not a
// stable API.
//
// StartServer and MakeClerk take what the course gives them, and random numbers and a gate, which
// make runs repeatable.
package tinykv

import (
	"bytes"
	"math/rand/v2"
	"sync"
	"time"

	"6.824/labgob"
	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rafttest/tinyraft"
)

// Args is a request. A client numbers its requests.
type Args struct {
	Client, Seq int64
	Kind        string // Get, Put or Append
	Key, Value  string
}

// Reply is the answer to a request. If OK is false, the request may or may not have been executed,
// and the client must try again.
type Reply struct {
	OK    bool
	Value string
}

func init() { labgob.RegisterName("tinykv.Args", Args{}) }

// answerWithin is how long a server waits for a command to be committed.
const answerWithin = 500 * time.Millisecond

// Server is a server of the service.
type Server struct {
	rf        *tinyraft.Raft
	persister *raft.Persister
	limit     int // size of the Raft state at which a snapshot is due; -1 means no snapshots
	quit      chan struct{}

	mu      sync.Mutex
	dead    bool
	data    map[string]string
	last    map[int64]last // by client: the table that detects retries
	waiting map[int]waiter // by index in the log
}

// last is a client's latest executed request and its result.
type last struct {
	Seq   int64
	Value string
}

// waiter is an RPC handler that waits for its command.
type waiter struct {
	client, seq int64
	reply       chan Reply // buffered, so that apply never blocks
}

// StartKVServer starts a server. It is the course's constructor.
func StartKVServer(peers []*labrpc.ClientEnd, me int, persister *raft.Persister,
	maxraftstate int) *Server {
	return StartSimulated(peers, me, persister, maxraftstate, tinyraft.NewRand(), func() {})
}

// StartSimulated is StartKVServer for a run that must repeat: r and pace go to the Raft, and the
// server calls gate before it applies a message.
func StartSimulated(peers []*labrpc.ClientEnd, me int, persister *raft.Persister, maxraftstate int,
	r *rand.Rand, gate func(), pace ...tinyraft.Pace) *Server {
	kv := &Server{
		persister: persister, limit: maxraftstate, quit: make(chan struct{}),
		data: map[string]string{}, last: map[int64]last{}, waiting: map[int]waiter{},
	}
	kv.load(persister.ReadSnapshot())
	applyCh := make(chan raft.ApplyMsg)
	kv.rf = tinyraft.MakeSimulated(peers, me, persister, applyCh, r, pace...)
	go kv.applier(applyCh, gate)
	return kv
}

// Raft returns the server's Raft.
func (kv *Server) Raft() *tinyraft.Raft { return kv.rf }

// Kill stops the server.
func (kv *Server) Kill() {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if !kv.dead {
		kv.dead = true
		close(kv.quit)
		kv.rf.Kill()
	}
}

// Do is the RPC handler for all requests. It appends the request to Raft's log, and waits until
// apply has seen the entry at that index.
func (kv *Server) Do(args *Args, reply *Reply) {
	w := waiter{args.Client, args.Seq, make(chan Reply, 1)}
	kv.mu.Lock()
	index, _, ok := kv.rf.Start(*args)
	if !ok || kv.dead {
		kv.mu.Unlock()
		return
	}
	if other, ok := kv.waiting[index]; ok { // another leader has replaced that waiter's entry
		other.reply <- Reply{}
	}
	kv.waiting[index] = w
	kv.mu.Unlock()

	timeout := time.NewTimer(answerWithin)
	defer timeout.Stop()
	select {
	case *reply = <-w.reply:
	case <-kv.quit:
	case <-timeout.C:
		kv.mu.Lock()
		defer kv.mu.Unlock()
		if kv.waiting[index] == w {
			delete(kv.waiting, index)
		}
	}
}

// applier receives the Raft's messages, and applies them. After Kill it goes on receiving for a
// while, since the Raft may be blocked in a send.
func (kv *Server) applier(applyCh chan raft.ApplyMsg, gate func()) {
	var drained <-chan time.Time
	quit := kv.quit
	for {
		select {
		case m := <-applyCh:
			if drained == nil {
				gate()
				kv.apply(m)
			}
		case <-quit:
			quit, drained = nil, time.After(10*time.Second)
		case <-drained:
			return
		}
	}
}

// apply executes a committed request, answers the handler that waits at its index, and takes a
// snapshot if the log is too large. A snapshot from the Raft replaces the state.
func (kv *Server) apply(m raft.ApplyMsg) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if kv.dead {
		return
	}
	if m.SnapshotValid {
		kv.load(m.Snapshot)
		return
	}
	args, ok := m.Command.(Args)
	if !ok {
		return
	}
	value := kv.execute(args)
	if w, ok := kv.waiting[m.CommandIndex]; ok {
		delete(kv.waiting, m.CommandIndex)
		if w.client == args.Client && w.seq == args.Seq {
			w.reply <- Reply{true, value}
		} else { // another leader's entry was committed at this index
			w.reply <- Reply{}
		}
	}
	if kv.limit > 0 && kv.persister.RaftStateSize() > kv.limit {
		kv.rf.Snapshot(m.CommandIndex, kv.save())
	}
}

// execute executes a request and returns its result. For a retry of the client's latest request,
// it only returns the stored result.
func (kv *Server) execute(args Args) string {
	if kv.last[args.Client].Seq >= args.Seq {
		return kv.last[args.Client].Value
	}
	value := ""
	switch args.Kind {
	case "Get":
		value = kv.data[args.Key]
	case "Put":
		kv.data[args.Key] = args.Value
	case "Append":
		kv.data[args.Key] += args.Value
	}
	kv.last[args.Client] = last{args.Seq, value}
	return value
}

// save encodes the state for a snapshot.
func (kv *Server) save() []byte {
	var b bytes.Buffer
	e := labgob.NewEncoder(&b)
	for _, v := range []any{kv.data, kv.last} {
		if err := e.Encode(v); err != nil {
			panic(err)
		}
	}
	return b.Bytes()
}

// load replaces the state with that of a snapshot. It does nothing if the snapshot is empty.
func (kv *Server) load(snapshot []byte) {
	if len(snapshot) == 0 {
		return
	}
	data, lasts := map[string]string{}, map[int64]last{}
	d := labgob.NewDecoder(bytes.NewReader(snapshot))
	for _, v := range []any{&data, &lasts} {
		if err := d.Decode(v); err != nil {
			panic(err)
		}
	}
	kv.data, kv.last = data, lasts
}
