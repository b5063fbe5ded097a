package shardkv

import (
	"bytes"
	"cmp"
	"io"
	"reflect"
	"slices"

	"6.824/kvraft/store"
	"6.824/labgob"
	"6.824/raft/rsm"
)

// encode writes s with shards in place of its empty Shards, without holding the result in memory.
func (s *stored) encode(w io.Writer, shards [nShards]*shard) error {
	b, err := storedCodec.Append(nil, s)
	if err != nil {
		return err
	}
	// The fields after Shards can't contain these bytes: zero fields are omitted, and no gid is 0.
	empty := bytes.Repeat([]byte{1, 0, 1, 0, 0}, nShards) // From, To, and the end of a piece
	at := bytes.LastIndex(b, empty)
	if _, err := w.Write(b[:at]); err != nil {
		return err
	}
	for _, sh := range shards {
		if err := cmp.Or(sh, newShard()).encode(w); err != nil {
			return err
		}
	}
	_, err = w.Write(b[at+len(empty):])
	return err
}

var sessionsCodec, _ = labgob.CodecFor(reflect.TypeFor[[]rsm.Session[store.Result]]())

// encode writes the whole shard as labgob encodes a piece, without cursors.
func (s *shard) encode(w io.Writer) error {
	sessions := make([]rsm.Session[store.Result], 0, s.sessions.Len())
	b, err := sessionsCodec.Append(make([]byte, 0, sessionSize*cap(sessions)),
		slices.AppendSeq(sessions, s.sessions.Since(0)))
	if err != nil {
		return err
	}
	b[0] = 3 // Sessions is the third field
	if _, err := w.Write(b); err != nil {
		return err
	}
	return s.pairs.Encode(w) // the next field, and the end of the struct
}
