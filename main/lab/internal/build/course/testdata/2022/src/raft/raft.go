// Package raft is a Raft as a student of the course writes it, without snapshots.
package raft

import (
	"bytes"
	"math/rand"
	"sync"
	"time"

	"6.824/labgob"
	"6.824/labrpc"
)

// ApplyMsg has a field that the course's has not.
type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int
	CommandTerm  int
}

type Entry struct {
	Term    int
	Command interface{}
}

const (
	follower = iota
	candidate
	leader
)

type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	persister *Persister
	me        int
	applyCh   chan ApplyMsg
	news      *sync.Cond // the commit index has changed, or the server was killed
	dead      bool

	role     int
	deadline time.Time // of the election

	term     int
	votedFor int
	log      []Entry // log[0] is before the first
	commit   int
	next     []int
	match    []int
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.term, rf.role == leader
}

func (rf *Raft) persist() {
	w := new(bytes.Buffer)
	e := labgob.NewEncoder(w)
	e.Encode(rf.term)
	e.Encode(rf.votedFor)
	e.Encode(rf.log)
	rf.persister.SaveRaftState(w.Bytes())
}

func (rf *Raft) readPersist(data []byte) {
	if len(data) == 0 {
		return
	}
	d := labgob.NewDecoder(bytes.NewBuffer(data))
	d.Decode(&rf.term)
	d.Decode(&rf.votedFor)
	rf.log = nil
	d.Decode(&rf.log)
}

// Snapshot is still as the course hands it out.
func (rf *Raft) Snapshot(index int, snapshot []byte) {
	// Your code here (2D).
}

type RequestVoteArgs struct{ Term, CandidateId, LastLogIndex, LastLogTerm int }

type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.see(args.Term)
	last := len(rf.log) - 1
	newer := args.LastLogTerm > rf.log[last].Term ||
		args.LastLogTerm == rf.log[last].Term && args.LastLogIndex >= last
	if args.Term == rf.term && newer && (rf.votedFor == -1 || rf.votedFor == args.CandidateId) {
		rf.votedFor, reply.VoteGranted = args.CandidateId, true
		rf.persist()
		rf.wait()
	}
	reply.Term = rf.term
}

type AppendEntriesArgs struct {
	Term, LeaderId, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                                 []Entry
}

type AppendEntriesReply struct {
	Term    int
	Success bool
	Next    int // where the leader should go on
}

func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.see(args.Term)
	reply.Term = rf.term
	if args.Term < rf.term {
		return
	}
	rf.role = follower
	rf.wait()
	if args.PrevLogIndex >= len(rf.log) {
		reply.Next = len(rf.log)
		return
	}
	if term := rf.log[args.PrevLogIndex].Term; term != args.PrevLogTerm {
		for reply.Next = args.PrevLogIndex; rf.log[reply.Next-1].Term == term; {
			reply.Next--
		}
		return
	}
	for i, entry := range args.Entries {
		at := args.PrevLogIndex + 1 + i
		if at < len(rf.log) && rf.log[at].Term == entry.Term {
			continue
		}
		rf.log = append(rf.log[:at:at], args.Entries[i:]...)
		rf.persist()
		break
	}
	reply.Success = true
	if last := args.PrevLogIndex + len(args.Entries); args.LeaderCommit > rf.commit && last > rf.commit {
		rf.commit = args.LeaderCommit
		if last < rf.commit {
			rf.commit = last
		}
		rf.news.Broadcast()
	}
}

// see steps down if there is a later term.
func (rf *Raft) see(term int) {
	if term > rf.term {
		rf.term, rf.votedFor, rf.role = term, -1, follower
		rf.persist()
	}
}

// wait puts off the next election.
func (rf *Raft) wait() {
	rf.deadline = time.Now().Add(time.Duration(300+rand.Intn(300)) * time.Millisecond)
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role != leader || rf.dead {
		return -1, rf.term, false
	}
	rf.log = append(rf.log, Entry{rf.term, command})
	rf.persist()
	rf.replicate()
	return len(rf.log) - 1, rf.term, true
}

