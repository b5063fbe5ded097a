// Package older has the Raft of early versions of etcd with the API of the course's, without
// snapshots. It is a module of its own, since these versions have another module path, and bugs
// that the suite should find. This package is not a stable API.
package older

import (
	"context"
	"io"
	"log"
	oldrand "math/rand"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/coreos/etcd/raft"
	"github.com/coreos/etcd/raft/raftpb"

	"6.824/labrpc/loop"
	course "6.824/raft"
	"6.824/raft/rafttest"
	"6.824/raft/rafttest/adapt"
)

// tick is the unit of the library's timeouts.
const tick = 20 * time.Millisecond

// Raft is a RawNode with a loop around it. Node i of a cluster has the ID i+1.
type Raft struct {
	peer     rafttest.Peer
	rand     *rand.Rand
	timeouts *oldrand.Rand // draws from rand
	node     *loop.Node
	raw      *raft.RawNode
	log      *raft.MemoryStorage
	numbers  adapt.Numbers
	store    *adapt.Store
	apply    func(course.ApplyMsg)
	state    atomic.Pointer[raft.Status]
	reads    map[string]chan<- int // by context: ReadIndex calls
}

// Make starts a node.
func Make(p rafttest.Peer, preVote bool) (*Raft, error) {
	r := &Raft{peer: p, rand: p.Rand(), log: raft.NewMemoryStorage(),
		apply: adapt.Deliver(p.Process, p.ApplyCh), reads: map[string]chan<- int{}}
	r.timeouts = oldrand.New(source{r})
	if err := r.recover(); err != nil {
		return nil, err
	}
	var err error
	r.draw(func() {
		r.raw, err = raft.NewRawNode(&raft.Config{
			ID: uint64(p.Me + 1), ElectionTick: 15, HeartbeatTick: 5, Storage: r.log, Applied: 1,
			MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, CheckQuorum: true, PreVote: preVote,
			Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
		}, nil)
	})
	if err != nil {
		return nil, err
	}
	r.state.Store(r.raw.Status())
	r.node = loop.Start(p.Process)
	r.node.Post(func() {
		r.node.After(time.Duration(r.rand.Int64N(int64(tick))), func() {
			r.node.Every(tick, func() { r.turn(0, r.raw.Tick) })
		})
	})
	return r, nil
}

// turn performs a step of the library and what follows from it. It returns the answer to a peer
// whose request the step has handled, if there is one.
func (r *Raft) turn(asker uint64, step func()) (answer []byte) {
	r.draw(step)
	for r.raw.HasReady() {
		ready := r.raw.Ready()
		r.save(ready)
		r.state.Store(r.raw.Status())
		for _, m := range ready.Messages {
			if m.To == asker && raft.IsResponseMsg(m.Type) && answer == nil {
				answer = marshal(&m)
			} else {
				r.send(m)
			}
		}
		for _, e := range ready.CommittedEntries {
			if len(e.Data) > 0 {
				command, err := adapt.Decode(e.Data)
				if err != nil {
					panic(err) // Start has encoded it
				}
				r.apply(course.ApplyMsg{CommandValid: true, Command: command,
					CommandIndex: r.numbers.UpTo(e.Index)})
			}
		}
		for _, read := range ready.ReadStates {
			if done := r.reads[string(read.RequestCtx)]; done != nil {
				done <- r.numbers.UpTo(read.Index)
			}
		}
		r.draw(func() { r.raw.Advance(ready) })
	}
	return answer
}

func (r *Raft) send(m raftpb.Message) {
	reply := new([]byte)
	r.peer.Ends[m.To-1].Go("Raft.Step", marshal(&m), reply, func(err error) {
		r.node.Post(func() {
			if err != nil {
				r.turn(0, func() { r.raw.ReportUnreachable(m.To) })
			} else if len(*reply) > 0 {
				r.step(*reply)
			}
		})
	})
}

func (r *Raft) step(encoded []byte) (answer []byte) {
	var m raftpb.Message
	if m.Unmarshal(encoded) != nil {
		return nil
	}
	return r.turn(m.From, func() { r.raw.Step(m) })
}

// Step is an RPC handler for the library's messages.
func (r *Raft) Step(message []byte, reply *[]byte) {
	var answer []byte
	if r.node.Do(func() { answer = r.step(message) }) {
		*reply = answer
	}
}

// Start proposes a command.
func (r *Raft) Start(command any) (index, term int, isLeader bool) {
	data, err := adapt.Encode(command)
	r.node.Do(func() {
		if term, isLeader = r.GetState(); !isLeader || err != nil {
			return
		}
		r.turn(0, func() { err = r.raw.Propose(data) })
		last, _ := r.log.LastIndex()
		index = r.numbers.UpTo(last)
	})
	return index, term, isLeader && err == nil
}

// GetState returns the current term, and whether this node leads.
func (r *Raft) GetState() (term int, isLeader bool) {
	s := r.state.Load()
	return int(s.Term), s.RaftState == raft.StateLeader
}

// ReadIndex returns the number of the command up to which a service must have applied the log to
// answer a read.
func (r *Raft) ReadIndex(ctx context.Context) (int, error) {
	done := make(chan int, 1)
	id := ""
	r.node.Do(func() {
		id = entryKey(r.rand.Uint64())
		if _, leads := r.GetState(); leads {
			r.reads[id] = done
			r.turn(0, func() { r.raw.ReadIndex([]byte(id)) })
		} else {
			close(done)
		}
	})
	defer r.node.Post(func() { delete(r.reads, id) })
	select {
	case index, ok := <-done:
		if !ok {
			return 0, course.ErrNotLeader
		}
		return index, nil
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

// Kill stops the node.
func (r *Raft) Kill() { r.node.Close() }
