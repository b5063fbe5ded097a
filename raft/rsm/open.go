package rsm

import (
	"context"
	"encoding/binary"
	"errors"
	"math"
)

// Open opens a session and returns its ID. The same log entry closes the client's previous
// session, unless closes is 0: see [Sessions]. If the reply is lost, the client can open another
// session; the first will eventually be dropped.
func (s *Server[Op, Result]) Open(ctx context.Context, closes int64) (session int64, err error) {
	o := s.Opening(closes)
	out := s.replicate(ctx, command{Request: Request{Seq: o.Nonce}, closes: closes,
		op: binary.AppendVarint(nil, int64(o.Limit))}, nil)
	return out.id, out.err
}

// Opening returns what to log for a new session. It is for machines that keep [Sessions] of their
// own.
func (s *Server[Op, Result]) Opening(closes int64) Opening {
	return Opening{Closes: closes, Limit: s.config.MaxSessions, Nonce: s.nonce()}
}

// open applies the command at index, which opens a session.
func (s *Server[Op, Result]) open(c command, index int) (id int64, err error) {
	switch c.header.envelope {
	case 1:
		s.sessions.openV1(index, s.config.MaxSessions)
		return int64(index), nil
	case 2: // IDs are consecutive, and the log does not have the limit
		return s.sessions.Admit(Opening{Closes: c.closes, Limit: s.config.MaxSessions}), nil
	}
	limit, size := binary.Varint(c.op)
	if size <= 0 {
		return 0, errors.New("truncated command")
	}
	return s.sessions.Admit(Opening{c.closes, int(min(limit, math.MaxInt)), c.Seq}), nil
}

// UniqueID returns a positive number that no replica returns again. It needs a log entry, but no
// session.
func (s *Server[Op, Result]) UniqueID(ctx context.Context) (int64, error) {
	out := s.replicate(ctx, command{Request: Request{uniqueID, s.nonce()}}, nil)
	return out.id, out.err
}

// idAt returns the unique ID of the entry at index. Before envelope 3, clients got the IDs of
// sessions instead, which are less than twice the index: see renumber.
func idAt(index int) int64 { return 2 * int64(index) }
