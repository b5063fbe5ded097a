package shardkv

import (
	"bytes"
	"cmp"
	"io"
	"reflect"

	"6.824/labgob"
	"6.824/shardctrler"
)

// stored is the snapshot format of a machine. It has the states and the cursors, too, so that a
// server that restarts in the middle of a move continues that move.
type stored struct {
	Config  shardctrler.Config
	Owners  [nShards]int
	States  [nShards]State
	Arrived [nShards]cursor
	Moves   int64          // progress.transitions
	Shards  [nShards]piece // each a whole shard, or empty if Absent

	// For the guard.
	Ctrler   uint64
	Steps    int64
	Excused  int
	Stamp    int64
	Receipts receipts
}

var storedCodec, _ = labgob.CodecFor(reflect.TypeFor[stored]())

// Capture implements rsm.Machine.
func (m *machine) Capture() func() ([]byte, error) {
	write := m.Stream()
	return func() ([]byte, error) {
		var b bytes.Buffer
		err := write(&b)
		return b.Bytes(), err
	}
}

// Stream is Capture for a snapshot that need not fit into memory. The function that it returns runs
// on another goroutine while the machine goes on, so that gets copies of the shards.
func (m *machine) Stream() func(io.Writer) error {
	var shards [nShards]*shard
	for i, sh := range m.shards {
		if sh != nil {
			shards[i] = sh.copy()
		}
	}
	s := stored{Config: m.config, Owners: m.owners, States: m.states, Arrived: m.arrived,
		Moves: m.transitions}
	m.guardRecord.saveTo(&s)
	return func(w io.Writer) error { return s.encode(w, shards) }
}

// Restore replaces the machine's state with that of a snapshot. If it fails, it changes nothing.
func (m *machine) Restore(b []byte) error {
	var s stored
	if err := storedCodec.Decode(b, &s); err != nil {
		return err
	}
	var shards [nShards]*shard
	for i, state := range s.States {
		if state == Absent {
			continue
		}
		shards[i] = newShard()
		if err := shards[i].add(s.Shards[i]); err != nil {
			return err
		}
	}
	m.config, m.owners, m.states, m.transitions = s.Config, s.Owners, s.States, s.Moves
	m.shards, m.arrived = shards, s.Arrived
	m.guardRecord.loadFrom(&s)
	m.publish(m.view())
	return nil
}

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
