package raftplay

import (
	"reflect"
	"slices"

	"6.824/raft/rafttest/names"
)

// This file finds the state of Figure 2 in a Raft of an unknown type, by reflection. It takes no
// lock and calls no method, so the server's goroutines must be at rest.

var (
	holderName = names.Of(`.*log.*`) // of a struct around the log
	anyName    = names.Of(`.*`)
)

// deepest is how many structs may lie between a Raft and its state.
const deepest = 3

// fields lists those of a Raft, a level for each depth of the structs in it.
type fields [][]field

type field struct {
	name  string
	value reflect.Value
	// column has the field's values if its struct is an item of a list, such as one per peer.
	column []reflect.Value
	inLog  bool // it lies within a struct that is named after the log
}

func fieldsOf(rf reflect.Value) (all fields) {
	root := plain(rf)
	if root.Kind() != reflect.Struct {
		return nil
	}
	// The search goes neither into other packages, nor back to the Raft.
	isPart := func(v reflect.Value) bool {
		return v.Kind() == reflect.Struct && v.Type() != root.Type() &&
			(v.Type().PkgPath() == root.Type().PkgPath() || v.Type().Name() == "")
	}
	for structs := []field{{value: root}}; len(structs) > 0 && len(all) <= deepest; {
		var level, below []field
		for _, s := range structs {
			for f, v := range s.value.Fields() {
				v = plain(v)
				level = append(level, field{name: f.Name, value: v, inLog: s.inLog})
				if isPart(v) {
					inLog := s.inLog || holderName.Matches(f.Name)
					below = append(below, field{value: v, inLog: inLog})
				} else if v.Kind() == reflect.Slice && !names.Log.Matches(f.Name) {
					level = append(level, columns(v, isPart)...)
				}
			}
		}
		all = append(all, level)
		structs = below
	}
	return all
}

// columns returns the fields of the structs in a list.
func columns(list reflect.Value, isPart func(reflect.Value) bool) (all []field) {
	for i := range list.Len() {
		item := plain(list.Index(i))
		if !isPart(item) || list.Type().Elem().Kind() == reflect.Interface {
			continue
		}
		for k := range item.NumField() {
			if k == len(all) {
				all = append(all, field{name: item.Type().Field(k).Name,
					column: make([]reflect.Value, list.Len())})
			}
			all[k].column[i] = plain(item.Field(k))
		}
	}
	return all
}

// plain returns what a pointer, an interface or a value of package sync/atomic holds. The result
// is invalid if that is nil.
func plain(v reflect.Value) reflect.Value {
	if v.Kind() == reflect.Struct && v.Type().PkgPath() == "sync/atomic" {
		v = v.FieldByName("v")
	}
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	return reflect.Indirect(v)
}

// find returns what read makes of the outermost field with such a name that it can read. It
// returns false if there is none, or if two fit equally well.
func find[T any](all fields, name *names.Pattern, read func(field) (T, bool)) (value T, ok bool) {
	for _, level := range all {
		found := false
		value, ok = names.Pick(name, func(yield func(string, T) bool) {
			for _, f := range level {
				if !name.Matches(f.name) {
					continue
				}
				if v, fits := read(f); fits {
					found = true
					if !yield(f.name, v) {
						return
					}
				}
			}
		})
		if found {
			break
		}
	}
	return value, ok
}

// log returns the terms of the log: the entries with its name, or else the only ones in a struct
// with its name.
func (all fields) log() ([]int, bool) {
	if terms, ok := find(all, names.Log, field.terms); ok {
		return terms, true
	}
	return find(all, anyName, func(f field) ([]int, bool) {
		terms, ok := f.terms()
		return terms, ok && f.inLog
	})
}

func integer(v reflect.Value) (int, bool) {
	switch {
	case v.CanInt():
		return int(v.Int()), true
	case v.CanUint():
		return int(v.Uint()), true
	}
	return 0, false
}

func (f field) number() (int, bool) { return integer(f.value) }

// vote reads a number, which is -1 for a nil pointer.
func (f field) vote() (int, bool) {
	if !f.value.IsValid() && f.column == nil {
		return -1, true
	}
	return f.number()
}

// constant reads a number or a string.
func (f field) constant() (any, bool) {
	if f.value.Kind() == reflect.String {
		return f.value.String(), true
	}
	return integer(f.value)
}

// perPeer returns a function that reads a number for each of n servers. The number is -1 for a
// server that the field lacks.
func perPeer(n int) func(field) ([]int, bool) {
	return func(f field) ([]int, bool) {
		numbers := slices.Repeat([]int{-1}, n)
		ok := true
		set := func(i int, v reflect.Value) {
			v = plain(v)
			if v.IsValid() && ok && i >= 0 && i < n {
				numbers[i], ok = integer(v)
			}
		}
		switch kind := f.value.Kind(); {
		case f.column != nil:
			for i, v := range f.column {
				set(i, v)
			}
		case kind == reflect.Slice || kind == reflect.Array:
			for i := range f.value.Len() {
				set(i, f.value.Index(i))
			}
		case kind == reflect.Map:
			for key, v := range f.value.Seq2() {
				i, isNumber := integer(key)
				ok = ok && isNumber
				set(i, v)
			}
		default:
			return nil, false
		}
		return numbers, ok
	}
}

// terms reads the terms of a slice of entries. That of a nil entry is 0.
func (f field) terms() ([]int, bool) {
	if f.value.Kind() != reflect.Slice {
		return nil, false
	}
	entry := f.value.Type().Elem()
	if entry.Kind() == reflect.Pointer {
		entry = entry.Elem()
	}
	if entry.Kind() != reflect.Struct {
		return nil, false
	}
	at, ok := names.Pick(names.LikelyEntryTerm, func(yield func(string, int) bool) {
		for i := range entry.NumField() {
			t := entry.Field(i)
			if _, fits := integer(reflect.Zero(t.Type)); fits && !yield(t.Name, i) {
				return
			}
		}
	})
	terms := make([]int, f.value.Len())
	for i := 0; ok && i < len(terms); i++ {
		if e := plain(f.value.Index(i)); e.IsValid() {
			terms[i], _ = integer(e.Field(at))
		}
	}
	return terms, ok
}
