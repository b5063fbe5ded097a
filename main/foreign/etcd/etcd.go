// Package etcd has go.etcd.io/raft/v3 with the course's Raft API. This package is not a stable
// API.
package etcd

import (
	"io"
	"log"
	"maps"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"6.824/labrpc/loop"
	course "6.824/raft"
	"6.824/raft/rafttest"
	"6.824/raft/rafttest/adapt"
)

// tick is the unit of the library's timeouts.
const tick = 20 * time.Millisecond

// Raft is a RawNode with a loop around it, as the library's documentation describes it. Node i of
// a cluster has the ID i+1.
type Raft struct {
	peer    rafttest.Peer
	rand    *rand.Rand
	node    *loop.Node
	raw     *raft.RawNode
	log     *memory
	numbers adapt.Numbers
	store   *adapt.Store
	apply   func(course.ApplyMsg)

	state     atomic.Pointer[raft.BasicStatus]
	err       atomic.Pointer[error]
	reads     map[string]chan<- int // by context: ReadIndex calls
	transfers map[uint64]chan<- struct{}
}

// memory is the library's storage in memory, with a fixed configuration.
type memory struct {
	*raft.MemoryStorage
	voters *raftpb.ConfState
}

func (m *memory) InitialState() (*raftpb.HardState, *raftpb.ConfState, error) {
	hard, _, err := m.MemoryStorage.InitialState()
	return hard, m.voters, err
}

// Make starts a node. change edits its configuration.
func Make(p rafttest.Peer, change ...func(*raft.Config)) *Raft {
	r := &Raft{peer: p, rand: p.Rand(), log: &memory{raft.NewMemoryStorage(), &raftpb.ConfState{}},
		apply: adapt.Deliver(p.Process, p.ApplyCh), reads: map[string]chan<- int{},
		transfers: map[uint64]chan<- struct{}{}}
	r.state.Store(&raft.BasicStatus{})
	for i := range p.Ends {
		r.log.voters.Voters = append(r.log.voters.Voters, uint64(i+1))
	}
	config := &raft.Config{
		ID: uint64(p.Me + 1), ElectionTick: 15, HeartbeatTick: 5, Storage: r.log,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, CheckQuorum: true, PreVote: true,
		DisableProposalForwarding: true,
		Logger:                    &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}
	for _, f := range change {
		f(config)
	}
	err := r.recover()
	if err == nil {
		config.Applied = r.log.first() - 1
		r.draw(func() { r.raw, err = raft.NewRawNode(config) })
	}
	r.node = loop.Start(p.Process)
	if err != nil {
		r.fail(err)
		return r
	}
	r.state.Store(new(r.raw.BasicStatus()))
	r.node.Post(func() {
		// machines don't start at the same instant
		r.node.After(time.Duration(r.rand.Int64N(int64(tick))), func() {
			r.node.Every(tick, func() { r.turn(0, r.raw.Tick) })
		})
	})
	return r
}

// turn performs a step of the library and what follows from it. It returns the answer to a peer
// whose request the step has handled, if there is one.
func (r *Raft) turn(asker uint64, step func()) (answer *raftpb.Message) {
	if r.Err() != nil {
		return nil
	}
	r.draw(step)
	for r.raw.HasReady() {
		ready := r.raw.Ready()
		if err := r.save(ready); err != nil {
			r.fail(err)
			return nil
		}
		r.state.Store(new(r.raw.BasicStatus())) // it is durable now
		for _, m := range ready.Messages {
			if m.GetTo() == asker && raft.IsResponseMsg(m.GetType()) && answer == nil {
				answer = m
			} else {
				r.send(m)
			}
		}
		for _, e := range ready.CommittedEntries {
			if isCommand(e) {
				command, err := adapt.Decode(e.GetData())
				if err != nil {
					r.fail(err)
					return nil
				}
				r.apply(course.ApplyMsg{CommandValid: true, Command: command,
					CommandIndex: r.numbers.UpTo(e.GetIndex())})
			}
		}
		for _, read := range ready.ReadStates {
			if done := r.reads[string(read.RequestCtx)]; done != nil {
				done <- r.numbers.UpTo(read.Index)
			}
		}
		r.draw(func() { r.raw.Advance(ready) })
	}
	if _, leads := r.GetState(); !leads && len(r.reads) > 0 { // the library has dropped them
		for _, id := range slices.Sorted(maps.Keys(r.reads)) {
			close(r.reads[id])
		}
		clear(r.reads)
	}
	if done := r.transfers[r.raw.BasicStatus().Lead]; done != nil {
		close(done)
		delete(r.transfers, r.raw.BasicStatus().Lead)
	}
	return answer
}

func isCommand(e *raftpb.Entry) bool {
	return e.GetType() == raftpb.EntryNormal && len(e.GetData()) > 0
}

// Start proposes a command.
func (r *Raft) Start(command any) (index, term int, isLeader bool) {
	data, err := adapt.Encode(command)
	if err != nil {
		return -1, 0, false
	}
	r.node.Do(func() {
		r.turn(0, func() {
			err = r.raw.Propose(data)
			term = int(r.raw.BasicStatus().GetTerm())
		})
		index, isLeader = r.numbers.UpTo(r.log.last()), err == nil && r.Err() == nil
	})
	return index, term, isLeader
}

// GetState returns the current term, and whether this node leads.
func (r *Raft) GetState() (term int, isLeader bool) {
	s := r.state.Load()
	return int(s.GetTerm()), s.RaftState == raft.StateLeader && r.Err() == nil
}

// Err returns the reason that the node has failed, if it has.
func (r *Raft) Err() error {
	if err := r.err.Load(); err != nil {
		return *err
	}
	return nil
}

func (r *Raft) fail(err error) {
	r.err.Store(&err)
	r.node.Close()
}

// Kill stops the node.
func (r *Raft) Kill() { r.node.Close() }
