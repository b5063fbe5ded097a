package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"6.824/labrpc/tcp"
	"6.824/main/internal/kvproto"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/service"
)

// Admin has the RPC handlers for what is not the store's business.
type Admin struct{ s *Server }

// Describe returns what a client needs to know.
func (a *Admin) Describe(_ *kvproto.Nothing, reply *kvproto.Description) {
	*reply = kvproto.Description{Settings: a.s.settings, Store: a.s.confirmedID(),
		Self: a.s.Status(), Entries: a.s.book.Entries()}
}

// Gossip exchanges addresses with another server. The reply says that they are on the disk.
func (a *Admin) Gossip(args *kvproto.Gossip, reply *kvproto.Gossip) {
	if args.Store != 0 && args.Store == a.s.storeID() && a.s.learn(args.Entries) == nil {
		*reply = kvproto.Gossip{Store: args.Store, Entries: a.s.book.Entries()}
	}
}

// Change changes the members of the server's group, if it leads.
func (a *Admin) Change(args *kvproto.ChangeArgs, reply *kvproto.ChangeReply) {
	ctx, cancel := context.WithTimeout(a.s.ctx, args.Timeout)
	defer cancel()
	err := a.s.change(ctx, args.Add, args.Remove)
	switch {
	case errors.Is(err, raft.ErrChanging):
		err = rsm.ErrBusy
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrTransferring),
		err != nil && a.s.ctx.Err() != nil:
		err = rsm.ErrWrongLeader
	case errors.Is(err, context.DeadlineExceeded):
		reply.Late, err = true, nil
	case err != nil:
		reply.Error, err = err.Error(), nil
	}
	reply.Answer = service.AnswerOf(err, a.s.name.ID, a.s.raft)
}

// Status returns the server's state.
func (s *Server) Status() kvproto.Status {
	r := s.raft.Status()
	members, membersAt := s.raft.Members()
	status := kvproto.Status{Name: s.name.String(), Group: s.name.Group, Addr: s.own.Addr,
		Etcd: s.own.Etcd, HTTP: s.own.HTTP, PID: os.Getpid(),
		Role:     strings.ToLower(r.Role.String()),
		Voters:   kvproto.Names(s.name.Group, members.Voters),
		Learners: kvproto.Names(s.name.Group, members.Learners), LastTerm: r.LastTerm,
		Term: r.Term, Snapshot: r.SnapshotIndex, Applied: r.Applied, Commit: r.CommitIndex,
		Last: r.LastIndex, Bytes: int64(s.disk.StateSize()) + int64(s.disk.SnapshotSize())}
	if r.Leader >= 0 {
		status.Leader = s.peer(r.Leader).String()
	}
	switch {
	case isRemoved(r, membersAt, s.record.Founders == 0) || s.book.Entries()[status.Name].Removed:
		status.Role, status.Leader = kvproto.Removed, ""
	case r.Role != raft.Leader && !slices.Contains(members.Voters, s.name.ID):
		status.Role = kvproto.Joining
	}
	return status
}

// isRemoved reports whether Raft's status shows a removal. If a server that has joined knows of it
// from a voter and not from its own log, its addition may just be lost, so the book must decide.
func isRemoved(r raft.Status, membersAt int, joined bool) bool {
	return r.Removed && (!joined || membersAt <= r.CommitIndex)
}

// peer returns the name of a server of this one's group.
func (s *Server) peer(id int) kvproto.Name { return kvproto.Name{Group: s.name.Group, ID: id} }

// AdminName is the name in the certificate of a client that may change members and groups.
const AdminName = "admin"

// allow decides what a client may call. Peers may call everything, and without certificates,
// anybody can claim to be one.
func (s *Server) allow(caller tcp.Caller, method string, _ any) error {
	if caller.Peer {
		return nil
	}
	switch method {
	case "Admin.Describe", "KVServer.Open", "KVServer.Read", "KVServer.Write", "ShardKV.Open",
		"ShardKV.Read", "ShardKV.Write", "ShardKV.Status", "ShardCtrler.Read":
		return nil
	case "Admin.Change", "ShardCtrler.Open", "ShardCtrler.Write":
		if s.security.Certs == nil || caller.Name == AdminName {
			return nil
		}
		return fmt.Errorf("only the client %q may change members and groups", AdminName)
	}
	return fmt.Errorf("only servers may call %s", method)
}
