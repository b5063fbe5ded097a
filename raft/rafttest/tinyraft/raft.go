// Package tinyraft, for study, is a Raft as a student writes it from Figure 2: one mutex, a
// goroutine per call, a ticker, an applier. It elects leaders, replicates, backs up fast, takes
// snapshots, and does nothing else. Read raft.go, election.go, append.go, apply.go and log.go.
// This package is not a stable API.
//
// It also tests the test suite, rafttest. The suite must accept tinyraft, which shares no code
// with package raft, and must reject each of the mistakes in the folder mutants.
//
// Make takes what the course gives it and a source of random numbers, which makes runs repeatable.
package tinyraft

import (
	"math/rand/v2"
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/raft"
)

// Pace sets the timeouts, which every student chooses differently.
type Pace struct {
	Heartbeat time.Duration // the heartbeat interval
	Election  time.Duration // the shortest election timeout; the longest is twice that
	// Loop says that heartbeats come from a goroutine that each leader starts, not from the
	// ticker. The suite must accept both designs. It is off by default: skip it at first.
	Loop bool
}

var defaultPace = Pace{Heartbeat: 80 * time.Millisecond, Election: 300 * time.Millisecond}

type role int

const (
	follower role = iota
	candidate
	leader
)

// Raft is one peer.
type Raft struct {
	peers     []*labrpc.ClientEnd
	me        int
	persister *raft.Persister
	applyCh   chan raft.ApplyMsg
	pace      Pace

	mu       sync.Mutex // never held while waiting
	rand     *rand.Rand
	dead     bool
	role     role
	deadline time.Time // when the ticker acts next: a leader sends heartbeats, others campaign

	// Persistent state on all servers (Figure 2).
	currentTerm int
	votedFor    int // in currentTerm; -1 if this peer has not voted
	log         log
	snapshot    []byte // ends at log.base

	// Volatile state on all servers.
	commitIndex     int
	lastApplied     int
	applyCond       *sync.Cond     // wakes the applier: there is work, or the peer is dead
	pendingSnapshot *raft.ApplyMsg // a snapshot from the leader that the service does not have yet

	// Volatile state on candidates.
	votes []bool // which peers have voted for this one in currentTerm

	// Volatile state on leaders, by peer.
	nextIndex      []int
	matchIndex     []int
	snapshotSentAt []time.Time // when the peer was last sent a snapshot
}

// Make starts a peer. It is the course's constructor.
func Make(peers []*labrpc.ClientEnd, me int, persister *raft.Persister,
	applyCh chan raft.ApplyMsg) *Raft {
	return MakeSimulated(peers, me, persister, applyCh, NewRand())
}

// NewRand returns a source of random numbers that differs from call to call.
func NewRand() *rand.Rand { return rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())) }

// MakeSimulated is Make for a run that must repeat. The peer draws its election timeouts from r,
// which nobody else may use. An optional pace replaces the default timeouts.
func MakeSimulated(peers []*labrpc.ClientEnd, me int, persister *raft.Persister,
	applyCh chan raft.ApplyMsg, r *rand.Rand, pace ...Pace) *Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, applyCh: applyCh, rand: r,
		pace: defaultPace, votedFor: -1}
	if len(pace) > 0 {
		rf.pace = pace[0]
	}
	rf.applyCond = sync.NewCond(&rf.mu)
	rf.readPersist()
	rf.resetElectionTimer()
	go rf.ticker()
	go rf.applier()
	return rf
}

// Start appends a command to the log if this peer leads.
func (rf *Raft) Start(command any) (index, term int, isLeader bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.dead || rf.role != leader {
		return -1, rf.currentTerm, false
	}
	rf.log.entries = append(rf.log.entries, Entry{rf.currentTerm, command})
	rf.persist()
	rf.matchIndex[rf.me] = rf.log.last()
	rf.advanceCommit()
	rf.replicateToAll()
	return rf.log.last(), rf.currentTerm, true
}

// GetState returns the current term, and whether this peer believes that it leads.
func (rf *Raft) GetState() (term int, isLeader bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.currentTerm, rf.role == leader
}

// Kill stops the peer. Each of its goroutines ends when it next checks rf.dead.
func (rf *Raft) Kill() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.dead = true
	rf.applyCond.Broadcast()
}

// ticker acts on deadlines: leaders send heartbeats, others start elections.
func (rf *Raft) ticker() {
	for {
		rf.mu.Lock()
		wait := time.Until(rf.deadline)
		switch {
		case rf.dead:
			rf.mu.Unlock()
			return
		case wait > 0: // nothing is due yet
		case rf.role == leader:
			rf.deadline = time.Now().Add(rf.pace.Heartbeat)
			if !rf.pace.Loop {
				rf.replicateToAll()
			}
		default:
			rf.campaign()
		}
		rf.mu.Unlock()
		if wait > 0 {
			time.Sleep(min(wait, rf.pace.Heartbeat/2)) // the deadline may move closer meanwhile
		}
	}
}

// heartbeats sends heartbeats as long as this peer leads the term. Only Pace.Loop uses it.
func (rf *Raft) heartbeats(term int) {
	for {
		time.Sleep(rf.pace.Heartbeat)
		rf.mu.Lock()
		if rf.dead || rf.role != leader || rf.currentTerm != term {
			rf.mu.Unlock()
			return
		}
		rf.replicateToAll()
		rf.mu.Unlock()
	}
}

// resetElectionTimer draws a new election timeout. It is random, so that peers rarely become
// candidates at the same time and split the vote (§5.2). rf.mu is held.
func (rf *Raft) resetElectionTimer() {
	least := rf.pace.Election
	rf.deadline = time.Now().Add(least + time.Duration(rf.rand.Int64N(int64(least))))
}

// observeTerm makes this peer a follower if the term of a message is later than its own (Figure 2,
// Rules for Servers, All Servers). rf.mu is held.
func (rf *Raft) observeTerm(term int) {
	if term > rf.currentTerm {
		if rf.role == leader {
			rf.resetElectionTimer() // until now, the deadline was that of the next heartbeats
		}
		rf.currentTerm, rf.votedFor, rf.role = term, -1, follower
		rf.persist()
	}
}

// isCurrent reports whether a reply still matters: the request and the reply are both of the
// current term, and this peer still has the role in which it sent the request. Anything may have
// happened while it waited for the reply without the lock. rf.mu is held.
func (rf *Raft) isCurrent(sentAs role, requestTerm, replyTerm int) bool {
	return rf.role == sentAs && requestTerm == rf.currentTerm && replyTerm == rf.currentTerm
}
