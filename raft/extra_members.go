package raft

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"6.824/raft/consensus"
	"6.824/raft/internal/identity"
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
		rf.mailbox.post(consensus.CancelChange{ID: id})
		return err
	}
	defer w.recycle()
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

// answerChanges answers the callers of Change whose changes have ended.
func (d *driver) answerChanges(done []consensus.MembersChanged) {
	for _, c := range done {
		w := d.changes[c.ID]
		delete(d.changes, c.ID)
		switch {
		case errors.Is(c.Err, consensus.ErrNotLeader):
			w.err = ErrNotLeader
		case errors.Is(c.Err, consensus.ErrTransferring):
			w.err = ErrTransferring
		case c.Err != nil:
			w.err = fmt.Errorf("raft: members: %w", c.Err)
		}
		w.answer()
	}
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
	defer w.recycle()
	return w.err
}

// startTransfer steps the node with a transfer, or answers the caller why the transfer can't
// start.
func (d *driver) startTransfer(t consensus.Transfer, w *waiter) {
	members, _ := d.node.Members()
	switch {
	case d.node.Status().Role != Leader:
		w.err = ErrNotLeader
	case !slices.Contains(members.Voters, t.To):
		w.err = ErrNoPeer
	case d.transfer != nil:
		w.err = ErrTransferring
	default:
		d.transfer = w
		d.node.Step(d.now, t)
		return
	}
	w.answer()
}

// answerTransfer answers the caller of TransferLeadership, if the transfer has ended.
func (d *driver) answerTransfer(done *consensus.TransferDone) {
	if done == nil || d.transfer == nil {
		return
	}
	if !done.OK {
		d.transfer.err = ErrTransferTimeout
	}
	d.transfer.answer()
	d.transfer = nil
}

// An Identity says which server of which cluster a peer is. It is stored on the peer's disk.
type Identity struct {
	Name string // see [Config].Cluster
	// Cluster tells apart clusters of the same name, such as one that was deleted and created
	// again. It is 0 until the peer learns that an entry was committed, and then never changes.
	Cluster uint64
	Server  int
}

// Identity returns the peer's identity. It never waits.
func (rf *Raft) Identity() Identity {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.identity
}

// SenderOf returns the ID of the peer that the arguments of one of Raft's handlers claim to be
// from, or -1 for any other value. It returns an error if they have no header: the handlers
// would take them for a call of the local program, and check nothing. Package 6.824/labrpc/tcp
// compares the ID with the caller's certificate.
func (rf *Raft) SenderOf(args any) (id int, err error) {
	var text string
	switch m := args.(type) {
	case *consensus.RequestVoteArgs:
		id, text = m.CandidateID, m.Header
	case *consensus.AppendEntriesArgs:
		id, text = m.LeaderID, m.Header
	case *consensus.InstallSnapshotArgs:
		id, text = m.LeaderID, m.Header
	case *consensus.TimeoutNowArgs:
		id, text = m.LeaderID, m.Header
	case *readArgs:
		id, text = m.From, m.Header
	case *keepAlive:
		id, text = m.From, "its fields stand in for a header"
	default:
		return -1, nil
	}
	// Package identity decodes the header later, and compares the sender that it names with id.
	if text == "" {
		return 0, errors.New("raft: the request has no header")
	}
	if id < 0 {
		return 0, fmt.Errorf("raft: the request is from server %d", id)
	}
	return id, nil
}

// Mistakes of an operator that stop a peer. The error of [Raft.Err] wraps one and has the details.
var (
	// ErrIdentity means that a disk or an address belongs to another server or cluster.
	ErrIdentity = identity.ErrIdentity
	// ErrLostState means that the disk lacks votes or entries that the server has acknowledged.
	ErrLostState = identity.ErrLostState
	// ErrSettings means that a setting differs from that of the other servers, and must not.
	ErrSettings = identity.ErrSettings
)
