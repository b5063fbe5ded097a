// Package raft is what the course handed out in 2018, in short, with the elections of nobody.
package raft

import "labrpc"

type Persister struct{ state []byte }

func (ps *Persister) ReadRaftState() []byte { return ps.state }

type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int
}

type Raft struct{ peers []*labrpc.ClientEnd }

func (rf *Raft) GetState() (int, bool) {
	var term int
	var isleader bool
	// Your code here (2A).
	return term, isleader
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	index := -1
	term := -1
	isLeader := true
	// Your code here (2B).
	return index, term, isLeader
}

func (rf *Raft) Kill() {}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	return &Raft{peers: peers}
}
