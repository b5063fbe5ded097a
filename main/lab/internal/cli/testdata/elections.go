// Package raft only elects leaders. The environment chooses its mistake, and whether it prints.
package raft

import (
	"bytes"
	"fmt"
	"log"
	"log/slog"
	"math/rand"
	"os"
	"sync"
	"time"

	"6.824/labgob"
	"6.824/labrpc"
)

var (
	mistake = os.Getenv("MISTAKE")
	logger  = log.New(os.Stdout, "", log.LstdFlags)
	handler = slog.New(slog.NewTextHandler(os.Stderr, nil))
)

func (rf *Raft) debug() {
	if os.Getenv("VERBOSE") == "" {
		return
	}
	me := fmt.Sprint("S", rf.me)
	log.Printf("log %s", me)
	logger.Println("logger", me)
	slog.Info("slog " + me)
	handler.Info("handler " + me)
	fmt.Printf("\x1b[31mprintf %s\x1b[0m\n", me)
	fmt.Print("pieces ")
	fmt.Println(me)
	fmt.Fprintln(os.Stderr, "stderr", me)
	fmt.Fprintln(new(bytes.Buffer), "buffer", me)
	println("builtin", me)
}

type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int
}

type Raft struct {
	peers []*labrpc.ClientEnd
	me    int
	ticks int // only the ticker uses it, without the lock

	mu                           sync.Mutex
	dead                         bool
	state                        string
	currentTerm, votedFor, votes int
	alarm                        time.Time
}

type Args struct{ Term, CandidateId, LastLogIndex, LastLogTerm int }

type Heartbeat struct{ Term int }

type Reply struct {
	Term                 int
	VoteGranted, Success bool
}

func Make(peers []*labrpc.ClientEnd, me int, _ *Persister, _ chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, me: me, state: "follower", votedFor: -1}
	var saved bytes.Buffer
	labgob.NewEncoder(&saved).Encode(-1)
	labgob.NewDecoder(&saved).Decode(&rf.votedFor) // labgob warns, but this works
	rf.postpone()
	go func() {
		for ; rf.tick(); rf.ticks++ {
			time.Sleep(10 * time.Millisecond)
		}
	}()
	return rf
}

func (rf *Raft) postpone() {
	rf.alarm = time.Now().Add(time.Duration(200+rand.Intn(200)) * time.Millisecond)
}

func (rf *Raft) tick() bool {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	switch {
	case time.Now().Before(rf.alarm):
	case rf.state == "leader":
		rf.alarm = time.Now().Add(100 * time.Millisecond)
		rf.broadcast("Raft.AppendEntries", &Heartbeat{rf.currentTerm})
	default:
		rf.currentTerm++
		rf.state, rf.votedFor, rf.votes = "candidate", rf.me, 1
		rf.postpone()
		rf.debug()
		rf.broadcast("Raft.RequestVote", &Args{Term: rf.currentTerm, CandidateId: rf.me})
	}
	return !rf.dead
}

func (rf *Raft) broadcast(method string, args interface{}) {
	for i, peer := range rf.peers {
		if i != rf.me {
			go rf.call(peer, method, args)
		}
	}
}

func (rf *Raft) call(peer *labrpc.ClientEnd, method string, args interface{}) {
	var reply Reply
	peer.Call(method, args, &reply)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.current(reply.Term) && reply.VoteGranted && rf.state == "candidate" {
		if rf.votes++; 2*rf.votes > len(rf.peers) {
			rf.state, rf.alarm = "leader", time.Now()
		}
	}
}

func (rf *Raft) current(term int) bool {
	if term > rf.currentTerm {
		if rf.currentTerm, rf.state = term, "follower"; mistake != "vote kept" {
			rf.votedFor = -1
		}
	}
	return term == rf.currentTerm
}

func (rf *Raft) RequestVote(args *Args, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.debug()
	if rf.current(args.Term) && rf.votedFor < 0 {
		rf.votedFor, reply.VoteGranted = args.CandidateId, true
		rf.postpone()
	}
	reply.Term = rf.currentTerm
}

func (rf *Raft) AppendEntries(args *Heartbeat, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if reply.Success = rf.current(args.Term); reply.Success {
		if rf.state = "follower"; mistake != "deaf" {
			rf.postpone()
		}
	}
	reply.Term = rf.currentTerm
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.currentTerm, rf.state == "leader"
}

func (rf *Raft) Start(interface{}) (int, int, bool) { return -1, -1, false }

func (rf *Raft) Kill() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.dead = true
}
