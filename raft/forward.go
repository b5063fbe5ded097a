package raft

import "6.824/raft/consensus"

// A follower can answer linearizable reads, too: it asks the leader for the index, and the leader
// confirms that it still leads after it was asked (dissertation §6.4).

type readArgs struct {
	From   int
	Header string `json:"-"`
}

// readReply answers a follower. The zero value means that the peer does not lead.
type readReply struct {
	OK    bool
	Index int
}

// ForwardedRead returns a read index to a follower.
func (rf *Raft) ForwardedRead(args *readArgs, reply *readReply) {
	w, ok := rf.ask(forwardedRead{readArgs: args})
	if !ok {
		return
	}
	*reply = readReply{w.err == nil, w.index}
	rf.box.putBack(w)
}

// forwardedRead is a follower's read. It is not forwarded again.
type forwardedRead struct {
	consensus.Read
	*readArgs
}

// confirmedRead is the leader's answer to this peer's own read.
type confirmedRead struct {
	consensus.Read
	waiter *waiter
	readReply
}

// forward asks the leader for a read index. It returns false if this peer knows no other leader.
func (l *driver) forward(w *waiter) bool {
	leader := l.node.Status().Leader
	if !l.rf.config.ForwardReads || w.forwarded || leader < 0 || leader == l.rf.me {
		return false
	}
	end := l.rf.end(leader)
	if end == nil {
		return false
	}
	args, reply := &readArgs{l.rf.me, l.guard.header(leader)}, new(readReply)
	end.Go("Raft.ForwardedRead", args, reply, func(err error) {
		if err != nil {
			*reply = readReply{}
		}
		l.rf.box.post(confirmedRead{waiter: w, readReply: *reply})
	})
	return true
}
