package quote

import (
	"reflect"
	"slices"
	"strings"

	"6.824/labrpc/labtest/internal/stalls"
)

// This file distinguishes the elements of a map or a slice, so that a read of data["a"] is not
// traced to a write of data["b"]. Each step (executed line) has a linked list, Indices, with the
// key that its goroutine last used for each map or slice. An entry's field What identifies the map
// or slice. One special entry, [stalls.Request], holds the current client request instead of a
// key.

// stringKeys returns the strings that the line of s used as map keys.
func (s step) stringKeys() []string {
	var keys []string
	for index := s.Indices; index != nil; index = index.Older {
		key, isString := index.Value.(string)
		if isString && index.What != stalls.Request && index.BelongsTo(s.Note) {
			keys = append(keys, key)
		}
	}
	return keys
}

// usesKey reports whether the line of s accessed a map with the given key.
func (s step) usesKey(key string) bool { return slices.Contains(s.stringKeys(), key) }

// selectsElement reports whether the line of s accessed an element of a map or a slice.
func (s step) selectsElement() bool { return s.Indices != nil && s.Indices.BelongsTo(s.Note) }

// isElementAlias reports whether s only takes an element's address, as in s := &kv.shards[i].
func (s step) isElementAlias() bool {
	return s.is(stalls.Local) && s.selectsElement() && strings.Contains(s.Code, "= &")
}

// mayBeSameElement reports whether the steps write and read may access the same element of field.
// The result is true unless their keys are known to differ. write is either a write to field, or a
// condition that controls such a write.
func (j *journal) mayBeSameElement(write, read step, field stalls.Var) bool {
	for index := write.Indices; index != nil; index = index.Older {
		other := read.Indices.Find(index.What)
		if other == nil || sameKey(index.Value, other.Value) {
			continue
		}
		// The keys differ. fields[0] is the indexed map or slice, and the rest are the fields of
		// its elements.
		fields := j.operandsOf(index.Note).targets
		if !slices.Contains(fields, field) {
			continue
		}
		// If field belongs to an element, as data does in shards[i].data, different keys prove
		// that the elements differ. If field is the indexed map itself, a write on another line
		// than the index might replace the whole map. The key then counts only if it is on the
		// line of the write, or if write is a condition.
		indexesContainer := fields[0] != field
		if indexesContainer || index.BelongsTo(write.Note) || write.isCondition() {
			return false
		}
	}
	return true
}

// sameKey reports whether a == b. Unlike ==, it accepts an unhashable key, which the journal can
// contain if that key made the code under test panic.
func sameKey(a, b any) bool {
	if a == nil {
		return b == nil
	}
	return reflect.ValueOf(a).Comparable() && a == b
}

// mayBeSameRequest reports whether two steps may be processing the same client request. It
// compares the recorded arguments of the state machine's Submit and DoOp, and is true if either is
// unknown.
func mayBeSameRequest(a, b step) bool {
	x := a.Indices.Find(stalls.Request)
	y := b.Indices.Find(stalls.Request)
	return x == nil || y == nil || sameKey(x.Value, y.Value)
}
