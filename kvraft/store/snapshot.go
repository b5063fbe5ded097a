package store

import (
	"fmt"
	"io"
	"reflect"

	"6.824/labgob"
)

// Copy returns a copy of the map in constant time. The two maps share their memory, and each
// copies a part before it writes to that part.
func (m *Map) Copy() *Map { return &Map{tree: copyOf(m.tree), size: m.size, grown: m.grown} }

// stored is the snapshot format of a map.
type stored struct{ Pairs []Pair }

var storedCodec, _ = labgob.CodecFor(reflect.TypeFor[stored]())

// Capture implements rsm.Machine.
func (m *Map) Capture() func() ([]byte, error) {
	frozen := m.Copy()
	return func() ([]byte, error) {
		s := stored{make([]Pair, 0, frozen.pairs().Len())}
		for p := range frozen.From("") {
			s.Pairs = append(s.Pairs, p)
		}
		return storedCodec.Append(make([]byte, 0, frozen.size+overhead), s)
	}
}

// Restore implements rsm.Machine.
func (m *Map) Restore(b []byte) error {
	var s stored
	if err := storedCodec.Decode(b, &s); err != nil {
		return err
	}
	var restored Map
	for _, p := range s.Pairs {
		if err := restored.Load(p); err != nil {
			return err
		}
	}
	*m = restored
	return nil
}

// Load adds a pair of a snapshot or of a moving shard. Its key must be greater than all others.
func (m *Map) Load(p Pair) error {
	if last, _, nonEmpty := m.pairs().Max(); nonEmpty && p.Key <= last || p.Version <= 0 {
		return fmt.Errorf("store: key %.99q, version %d, can't follow key %.99q",
			p.Key, p.Version, last)
	}
	m.size, m.grown = m.size+p.Size(), true
	m.writable().Load(p.Key, versioned{value: p.Value, version: p.Version})
	return nil
}

// Extend appends p.Value, the next part of a value, to the last pair.
func (m *Map) Extend(p Pair) error {
	last, old, nonEmpty := m.pairs().Max()
	if !nonEmpty || p.Key != last || p.Version != old.version {
		return fmt.Errorf("store: key %.99q, version %d, does not continue the last pair",
			p.Key, p.Version)
	}
	if old.buffer != nil {
		old.buffer.Grow(len(p.Value)) // doubles the buffer, where a write adds only a quarter
	}
	m.set(p.Key, old.append(p.Value))
	return nil
}

var pairCodec, _ = labgob.CodecFor(reflect.TypeFor[Pair]())

// Encode writes a snapshot of the map to w, without holding the snapshot in memory. The bytes are
// the same as those from Capture.
func (m *Map) Encode(w io.Writer) (err error) {
	const piece = 128 << 10
	// This encodes the struct stored step by step. In labgob's format, a struct consists of its
	// non-empty fields, each after its field number, and of a final zero.
	b := make([]byte, 0, min(m.size, piece)+overhead)
	if n := m.pairs().Len(); n > 0 {
		b = labgob.AppendLength(append(b, 1), n)
	}
	var pair Pair // escapes to the heap, so declaring it in the loop would allocate each time
	for pair = range m.From("") {
		b, err = pairCodec.Append(b, &pair)
		if err == nil && len(b) >= piece {
			_, err = w.Write(b)
			b = b[:0]
		}
		if err != nil {
			return err
		}
	}
	_, err = w.Write(append(b, 0))
	return err
}
