package raft

import (
	"context"
	"errors"
	"fmt"
	"slices"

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

// Change replaces the members of the cluster while it runs (Raft extended, §6), and returns once
// that is committed. Only the leader can do it. Any number of servers can be added, removed or
// replaced at once; until the new voters have the log, they do not count. If one of them can't
// catch up, Change undoes what it has done, and returns [ErrBehind]. It does the same, with
// [ErrNoQuorum], unless a majority of the resulting voters answers after the call. If the leader
// is removed, it steps down at the end. Removed servers are told: see [Status].Removed.
//
// A new server must run already: see [Config].Join. The others reach it by [Config].Dial. It may
// be one that was a member before, with its old disk. A server that has lost its disk needs a new
// ID: it has forgotten whom it voted for.
//
// The end of ctx undoes a change whose voters do not count yet; a call that follows at once
// continues where they have got to. Later it is too late. So if Change returns the error of ctx,
// or ErrNotLeader, the members may still change. After ErrNotLeader, new servers may remain
// learners.
func (rf *Raft) Change(ctx context.Context, to Members) error {
	id := rf.lastChange.Add(1)
	w, err := rf.askUntil(ctx, consensus.ChangeMembers{ID: id, Members: to.Sorted()}) // a copy
	if err != nil {
		rf.box.post(consensus.CancelChange{ID: id})
		return err
	}
	defer rf.box.putBack(w)
	return w.err
}

// Members returns the members by this peer's log, which may lag behind, and the index of the entry
// or snapshot that they are from, 0 if the cluster started with them. During a change they are the
// new ones. A removed server returns those that it was told last. The slices may be appended to,
// but their elements must not be modified.
func (rf *Raft) Members() (m Members, index int) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	m = rf.members.Members
	return Members{Voters: slices.Clip(m.Voters), Learners: slices.Clip(m.Learners)}, rf.membersAt
}

func (l *driver) answerChanges(done []consensus.MembersChanged) {
	for _, d := range done {
		w := l.changes[d.ID]
		delete(l.changes, d.ID)
		switch {
		case errors.Is(d.Err, consensus.ErrNotLeader):
			w.err = ErrNotLeader
		case errors.Is(d.Err, consensus.ErrTransferring):
			w.err = ErrTransferring
		case d.Err != nil:
			w.err = fmt.Errorf("raft: members: %w", d.Err)
		}
		w.answer()
	}
}
