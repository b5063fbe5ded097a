package main

import (
	"errors"
	"fmt"
	"time"

	"6.824/raft"
)

// A raftServer is a service in the course's style: one lock guards its state, and a goroutine
// applies what arrives on applyCh.
type raftServer struct {
	rf      *raft.Raft
	applyCh chan raft.ApplyMsg
	habits

	mu          lock
	lastApplied int
	waiting     map[int]chan any // by index; receives the command that was committed there
}

// habits are the ways in which the servers of two programs differ.
type habits struct {
	applyTime        time.Duration // for each command
	snapshotInterval int           // in commands; 0 for no snapshots
	newPersister     func(me int) *raft.Persister
}

// startRaft starts a cluster and elects its leader. Nobody reads applyCh yet.
func startRaft(w *world, h habits) ([]*raftServer, error) {
	var servers []*raftServer
	var peers []*raft.Raft
	for me, name := range serverNames("raft") {
		persister := raft.MakePersister()
		if h.newPersister != nil {
			persister = h.newPersister(me)
		}
		s := &raftServer{applyCh: make(chan raft.ApplyMsg), habits: h, mu: newLock(),
			waiting: map[int]chan any{}}
		s.rf = raft.Make(w.dial(name, "raft"), me, persister, s.applyCh,
			func(c *raft.Config) { c.Rand = seeded(me) })
		w.serve(name, s.rf)
		servers = append(servers, s)
		peers = append(peers, s.rf)
	}
	return servers, w.electLeader(peers)
}

// startApplying starts the goroutines that read applyCh.
func startApplying(servers ...*raftServer) {
	for _, s := range servers {
		go func() {
			for msg := range s.applyCh {
				s.apply(msg)
			}
		}()
	}
}

func (s *raftServer) apply(msg raft.ApplyMsg) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if msg.SnapshotValid {
		s.lastApplied = msg.SnapshotIndex
	}
	if !msg.CommandValid {
		return
	}
	time.Sleep(s.applyTime)
	index := msg.CommandIndex
	s.lastApplied = index
	if waiter := s.waiting[index]; waiter != nil {
		waiter <- msg.Command
		delete(s.waiting, index)
	}
	if s.snapshotInterval > 0 && index%s.snapshotInterval == 0 {
		s.rf.Snapshot(index, fmt.Append(nil, index))
	}
}

var errNotLeader = errors.New("the leader's Start has returned false")

// put calls Start with the lock held, and waits until the command is applied.
func (s *raftServer) put(command string) error {
	committed := make(chan any, 1)
	s.mu.Lock()
	index, _, isLeader := s.rf.Start(command)
	if isLeader {
		s.waiting[index] = committed
	}
	s.mu.Unlock()
	if !isLeader {
		return errNotLeader
	}
	if <-committed != command {
		return fmt.Errorf("another command was committed at index %d", index)
	}
	return nil
}

// startAll starts the load's commands without waiting for any, and returns the last one's index.
func (s *raftServer) startAll(w *world) (last int, err error) {
	for i := range w.operations() {
		index, _, isLeader := s.rf.Start(w.value)
		if !isLeader {
			return 0, fmt.Errorf("command %d: %w", i+1, errNotLeader)
		}
		last = index
	}
	return last, nil
}

// awaitApplied returns when the servers have applied all commands up to an index.
func awaitApplied(index int, servers ...*raftServer) {
	for _, s := range servers {
		await(func() bool {
			s.mu.Lock()
			defer s.mu.Unlock()
			return s.lastApplied >= index
		})
	}
}
