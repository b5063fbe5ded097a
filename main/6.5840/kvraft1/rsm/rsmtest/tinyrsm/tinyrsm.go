// Package tinyrsm, for study, is the course's replicated state machine as a student writes it: one
// mutex, and a channel for each request that waits at its index in the log. It runs on any Raft
// with the methods of raftapi. The folder mutants has the mistakes that students make, as patches,
// to show that the suite rsmtest finds them. This package is not a stable API.
package tinyrsm

import (
	"sync"
	"time"

	"6.5840/kvsrv1/rpc"
	"6.5840/labgob"
	"6.5840/labrpc"
	raft "6.5840/raft1"
	"6.5840/raftapi"
	tester "6.5840/tester1"
)

// StateMachine is the course's.
type StateMachine interface {
	DoOp(any) any
	Snapshot() []byte
	Restore([]byte)
}

// Op is what is in the log. The other fields tell one request from all others, also from those
// before a restart.
type Op struct {
	Me      int
	Started int64
	N       int
	Req     any
}

func init() { labgob.RegisterName("tinyrsm.Op", Op{}) }

// RSM is a replica.
type RSM struct {
	me           int
	started      int64
	maxraftstate int
	sm           StateMachine
	rf           raftapi.Raft

	mu      sync.Mutex
	n       int
	dead    bool
	waiting map[int]waiter // by index in the log
}

// waiter is a call of Submit.
type waiter struct {
	op     Op
	result chan any // has room for one; closed if the request was lost
}

// MakeRSM makes a replica on the course's Raft.
func MakeRSM(servers []*labrpc.ClientEnd, me int, persister *tester.Persister, maxraftstate int,
	sm StateMachine) *RSM {
	return On(func(ch chan raftapi.ApplyMsg) raftapi.Raft {
		return raft.Make(servers, me, persister, ch)
	}, me, persister, maxraftstate, sm, func() {})
}

// On makes a replica on any Raft. It calls gate before it applies a message.
func On(makeRaft func(chan raftapi.ApplyMsg) raftapi.Raft, me int, persister *tester.Persister,
	maxraftstate int, sm StateMachine, gate func()) *RSM {
	r := &RSM{me: me, started: time.Now().UnixNano(), maxraftstate: maxraftstate, sm: sm,
		waiting: make(map[int]waiter)}
	if snapshot := persister.ReadSnapshot(); len(snapshot) > 0 {
		sm.Restore(snapshot)
	}
	applyCh := make(chan raftapi.ApplyMsg)
	r.rf = makeRaft(applyCh)
	go r.read(applyCh, gate)
	return r
}

// Raft returns the Raft.
func (r *RSM) Raft() raftapi.Raft { return r.rf }

// Submit has a request executed.
func (r *RSM) Submit(req any) (rpc.Err, any) {
	r.mu.Lock()
	r.n++
	op := Op{r.me, r.started, r.n, req}
	index, term, isLeader := r.rf.Start(op)
	if !isLeader || r.dead {
		r.mu.Unlock()
		return rpc.ErrWrongLeader, nil
	}
	if old, ok := r.waiting[index]; ok {
		close(old.result)
	}
	w := waiter{op, make(chan any, 1)}
	r.waiting[index] = w
	r.mu.Unlock()

	for {
		select {
		case result, ok := <-w.result:
			if !ok {
				return rpc.ErrWrongLeader, nil
			}
			return rpc.OK, result
		case <-time.After(100 * time.Millisecond):
			if now, _ := r.rf.GetState(); now != term {
				r.forget(index, w)
				return rpc.ErrWrongLeader, nil
			}
		}
	}
}

func (r *RSM) forget(index int, w waiter) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.waiting[index] == w {
		delete(r.waiting, index)
	}
}

// read applies what Raft sends, until it is killed.
func (r *RSM) read(applyCh chan raftapi.ApplyMsg, gate func()) {
	for m := range applyCh {
		gate()
		if m.SnapshotValid {
			r.sm.Restore(m.Snapshot)
		} else if m.CommandValid {
			r.apply(m.CommandIndex, m.Command.(Op))
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.dead = true
	for index, w := range r.waiting {
		close(w.result)
		delete(r.waiting, index)
	}
}

func (r *RSM) apply(index int, op Op) {
	result := r.sm.DoOp(op.Req)
	r.mu.Lock()
	if w, ok := r.waiting[index]; ok {
		delete(r.waiting, index)
		if w.op.Me == op.Me && w.op.Started == op.Started && w.op.N == op.N {
			w.result <- result
		} else {
			close(w.result)
		}
	}
	r.mu.Unlock()
	if r.maxraftstate > 0 && r.rf.PersistBytes() > r.maxraftstate {
		r.rf.Snapshot(index, r.sm.Snapshot())
	}
}
