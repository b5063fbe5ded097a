package raftplay

import (
	"reflect"

	"6.824/raft/rafttest/names"
)

// This file searches a Raft struct of unknown type for the variables in Figure 2 of the Raft
// paper. It recognizes a variable by its name and type, and also looks into nested structs.

// maxDepth is the deepest level of nested structs that is searched.
const maxDepth = 3

var (
	logStructName = names.Of(`.*log.*`) // matches fields that may wrap the log, like raftLog
	anyName       = names.Of(`.*`)
)

// A field is a struct field that may hold part of the Raft state.
type field struct {
	name  string
	value reflect.Value

	// column is set instead of value if the field belongs to the elements of a slice. For example,
	// the column of "next" holds rf.peers[i].next for each i.
	column []reflect.Value

	inLogStruct bool // whether an enclosing struct matches logStructName
}

// fieldsByDepth groups fields by their nesting depth. The Raft struct's own fields are at index 0.
type fieldsByDepth [][]field

// collectFields lists the fields of rf and of its nested structs, breadth first.
func collectFields(rf reflect.Value) fieldsByDepth {
	root := unwrap(rf)
	if root.Kind() != reflect.Struct {
		return nil
	}

	var levels fieldsByDepth
	parents := []field{{value: root}}
	for len(parents) > 0 && len(levels) <= maxDepth {
		var level []field
		for _, parent := range parents {
			level = append(level, childFields(parent, root.Type())...)
		}
		levels = append(levels, level)

		parents = nil
		for _, f := range level {
			if isSearchable(f.value, root.Type()) {
				parents = append(parents, f)
			}
		}
	}
	return levels
}

// isSearchable reports whether the search may descend into v. It enters only the student's own
// struct types, and does not follow pointers back to the Raft.
func isSearchable(v reflect.Value, raftType reflect.Type) bool {
	if v.Kind() != reflect.Struct || v.Type() == raftType {
		return false
	}
	isAnonymous := v.Type().Name() == ""
	return isAnonymous || v.Type().PkgPath() == raftType.PkgPath()
}

// childFields returns the fields of the struct in parent. For each slice of structs other than the
// log, it also returns the slice's [columnFields].
func childFields(parent field, raftType reflect.Type) []field {
	inLogStruct := parent.inLogStruct || logStructName.Matches(parent.name)
	var children []field
	for info, value := range parent.value.Fields() {
		value = unwrap(value)
		children = append(children, field{name: info.Name, value: value, inLogStruct: inLogStruct})
		if value.Kind() == reflect.Slice && !names.Log.Matches(info.Name) {
			children = append(children, columnFields(value, raftType)...)
		}
	}
	return children
}

// columnFields transposes a slice of structs. It returns one column for each field of the struct.
func columnFields(slice reflect.Value, raftType reflect.Type) []field {
	if slice.Type().Elem().Kind() == reflect.Interface {
		return nil // the elements may have different types
	}
	var columns []field
	for row := range slice.Len() {
		element := unwrap(slice.Index(row))
		if !isSearchable(element, raftType) {
			continue
		}
		for i := range element.NumField() {
			if i == len(columns) {
				columns = append(columns, field{
					name:   element.Type().Field(i).Name,
					column: make([]reflect.Value, slice.Len()),
				})
			}
			columns[i].column[row] = unwrap(element.Field(i))
		}
	}
	return columns
}

// findField returns the decoded value of the least deeply nested field that matches name and that
// decode accepts. It reports false if there is no such field. If several match equally well, it
// returns the value of the first, and also reports false.
func findField[T any](fields fieldsByDepth, name *names.Pattern,
	decode func(field) (T, bool)) (T, bool) {
	for _, level := range fields {
		hasCandidate := false
		candidates := func(yield func(string, T) bool) {
			for _, f := range level {
				if !name.Matches(f.name) {
					continue
				}
				value, ok := decode(f)
				if !ok {
					continue
				}
				hasCandidate = true
				if !yield(f.name, value) {
					return
				}
			}
		}
		value, isUnique := names.Pick(name, candidates)
		if hasCandidate {
			return value, isUnique
		}
	}
	var zero T
	return zero, false
}

// findLog returns the terms of the log entries. It first looks for a slice of entries with a
// typical name, such as rf.log. Failing that, it accepts a slice of entries with any name, if it
// is the only one inside a log wrapper, such as rf.raftLog.data.
func findLog(fields fieldsByDepth) ([]int, bool) {
	if terms, ok := findField(fields, names.Log, field.asLogTerms); ok {
		return terms, true
	}
	return findField(fields, anyName, func(f field) ([]int, bool) {
		if !f.inLogStruct {
			return nil, false
		}
		return f.asLogTerms()
	})
}