func (rf *Raft) Kill() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.dead = true
	rf.news.Broadcast()
}

func (rf *Raft) ticker() {
	for beat := 0; ; beat++ {
		time.Sleep(10 * time.Millisecond)
		rf.mu.Lock()
		switch {
		case rf.dead:
			rf.mu.Unlock()
			return
		case rf.role == leader && beat%10 == 0:
			rf.replicate()
		case rf.role != leader && time.Now().After(rf.deadline):
			rf.elect()
		}
		rf.mu.Unlock()
	}
}

func (rf *Raft) elect() {
	rf.term, rf.votedFor, rf.role = rf.term+1, rf.me, candidate
	rf.persist()
	rf.wait()
	last := len(rf.log) - 1
	args := RequestVoteArgs{rf.term, rf.me, last, rf.log[last].Term}
	votes := 1
	for i := range rf.peers {
		if i == rf.me {
			continue
		}
		go func(i int) {
			reply := RequestVoteReply{}
			if !rf.peers[i].Call("Raft.RequestVote", &args, &reply) {
				return
			}
			rf.mu.Lock()
			defer rf.mu.Unlock()
			rf.see(reply.Term)
			if !reply.VoteGranted || rf.term != args.Term || rf.role != candidate {
				return
			}
			if votes++; votes <= len(rf.peers)/2 {
				return
			}
			rf.role = leader
			for j := range rf.peers {
				rf.next[j], rf.match[j] = len(rf.log), 0
			}
			rf.replicate()
		}(i)
	}
}

// replicate sends everybody what they lack.
func (rf *Raft) replicate() {
	rf.match[rf.me] = len(rf.log) - 1
	for i := range rf.peers {
		if i == rf.me {
			continue
		}
		prev := rf.next[i] - 1
		args := AppendEntriesArgs{Term: rf.term, LeaderId: rf.me, PrevLogIndex: prev,
			PrevLogTerm: rf.log[prev].Term, LeaderCommit: rf.commit,
			Entries: append([]Entry{}, rf.log[prev+1:]...)}
		go rf.send(i, args)
	}
}

func (rf *Raft) send(i int, args AppendEntriesArgs) {
	reply := AppendEntriesReply{}
	if !rf.peers[i].Call("Raft.AppendEntries", &args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.see(reply.Term)
	if rf.role != leader || rf.term != args.Term {
		return
	}
	if !reply.Success {
		if reply.Next > rf.match[i] && reply.Next < rf.next[i] {
			rf.next[i] = reply.Next
		}
		return
	}
	if last := args.PrevLogIndex + len(args.Entries); last > rf.match[i] {
		rf.match[i], rf.next[i] = last, last+1
	}
	for n := len(rf.log) - 1; n > rf.commit && rf.log[n].Term == rf.term; n-- {
		count := 0
		for _, m := range rf.match {
			if m >= n {
				count++
			}
		}
		if count > len(rf.peers)/2 {
			rf.commit = n
			rf.news.Broadcast()
			return
		}
	}
}

// apply hands committed entries to the service.
func (rf *Raft) apply() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	for i := 1; ; i++ {
		for i > rf.commit && !rf.dead {
			rf.news.Wait()
		}
		if rf.dead {
			return
		}
		m := ApplyMsg{true, rf.log[i].Command, i, rf.log[i].Term}
		rf.mu.Unlock()
		rf.applyCh <- m
		rf.mu.Lock()
	}
}

func Make(peers []*labrpc.ClientEnd, me int,
	persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, applyCh: applyCh, votedFor: -1,
		log: make([]Entry, 1), next: make([]int, len(peers)), match: make([]int, len(peers))}
	rf.news = sync.NewCond(&rf.mu)
	rf.readPersist(persister.ReadRaftState())
	rf.wait()
	go rf.ticker()
	go rf.apply()
	return rf
}

// Status is what recorded runs show.
func (rf *Raft) Status() interface{} {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return map[string]interface{}{"deadline of": rf.me, "match": append([]int{}, rf.match...)}
}
