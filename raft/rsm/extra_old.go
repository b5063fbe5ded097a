package rsm

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"

	"6.824/labgob"
	"6.824/labgob/format"
	"6.824/raft"
)

// This file reads what earlier releases, and earlier versions of a machine, have stored.

// cutCurrentHeader returns a command without its header, if that is the header that this replica
// writes, and if the replica's state needs no upgrade.
func (s *Server[Op, Result]) cutCurrentHeader(raw raft.Raw) (body []byte, ok bool) {
	body, ok = bytes.CutPrefix(raw, s.header.append(make([]byte, 0, 32)))
	return body, ok && s.formats.version >= 1 && !s.formats.inV1
}

// decodeOld is decode for any entry. A replica gets here only if it has old data, or data that it
// can't read.
func (s *Server[Op, Result]) decodeOld(m message) (e entry[Result], err error) {
	if m.raw != nil {
		m.Command = m.raw
	}
	if e.command, e.size, err = commandOf(m.Command); err != nil {
		return e, err
	}
	s.upgradeSessions(e.header)
	f, err := s.formats.of(e.header)
	switch {
	case err != nil:
	case e.hasOperation():
		e.operation, err = f.decode(e.op)
		e.apply = f.apply
	case e.kind() != openSession:
	case e.header.envelope == 1: // no Opening has this effect, so execute gets an idle command
		s.sessions.openV1(m.CommandIndex, s.config.MaxSessions)
		e.command = uniqueIDCommand(0)
	case e.header.envelope == 2: // it has neither a limit nor a nonce
		e.opening = Opening{Closes: e.closes, Limit: s.config.MaxSessions}
	default:
		e.opening, err = e.parseOpening()
	}
	return e, err
}

// commandOf returns the command of a log entry, and its size in bytes without the header.
func commandOf(entry any) (c command, size int, err error) {
	switch e := entry.(type) {
	case raft.Raw:
		h, body, err := cutHeader(e)
		if err == nil {
			c, err = parse(body)
		}
		c.header = h
		return c, len(body), err
	case commandV1:
		c = command{Request: Request{e.Session, e.Seq}, header: headerV1, op: e.Op}
		return c, len(e.Op), nil
	}
	return c, 0, fmt.Errorf("unexpected type %T", entry)
}

// cutHeader returns the header of a command or snapshot, and the rest. Data without a header is
// from release 2.
func cutHeader(b []byte) (h header, rest []byte, err error) {
	if len(b) == 0 || b[0] != headerMark {
		return header{envelope: 2, machine: 1}, b, nil
	}
	b = b[1:]
	for _, field := range [...]*int{&h.envelope, &h.machine} {
		v, size := binary.Uvarint(b)
		if size <= 0 || v > math.MaxInt32 {
			return h, nil, errors.New("malformed header")
		}
		*field, b = int(v), b[size:]
	}
	return h, b, format.Check("rsm envelope", h.envelope, envelopeWithFields)
}

// firstNamed is the first envelope that stores fields by name, and not by position.
const firstNamed = 4

// snapshotV3 is a snapshot of envelopes 2 and 3.
type snapshotV3[Result any] struct {
	Sessions []Session[Result]
	Machine  []byte
}

// decodeOldSnapshot decodes a snapshot of any envelope, whose results have the type Result.
func decodeOldSnapshot[Result any](envelope int, b []byte) (snap snapshot[Result], err error) {
	stored := reflect.TypeFor[snapshotV3[Result]]()
	switch {
	case envelope == 1:
		stored = reflect.TypeFor[snapshotV1[Result]]()
	case envelope >= firstNamed:
		return decodeCurrent[Result](b)
	}
	codec, err := labgob.CodecFor(stored)
	if err == nil {
		err = codec.DecodeShared(b, &snap)
	}
	if envelope == 1 {
		renumber(snap.Sessions)
	}
	return snap, err
}

// In version 1 of the envelope, a session's ID is the index of the entry that opened it, and
// sessions have an order but no time of last use.
//
// Replicas start from snapshots at different indexes, so their logical clocks (Sessions.now)
// differ while they apply entries of version 1. In later versions the clocks must agree, since the
// clock determines the next session's ID. So each replica renumbers its sessions at the first
// command of a later version, and takes no snapshot before that command.

// headerV1 is the header that data of version 1 would have had.
var headerV1 = header{envelope: 1, machine: 0}

// commandV1 is a log entry. It is not a raft.Raw: raft has encoded it.
type commandV1 struct {
	Session int64
	Seq     int64
	Op      []byte
}

func init() { labgob.RegisterName("rsm.command", commandV1{}) }

type snapshotV1[Result any] struct {
	Sessions []sessionV1[Result] // least recently used first
	Machine  []byte
}

type sessionV1[Result any] struct {
	ID   int64
	Seq  int64
	Last Result
}

// openV1 opens the session of the entry at index.
func (ss *Sessions[Result]) openV1(index, limit int) {
	ss.add(Session[Result]{ID: int64(index), Used: ss.now() + 1})
	ss.Trim(limit)
}

// renumber gives sessions consecutive times of last use that follow all of their IDs.
func renumber[Result any](all []Session[Result]) []Session[Result] {
	var last int64
	for _, s := range all {
		last = max(last, s.ID)
	}
	for i := range all {
		all[i].Used = last + int64(i)
	}
	return all
}

// upgradeSessions renumbers the sessions if h is the header of the first command after those of
// version 1.
func (s *Server[Op, Result]) upgradeSessions(h header) {
	if s.formats.inV1 && h != headerV1 {
		all := renumber(slices.Collect(s.sessions.Since(0)))
		s.sessions = NewSessions[Result](Unlimited)
		for _, session := range all {
			s.sessions.add(session)
		}
	}
	s.formats.inV1 = h == headerV1
}
