package consensus

import (
	"bytes"
	"errors"

	"6.824/raft/internal/codec"
)

// Appends and their replies are nearly all of Raft's traffic, so they encode themselves. Package
// labrpc calls these methods in place of labgob, which would look at each field's type and name.
//
//	message = version numbers flags length header [entries]

const packedVersion = 1

var errPacked = errors.New("raft: a malformed message, or one of another release")

func (m *AppendEntriesArgs) numbers() [9]*int {
	return [...]*int{&m.Term, &m.LeaderID, &m.PrevLogIndex, &m.PrevLogTerm, &m.Entries.Count,
		&m.LeaderCommit, &m.Round, &m.Seq, &m.Offset}
}

func (m *AppendEntriesReply) numbers() [8]*int {
	return [...]*int{&m.Term, &m.Match, &m.PrevLogIndex, &m.ConflictTerm, &m.ConflictIndex,
		&m.Round, &m.Seq, &m.Offset}
}

// AppendPacked appends the encoding of m.
func (m *AppendEntriesArgs) AppendPacked(b []byte) []byte {
	numbers := m.numbers()
	return append(pack(b, numbers[:], m.Header, m.More, m.Acked), m.Entries.Encoded...)
}

// Unpack decodes what AppendPacked has appended, and does not retain b. It is for the node to judge
// the values, and whether the entries are well-formed.
func (m *AppendEntriesArgs) Unpack(b []byte) error {
	numbers := m.numbers()
	rest, err := unpack(b, numbers[:], &m.Header, &m.More, &m.Acked)
	if m.Entries.Encoded = nil; len(rest) > 0 {
		m.Entries.Encoded = bytes.Clone(rest)
	}
	return err
}

// AppendPacked appends the encoding of m.
func (m *AppendEntriesReply) AppendPacked(b []byte) []byte {
	numbers := m.numbers()
	return pack(b, numbers[:], m.Header, m.Success, m.Held, m.Full)
}

// Unpack decodes what AppendPacked has appended, and does not retain b.
func (m *AppendEntriesReply) Unpack(b []byte) error {
	numbers := m.numbers()
	rest, err := unpack(b, numbers[:], &m.Header, &m.Success, &m.Held, &m.Full)
	if len(rest) > 0 {
		return errPacked
	}
	return err
}

func pack(b []byte, numbers []*int, header string, flags ...bool) []byte {
	b = append(b, packedVersion)
	for _, number := range numbers {
		b = codec.AppendInts(b, *number)
	}
	for _, flag := range flags {
		b = codec.AppendBool(b, flag)
	}
	return append(codec.AppendInts(b, len(header)), header...)
}

// unpack decodes what pack has appended, and returns the rest of b.
func unpack(b []byte, numbers []*int, header *string, flags ...*bool) (rest []byte, err error) {
	in := codec.NewReader(b)
	version := in.Byte()
	for _, number := range numbers {
		*number = int(in.Uvarint())
	}
	for _, flag := range flags {
		*flag = in.Bool()
	}
	*header = string(in.Bytes())
	if in.Failed() || version != packedVersion {
		return nil, errPacked
	}
	return in.Take(in.Len()), nil
}
