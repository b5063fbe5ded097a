package service

import (
	"context"

	"6.824/raft/rsm"
)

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
