package shardkv

import (
	"bytes"
	"cmp"
	"io"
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
