package quote

import (
	"reflect"
	"slices"
	"strings"

	"6.824/labrpc/labtest/internal/stalls"
)

// This file distinguishes the elements of a map or a slice, so that a read of data["a"] is not
// traced to a write of data["b"]. It uses the keys that the journal records: see [stalls.Index].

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

// mayBeSameElement reports whether a write to a field, or a condition that controls such a write,
// may concern the element used by the step read. It is true unless their keys are known to differ.
func (j *journal) mayBeSameElement(write, read step, field stalls.Var) bool {
	for index := write.Indices; index != nil; index = index.Older {
		other := read.Indices.Find(index.What)
		if other == nil || sameKey(index.Value, other.Value) {
			continue
		}
		// The keys differ. That proves that the elements differ if the key selects the struct
		// which contains the field, as i does for s.data after s := &shards[i]. A key into the
		// field itself counts only for a condition or on the line of the write, because a write on
		// another line might replace the whole map.
		fields := j.operandsOf(index.Note).targets
		if !slices.Contains(fields, field) {
			continue
		}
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

// mayBeSameRequest reports whether two steps may be processing the same client request. It compares
// the recorded arguments of the state machine's Submit and DoOp, and is true if either is unknown.
func mayBeSameRequest(a, b step) bool {
	x := a.Indices.Find(stalls.Request)
	y := b.Indices.Find(stalls.Request)
	return x == nil || y == nil || sameKey(x.Value, y.Value)
}
