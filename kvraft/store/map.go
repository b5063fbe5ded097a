// Package store, a part of kvraft and shardkv, is the key/value store that they replicate: as one
// [Map], and as one Map per shard. [Client] and [Clerk] are the client APIs of both. This package
// is not a stable API.
package store

import (
	"iter"
	"strings"
)

// Map maps keys, in order, to values with versions. A key's version is 1 when it is created and
// goes up by one with each change. The zero Map is empty. Map is a state machine for raft/rsm.
type Map struct {
	tree tree // nil until the first write
	size int  // of all pairs, in bytes

	// Since the last sweep: see release.
	grown    bool // a key was added
	released int  // bytes that were overwritten or deleted
}

// versioned is the value of a key, with its version.
type versioned struct {
	value   string
	version int64
	buffer  *strings.Builder // starts with value; nil if nothing was ever appended
}

// Apply executes a write. Every server calls it with the same operations in the same order, once
// their log entries are committed. It does not detect retries: that is the job of its caller,
// rsm.Sessions.Do.
func (m *Map) Apply(o Op) Result {
	if len(o.Key) > MaxKey {
		return Result{Err: TooLarge}
	}
	old, exists := m.pairs().Get(o.Key)
	switch o.Kind {
	case Put:
		return m.put(o.Key, versioned{value: o.Value, version: old.version})
	case Append:
		if len(old.value)+len(o.Value) > MaxValue {
			return Result{Err: TooLarge}
		}
		return m.put(o.Key, old.append(o.Value))
	case PutIf:
		if old.version != o.Version {
			return conflict(old, exists)
		}
		return m.put(o.Key, versioned{value: o.Value, version: old.version})
	case Delete:
		if !exists {
			return Result{Err: NoKey}
		}
		if o.Version >= 0 && old.version != o.Version { // a negative version matches any
			return conflict(old, exists)
		}
		m.writable().Delete(o.Key)
		m.size -= Pair{o.Key, old.value, 0}.Size()
		m.release(len(o.Key) + len(old.value))
		return Result{Err: OK}
	}
	return Result{Err: BadOp}
}

// put stores v.value under key, with the version that follows v.version.
func (m *Map) put(key string, v versioned) Result {
	if len(v.value) > MaxValue {
		return Result{Err: TooLarge}
	}
	v.version++
	m.set(key, v)
	return Result{Err: OK, Version: v.version}
}

// set stores v under key, and keeps m.size up to date.
func (m *Map) set(key string, v versioned) {
	m.size += Pair{key, v.value, 0}.Size()
	old, replaced := m.writable().Set(key, v)
	if !replaced {
		m.grown = true
		return
	}
	m.size -= Pair{key, old.value, 0}.Size()
	if v.buffer == nil || v.buffer != old.buffer {
		m.release(len(old.value))
	}
}

// conflict returns the result of a write that expected another version than that of old.
func conflict(old versioned, exists bool) Result {
	if !exists {
		return Result{Err: NoKey}
	}
	return Result{Err: WrongVersion, Version: old.version}
}

// Read executes a Get, a Scan or a Range.
func (m *Map) Read(o Op) Result {
	switch o.Kind {
	case Range:
		return m.readRange(o.query())
	case Get:
		v, ok := m.pairs().Get(o.Key)
		if !ok {
			return Result{Err: NoKey}
		}
		return Result{Err: OK, Value: v.value, Version: v.version}
	case Scan:
		return m.scan(o)
	}
	return Result{Err: BadOp}
}

// scan returns the pairs whose keys have the prefix o.Key.
func (m *Map) scan(o Op) Result {
	r := Result{Err: OK}
	size := 0
	for p := range m.From(max(o.Key, o.From)) {
		size += p.Size()
		full := o.Limit > 0 && len(r.Pairs) == o.Limit || len(r.Pairs) > 0 && size > MaxValue
		if full || !strings.HasPrefix(p.Key, o.Key) {
			break
		}
		r.Pairs = append(r.Pairs, p)
	}
	return r
}

// From yields the pairs whose keys are not less than key, in key order.
func (m *Map) From(key string) iter.Seq[Pair] {
	return func(yield func(Pair) bool) {
		m.pairs().Ascend(key, func(key string, v versioned) bool {
			return yield(Pair{key, v.value, v.version})
		})
	}
}

// append returns v with more at the end of its value. The cost does not depend on the length of
// the value, except when the buffer has to grow. Earlier values stay valid: they share the buffer,
// whose bytes never change once they are written.
func (v versioned) append(more string) versioned {
	// The buffer is longer than the value if a copy of the map has appended to the same buffer.
	if v.buffer == nil || v.buffer.Len() != len(v.value) {
		v.buffer = new(strings.Builder)
		v.buffer.Grow(len(v.value) + len(more))
		v.buffer.WriteString(v.value)
	}
	v.buffer.WriteString(more)
	v.value = v.buffer.String()
	return v
}
