package raft

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"6.824/labrpc"
	"6.824/raft/consensus"
)

// Members are the servers of a cluster, by ID. Those that [Make] was given have their indices.
type Members = consensus.Members

// Errors of Change. Others are [ErrNotLeader], [ErrTransferring], [ErrKilled], and one that says
// what is wrong with the members.
var (
	ErrChanging = consensus.ErrChanging
	ErrBehind   = consensus.ErrBehind
	ErrNoQuorum = consensus.ErrNoQuorum
)

// Errors of TransferLeadership.
var (
	ErrTransferring    = errors.New("raft: a leadership transfer is already in progress")
	ErrTransferTimeout = errors.New("raft: the leadership transfer timed out")
	ErrNoPeer          = errors.New("raft: no voter has that ID")
)

// Change replaces the members of the cluster while it runs (Raft extended, §6), and returns once
// that is committed. Only the leader can do it. Any number of servers can be added, removed or
// replaced at once; until the new voters have the log, they do not count. If one of them can't
// catch up, Change undoes what it has done, and returns [ErrBehind]. It does the same, with
// [ErrNoQuorum], unless a majority of the resulting voters answers after the call. If the leader
// is removed, it steps down at the end. Removed servers are told: see [Status].Removed.
//
// A new server must run already: see [Config].Join. The others reach it by [Config].Dial. A former
// member may be added again, with its old disk. A server that has lost its disk needs a new
// ID: it has forgotten whom it voted for.
//
// If ctx ends while the new voters are still catching up, the change is undone; another call that
// follows at once continues from the entries that they have received. Once the new voters count,
// the change can't be undone. So if Change returns the error of ctx, or ErrNotLeader, the members
// may still change. After ErrNotLeader, new servers may remain learners.
func (rf *Raft) Change(ctx context.Context, to Members) error {
	id := rf.lastChangeID.Add(1)
	w, err := rf.submit(ctx, consensus.ChangeMembers{ID: id, Members: to.Sorted()}) // a copy
	if err != nil {
		rf.notify(consensus.CancelChange{ID: id})
		return err
	}
	return w.err
}

// Members returns the members by this peer's log, which may lag behind, and the index of the entry
// or snapshot that they are from, 0 if the cluster started with them. During a change they are the
// new ones. A server with [Status].Removed returns the last members that it has heard of. If a
// voter has told it of them, the index is that voter's commit index, even for the first members.
// The slices may be appended to, but their elements must not be modified.
func (rf *Raft) Members() (m Members, index int) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	m = rf.members.Members
	return Members{Voters: slices.Clip(m.Voters), Learners: slices.Clip(m.Learners)}, rf.membersAt
}

// TransferLeadership transfers leadership to another peer, and returns once that peer leads
// (dissertation §3.10). Until then, Start refuses commands. After an election timeout it gives up
// and returns [ErrTransferTimeout], although the other peer may still become leader. Other errors
// are [ErrNotLeader], [ErrTransferring], [ErrNoPeer], [ErrKilled], and that of ctx, which does not
// cancel the transfer. A transfer to the leader itself succeeds at once.
func (rf *Raft) TransferLeadership(ctx context.Context, to int) error {
	w, err := rf.submit(ctx, consensus.Transfer{To: to})
	if err != nil {
		return err
	}
	return w.err
}

// TimeoutNow makes the peer start an election, since the leader transfers leadership to it
// (dissertation §3.10).
func (rf *Raft) TimeoutNow(args *consensus.TimeoutNowArgs, reply *consensus.TimeoutNowReply) {
	handle(rf, args.LeaderID, args, reply)
}

// clientEnd returns the end for calls to a server, or nil if there is no way to reach the server.
// Only the driver calls clientEnd.
func (rf *Raft) clientEnd(to int) *labrpc.ClientEnd {
	end := rf.knownEnd(to)
	if end == nil && to >= len(rf.peers) && rf.config.Dial != nil {
		end = rf.config.Dial(to)
		rf.dialed.Store(to, end)
	}
	return end
}

// knownEnd is clientEnd for other goroutines. It does not dial.
func (rf *Raft) knownEnd(to int) *labrpc.ClientEnd {
	if to < len(rf.peers) {
		return rf.peers[to]
	}
	stored, _ := rf.dialed.Load(to)
	end, _ := stored.(*labrpc.ClientEnd)
	return end
}

// changes has the callers of Change and TransferLeadership.
type changes struct {
	d        *driver
	waiting  map[uint64]*waiter // of Change, by ID
	transfer *waiter            // of TransferLeadership; nil if there is none
}

// start steps the node with a change of the members.
func (c *changes) start(change consensus.ChangeMembers, w *waiter) {
	c.waiting[change.ID] = w
	c.d.node.Step(c.d.now, change)
}

// startTransfer steps the node with a transfer, or answers the caller why the transfer can't
// start.
func (c *changes) startTransfer(t consensus.Transfer, w *waiter) {
	node := c.d.node
	members, _ := node.Members()
	switch {
	case node.Status().Role != Leader:
		w.err = ErrNotLeader
	case !slices.Contains(members.Voters, t.To):
		w.err = ErrNoPeer
	case c.transfer != nil:
		w.err = ErrTransferring
	default:
		c.transfer = w
		node.Step(c.d.now, t)
		return
	}
	w.answer()
}

// sendTimeoutNow sends the requests of a transfer, and takes them out of out.
func (c *changes) sendTimeoutNow(out *consensus.Output) {
	rf := c.d.rf
	out.Messages = slices.DeleteFunc(out.Messages, func(m consensus.Send) (sent bool) {
		if _, sent = m.Msg.(*consensus.TimeoutNowArgs); sent {
			reply := new(consensus.TimeoutNowReply)
			call(rf, rf.clientEnd(m.To), m.To, "Raft.TimeoutNow", m.Msg, reply)
		}
		return sent
	})
}

// answer answers the callers whose changes or transfer have ended.
func (c *changes) answer(out *consensus.Output) {
	if out.Transferred != nil && c.transfer != nil {
		if !out.Transferred.OK {
			c.transfer.err = ErrTransferTimeout
		}
		c.transfer.answer()
		c.transfer = nil
	}
	for _, done := range out.MembersChanged {
		w := c.waiting[done.ID]
		delete(c.waiting, done.ID)
		switch {
		case errors.Is(done.Err, consensus.ErrNotLeader):
			w.err = ErrNotLeader
		case errors.Is(done.Err, consensus.ErrTransferring):
			w.err = ErrTransferring
		case done.Err != nil:
			w.err = fmt.Errorf("raft: members: %w", done.Err)
		}
		w.answer()
	}
}
