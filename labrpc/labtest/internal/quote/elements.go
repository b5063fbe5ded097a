package quote

import (
	"reflect"
	"slices"
	"strings"

	"6.824/labrpc/labtest/internal/stalls"
)

// This file tells the elements of a map or a slice apart, so that a read of data["a"] is not traced
// to a write of data["b"]. It uses the keys that the journal records: see [stalls.Index].

// stringKeys returns the strings that the line of s has used as map keys.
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

// usesKey reports whether the line of s has accessed a map with the given key.
func (s step) usesKey(key string) bool { return slices.Contains(s.stringKeys(), key) }

// selectsElement reports whether the line of s has accessed an element of a map or a slice.
func (s step) selectsElement() bool { return s.Indices != nil && s.Indices.BelongsTo(s.Note) }

// isElementAlias reports whether s only takes an element's address, as in s := &kv.shards[i].
func (s step) isElementAlias() bool {
	return s.is(stalls.Local) && s.selectsElement() && strings.Contains(s.Code, "= &")
}

// maySameElement reports whether a write to a field, or a condition that controls such a write, may
// concern the element that the step read uses. It is true unless their keys are known to differ.
func (j *journal) maySameElement(write, read step, field stalls.Var) bool {
	for index := write.Indices; index != nil; index = index.Older {
		other := read.Indices.Find(index.What)
		if other == nil || sameKey(index.Value, other.Value) {
			continue
		}
		// After s := &shards[i], the index i says whose s.data is written. An index into data
		// itself counts only on the line of the write, which might otherwise replace the whole map.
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

// sameKey reports whether a == b. Unlike ==, it accepts an unhashable key, which the journal has
// if that key made the code under test panic.
func sameKey(a, b any) bool {
	if a == nil {
		return b == nil
	}
	return reflect.ValueOf(a).Comparable() && a == b
}

// maySameRequest reports whether a call of Submit and a call of DoOp may have the same argument.
func maySameRequest(a, b step) bool {
	x := a.Indices.Find(stalls.Request)
	y := b.Indices.Find(stalls.Request)
	return x == nil || y == nil || sameKey(x.Value, y.Value)
}
