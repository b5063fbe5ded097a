// Package service serves a state machine of yours on any network and disk: see [Start]. It is the
// server's half of the services on raft/rsm. Package clerk is the client's half.
//
// [Start] runs a server on any network and disk, such as the simulator's. For TCP and real files,
// use package [6.824/raft/replicated], which calls it.
package service

import (
	"context"
	"fmt"

	"6.824/labgob"
	"6.824/raft"
	"6.824/raft/rsm"
)

// Machine is a replicated state machine that also answers read-only operations.
type Machine[Op, Result any] interface {
	rsm.Machine[Op, Result]
	// Read executes an operation that changes nothing. The result must stay valid while later
	// operations are applied.
	Read(op Op) Result
}

// Server is one server of a replicated service. It checks that a request is meant for this
// cluster, and leaves the rest to an [rsm.Server].
//
// Embed it in a type of your own: the name of that type is the name by which clients call it.
type Server[Op, Result any] struct {
	machine       Machine[Op, Result]
	rsm           *rsm.Server[Op, Result]
	followerReads bool
	loss          labgob.LossCheck[Result]
}

// Start starts a server. It applies each change to the configuration first.
func Start[Op, Result any](machine Machine[Op, Result], config rsm.Config,
	change ...func(*rsm.Config)) *Server[Op, Result] {
	for _, f := range change {
		f(&config)
	}
	return &Server[Op, Result]{machine, rsm.Start(machine, config), config.Raft.ForwardReads,
		labgob.NewLossCheck[Result]()}
}

// Raft returns the server's Raft peer. The peer stops with the server. Once its Done is closed,
// its Err has the reason, even if it is the machine that has failed.
func (s *Server[Op, Result]) Raft() *raft.Raft { return s.rsm.Raft() }

// Change replaces the servers of the service while it runs: see [raft.Raft.Change].
func (s *Server[Op, Result]) Change(ctx context.Context, to raft.Members) error {
	return s.Raft().Change(ctx, to)
}

// Kill stops the server.
func (s *Server[Op, Result]) Kill() { s.rsm.Kill() }

// Open is the RPC handler that opens a session: see [rsm.Server.Open].
func (s *Server[Op, Result]) Open(args *OpenArgs, reply *OpenReply) {
	err := s.accept(args.To)
	if err == nil {
		reply.Session, err = s.rsm.Open(args.To.Context(), args.Closes)
	}
	reply.Answer = s.answer(err)
}

// Write is the RPC handler for an operation that changes something. It replies when the operation
// is committed and the machine has executed it, or when this server no longer leads.
func (s *Server[Op, Result]) Write(args *WriteArgs[Op], reply *ResultReply[Result]) {
	err := s.accept(args.To)
	if err == nil {
		reply.Result, err = s.rsm.Submit(args.To.Context(), args.Request, args.Op)
	}
	s.complete(reply, err)
}

// Read is the RPC handler for a read-only operation. It calls the machine once this server has
// applied every entry that was committed before the request arrived. Nothing is logged.
func (s *Server[Op, Result]) Read(args *ReadArgs[Op], reply *ResultReply[Result]) {
	err := s.accept(args.To)
	if err == nil {
		err = s.rsm.Read(args.To.Context(), func() { reply.Result = s.machine.Read(args.Op) })
	}
	s.complete(reply, err)
}

// UniqueID is the RPC handler that returns a positive number which no server returns again.
func (s *Server[Op, Result]) UniqueID(to *Addressee, reply *ResultReply[int64]) {
	err := s.accept(*to)
	if err == nil {
		reply.Result, err = s.rsm.UniqueID(to.Context())
	}
	reply.Answer = s.answer(err)
}

// accept returns an error unless this server knows that a request is meant for its cluster.
func (s *Server[Op, Result]) accept(to Addressee) error {
	if to.Cluster == 0 {
		return nil
	}
	own := s.Raft().Identity().Cluster
	if own == 0 { // the first commit fixes the cluster's ID, and a read waits for a commit
		if err := s.rsm.Read(to.Context(), func() {}); err != nil {
			return err
		}
		own = s.Raft().Identity().Cluster
	}
	switch own {
	case to.Cluster:
		return nil
	case 0:
		return rsm.ErrWrongLeader
	}
	return ErrWrongCluster
}

// complete adds the answer to the reply of an operation that has ended with err.
func (s *Server[Op, Result]) complete(reply *ResultReply[Result], err error) {
	if err == nil {
		err = s.checkResult(&reply.Result)
	}
	reply.Answer = s.answer(err)
}

// checkResult returns ErrBadResult, and clears the result, if a client would not get all of it.
func (s *Server[Op, Result]) checkResult(result *Result) error {
	if err := s.loss.Check(result); err != nil {
		var none Result
		*result = none
		return fmt.Errorf("%w: %w", ErrBadResult, err)
	}
	return nil
}

// answer returns this server's answer to a request that has ended with err.
func (s *Server[Op, Result]) answer(err error) Answer {
	a := AnswerOf(err, s.Raft().Status().ID, s.Raft())
	a.Followers = s.followerReads
	return a
}
