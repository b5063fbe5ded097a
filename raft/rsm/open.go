package rsm

import "context"

// Open opens a session and returns its ID. The same log entry closes the client's previous
// session, unless closes is 0: see [Sessions]. If the reply is lost, the client can open another
// session; the first will eventually be dropped.
func (s *Server[Op, Result]) Open(ctx context.Context, closes int64) (session int64, err error) {
	out := s.replicate(ctx, openCommand(s.Opening(closes)), nil)
	return out.id, out.err
}

// Opening returns the data that a log entry needs in order to open a session. It is for machines
// that keep [Sessions] of their own, as shardkv does for each shard.
func (s *Server[Op, Result]) Opening(closes int64) Opening {
	return Opening{Closes: closes, Limit: s.config.MaxSessions, Nonce: s.nonce()}
}

// UniqueID returns a positive number that no replica returns again. It needs a log entry, but no
// session.
func (s *Server[Op, Result]) UniqueID(ctx context.Context) (int64, error) {
	out := s.replicate(ctx, uniqueIDCommand(s.nonce()), nil)
	return out.id, out.err
}

// idAt returns the unique ID of the entry at index. The factor avoids the numbers that releases
// before envelope 3 gave out. Those were IDs of sessions, which are less than twice the index: see
// renumber.
func idAt(index int) int64 { return 2 * int64(index) }
