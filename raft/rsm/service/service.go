// Package service, a part of rsm, is the server's half of the services on raft/rsm: it checks that
// a request is meant for this cluster, and executes it. Package clerk has the client's half, the
// messages between the two halves, and the RPC handlers that call this package. This package is
// not a stable API.
package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"6.824/labgob"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/internal/deadline"
)

// Machine is a replicated state machine that also answers read-only operations.
type Machine[Op, Result any] interface {
	rsm.Machine[Op, Result]
	// Read executes an operation that changes nothing. The result must stay valid while later
	// operations are applied.
	Read(op Op) Result
}

// Addressee names the servers that a request is meant for. Other servers refuse the request: an
// address may be wrong, or may have been reused. A field that is 0 matches all servers.
type Addressee struct {
	Cluster uint64 // see raft.Identity; in a sharded store, that of its controller
	Group   int    // in a sharded store, the gid

	// Within is how long the client will still wait. An overloaded server whose queue is too long
	// for that refuses a write with rsm.ErrBusy.
	Within time.Duration `json:",omitempty"`
}

// Context returns the context of a request that has just arrived. It never ends: a late answer is
// harmless, and the two clocks may differ. It tells [rsm.Server] and the clients of package clerk
// how long the request's client will wait, and so does a context that is derived from it.
func (to Addressee) Context() context.Context {
	if to.Within == 0 {
		return context.Background()
	}
	return deadline.OfClient(time.Now().Add(to.Within))
}

// ErrWrongCluster means that a request is meant for other servers: see [Addressee].
var ErrWrongCluster = errors.New("wrong cluster or group")

// ErrBadResult means that an operation was executed, but its result would lose a field on the way
// to a client: see [labgob.LossCheck].
var ErrBadResult = errors.New("the result can't be sent")

// Server is one server of a replicated service.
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

// FollowersRead reports whether all servers answer reads: see raft.Config.ForwardReads.
func (s *Server[Op, Result]) FollowersRead() bool { return s.followerReads }

// Open opens a session: see [rsm.Server.Open].
func (s *Server[Op, Result]) Open(to Addressee, closes int64) (session int64, err error) {
	if err := s.accept(to); err != nil {
		return 0, err
	}
	return s.rsm.Open(to.Context(), closes)
}

// Write executes an operation that changes something, once. It checks the addressee, and leaves
// the rest to [rsm.Server.Submit].
func (s *Server[Op, Result]) Write(to Addressee, r rsm.Request, op Op) (result Result, err error) {
	if err := s.accept(to); err != nil {
		return result, err
	}
	result, err = s.rsm.Submit(to.Context(), r, op)
	if err == nil {
		err = s.checkResult(&result)
	}
	return result, err
}

// Read executes a read-only operation, and stores its result. Reads are linearizable and write
// nothing to the log.
func (s *Server[Op, Result]) Read(to Addressee, op *Op, result *Result) error {
	if err := s.accept(to); err != nil {
		return err
	}
	err := s.rsm.Read(context.Background(), func() { *result = s.machine.Read(*op) })
	if err != nil {
		return err
	}
	return s.checkResult(result)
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

// UniqueID returns a positive number that no server returns again.
func (s *Server[Op, Result]) UniqueID(to Addressee) (int64, error) {
	if err := s.accept(to); err != nil {
		return 0, err
	}
	return s.rsm.UniqueID(to.Context())
}

// Submit is [Server.Write] for a client in the server's own process, which needs no addressee and
// may have a deadline.
func (s *Server[Op, Result]) Submit(ctx context.Context, r rsm.Request, op Op) (Result, error) {
	return s.rsm.Submit(ctx, r, op)
}

// ReadAll is [Server.Read] for clients in the server's own process. It executes many operations
// with one confirmation by Raft. All of them must have been requested before the call.
func (s *Server[Op, Result]) ReadAll(ctx context.Context, ops []Op) ([]Result, error) {
	results := make([]Result, len(ops))
	err := s.rsm.Read(ctx, func() {
		for i, op := range ops {
			results[i] = s.machine.Read(op)
		}
	})
	return results, err
}

// accept returns an error unless this server knows that a request is meant for its cluster.
func (s *Server[Op, Result]) accept(to Addressee) error {
	if to.Cluster == 0 {
		return nil
	}
	own := s.Raft().Identity().Cluster
	if own == 0 { // the first commit fixes the cluster's ID, and a read waits for a commit
		if err := s.rsm.Read(context.Background(), func() {}); err != nil {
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
