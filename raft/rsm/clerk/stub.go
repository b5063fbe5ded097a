package clerk

import (
	"6.824/raft/rsm"
	"6.824/raft/rsm/service"
)

// Machine is [service.Machine]: it has the methods Apply, Read, Capture and Restore.
type Machine[Op, Result any] interface{ service.Machine[Op, Result] }

// Service has the RPC handlers that a [Client] calls. It runs at the server, and is in this
// package because the messages are. Each handler forwards its message to a [service.Server]. A
// server embeds a Service; the name of the server's type is the service's name.
type Service[Op, Result any] struct{ *service.Server[Op, Result] }

// NewService calls [service.Start], and returns the server's stub.
func NewService[Op, Result any](machine Machine[Op, Result], config rsm.Config,
	change ...func(*rsm.Config)) *Service[Op, Result] {
	return &Service[Op, Result]{service.Start(machine, config, change...)}
}

// Open forwards to [service.Server.Open].
func (s *Service[Op, Result]) Open(args *OpenArgs, reply *OpenReply) {
	session, err := s.Server.Open(args.To, args.Closes)
	reply.Session, reply.Answer = session, s.Answer(err)
}

// Write forwards to [service.Server.Write].
func (s *Service[Op, Result]) Write(args *WriteArgs[Op], reply *ResultReply[Result]) {
	result, err := s.Server.Write(args.To, args.Request, args.Op)
	reply.Result, reply.Answer = result, s.Answer(err)
}

// Read forwards to [service.Server.Read].
func (s *Service[Op, Result]) Read(args *ReadArgs[Op], reply *ResultReply[Result]) {
	reply.Answer = s.Answer(s.Server.Read(args.To, &args.Op, &reply.Result))
}

// UniqueID forwards to [service.Server.UniqueID].
func (s *Service[Op, Result]) UniqueID(to *service.Addressee, reply *ResultReply[int64]) {
	id, err := s.Server.UniqueID(*to)
	reply.Result, reply.Answer = id, s.Answer(err)
}

// Answer returns the server's answer to a request that has ended with err.
func (s *Service[Op, Result]) Answer(err error) Answer {
	a := AnswerOf(err, s.Raft().Status().ID, s.Raft())
	a.Followers = s.FollowersRead()
	return a
}
