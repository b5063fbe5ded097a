package raftplay

import (
	"reflect"
	"slices"

	"6.824/raft/rafttest/names"
)

// This file decodes the fields of a student's Raft, whose types are not known in advance. Each
// decoder reports false if the field has an unsuitable type.

// unwrap returns the value inside a pointer, an interface, or a type of package sync/atomic. For a
// nil pointer or interface, it returns the zero Value.
func unwrap(v reflect.Value) reflect.Value {
	if v.Kind() == reflect.Struct && v.Type().PkgPath() == "sync/atomic" {
		v = v.FieldByName("v") // the atomic types store their value in this field
	}
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	return reflect.Indirect(v)
}

// intValue converts a value of any signed or unsigned integer type to an int.
func intValue(v reflect.Value) (int, bool) {
	switch {
	case v.CanInt():
		return int(v.Int()), true
	case v.CanUint():
		return int(v.Uint()), true
	}
	return 0, false
}

// intOrString converts a value of any integer or string type to a plain int or string.
func intOrString(v reflect.Value) (any, bool) {
	if v.Kind() == reflect.String {
		return v.String(), true
	}
	return intValue(v)
}

func (f field) asInt() (int, bool) { return intValue(f.value) }

func (f field) asIntOrString() (any, bool) { return intOrString(f.value) }

// asVote decodes votedFor. It is like asInt, but decodes a nil pointer as noServer.
func (f field) asVote() (int, bool) {
	isNil := !f.value.IsValid() && f.column == nil
	if isNil {
		return noServer, true
	}
	return f.asInt()
}

// asIntPerPeer decodes a field like nextIndex. The result is -1 for a peer that has no value.
func (f field) asIntPerPeer(numPeers int) ([]int, bool) {
	values, ok := f.valuePerPeer(numPeers)
	if !ok {
		return nil, false
	}
	numbers := slices.Repeat([]int{-1}, numPeers)
	for peer, value := range values {
		value = unwrap(value)
		if !value.IsValid() {
			continue
		}
		numbers[peer], ok = intValue(value)
		if !ok {
			return nil, false
		}
	}
	return numbers, true
}

// valuePerPeer returns the elements of a collection that is indexed by peer ID: a slice, an array,
// a map, or f.column, which holds one field of each struct in a slice. A missing element is the
// zero Value.
func (f field) valuePerPeer(numPeers int) ([]reflect.Value, bool) {
	values := make([]reflect.Value, numPeers)
	if f.column != nil {
		copy(values, f.column)
		return values, true
	}

	switch f.value.Kind() {
	case reflect.Slice, reflect.Array:
		for peer := range min(f.value.Len(), numPeers) {
			values[peer] = f.value.Index(peer)
		}
	case reflect.Map:
		for key, value := range f.value.Seq2() {
			peer, ok := intValue(key)
			if !ok {
				return nil, false
			}
			if 0 <= peer && peer < numPeers {
				values[peer] = value
			}
		}
	default:
		return nil, false
	}
	return values, true
}

// asLogTerms decodes a slice of log entries, and returns their terms. A nil entry has the term 0.
func (f field) asLogTerms() ([]int, bool) {
	if f.value.Kind() != reflect.Slice {
		return nil, false
	}
	termField, ok := findTermField(f.value.Type().Elem())
	if !ok {
		return nil, false
	}

	terms := make([]int, f.value.Len())
	for i := range terms {
		if entry := unwrap(f.value.Index(i)); entry.IsValid() {
			terms[i], _ = intValue(entry.Field(termField))
		}
	}
	return terms, true
}

// findTermField returns the index of the integer field that holds the term of a log entry.
func findTermField(entryType reflect.Type) (int, bool) {
	if entryType.Kind() == reflect.Pointer {
		entryType = entryType.Elem()
	}
	if entryType.Kind() != reflect.Struct {
		return 0, false
	}
	integerFields := func(yield func(name string, index int) bool) {
		for i := range entryType.NumField() {
			info := entryType.Field(i)
			_, isInteger := intValue(reflect.Zero(info.Type))
			if isInteger && !yield(info.Name, i) {
				return
			}
		}
	}
	return names.Pick(names.LikelyEntryTerm, integerFields)
}
