package shardkv

import (
	"bytes"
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
