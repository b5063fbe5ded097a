package rules

import (
	"reflect"
	"slices"
	"sync"

	"6.824/raft/rafttest/names"
)

// A structView reads a struct of a user's type, such as a message or a log entry, by reflection.
// The zero structView has no fields.
type structView struct {
	value  reflect.Value
	fields []reflect.StructField // the result of exportedFields
}

// viewOf returns a view of the struct that body is or points to, or else the zero view.
func viewOf(body any) structView { return viewOfValue(reflect.ValueOf(body)) }

// viewOfValue is [viewOf] for a reflect.Value.
func viewOfValue(v reflect.Value) structView {
	v = reflect.Indirect(v)
	if v.Kind() != reflect.Struct {
		return structView{}
	}
	return structView{value: v, fields: exportedFields(v.Type())}
}

// fieldCache maps a reflect.Type to its exportedFields, for all runs of the process.
var fieldCache sync.Map

// exportedFields returns the exported fields of a struct type, with each embedded struct replaced
// by its own fields. It omits the fields behind an embedded pointer, which may be nil.
func exportedFields(t reflect.Type) []reflect.StructField {
	if fields, ok := fieldCache.Load(t); ok {
		return fields.([]reflect.StructField)
	}
	var fields []reflect.StructField
	for _, f := range reflect.VisibleFields(t) {
		_, err := reflect.Zero(t).FieldByIndexErr(f.Index)
		isBehindPointer := err != nil
		isEmbeddedStruct := f.Anonymous && f.Type.Kind() == reflect.Struct
		if f.IsExported() && !isBehindPointer && !isEmbeddedStruct {
			fields = append(fields, f)
		}
	}
	fieldCache.Store(t, fields)
	return fields
}

// pickField returns the exported field whose name best matches a pattern, among the fields of a
// suitable type. It returns false if no field matches, or if two match equally well.
func pickField(fields []reflect.StructField, name *names.Pattern,
	isSuitable func(reflect.Type) bool) (reflect.StructField, bool) {
	return names.Pick(name, func(yield func(string, reflect.StructField) bool) {
		for _, f := range fields {
			if f.IsExported() && isSuitable(f.Type) && !yield(f.Name, f) {
				return
			}
		}
	})
}

func (v structView) isValid() bool { return v.value.IsValid() }

func (v structView) valueOf(f reflect.StructField) reflect.Value {
	return v.value.FieldByIndex(f.Index)
}

// number returns the value of the integer field that matches name, and whether there is one.
func (v structView) number(name *names.Pattern) (int, bool) {
	f, ok := pickField(v.fields, name, isInteger)
	if !ok {
		return 0, false
	}
	return intValue(v.valueOf(f)), true
}

// entry returns the entry that two fields identify, such as PrevLogIndex and PrevLogTerm, and
// whether both fields exist.
func (v structView) entry(indexName, termName *names.Pattern) (entry, bool) {
	index, hasIndex := v.number(indexName)
	term, hasTerm := v.number(termName)
	return entry{index: index, term: term}, hasIndex && hasTerm
}

// nonScalarValues returns the values of the fields that may hold entries or a snapshot. Entries
// that are encoded, as the reference's are, are returned as the list that a trace shows.
func (v structView) nonScalarValues() []reflect.Value {
	var values []reflect.Value
	for _, f := range v.fields {
		if isScalar(f.Type) {
			continue
		}
		value := v.valueOf(f)
		if value.Kind() == reflect.Struct && value.CanInterface() {
			if encoded, ok := reflect.TypeAssert[interface{ TraceValue() any }](value); ok {
				value = reflect.ValueOf(encoded.TraceValue())
			}
		}
		values = append(values, value)
	}
	return values
}

// hasNilInterface reports whether a field is a nil interface, as the command of a no-op often is.
func (v structView) hasNilInterface() bool {
	return slices.ContainsFunc(v.fields, func(f reflect.StructField) bool {
		return f.Type.Kind() == reflect.Interface && v.valueOf(f).IsNil()
	})
}

// findTermField returns the field with the term of a log entry, whose type may be a pointer.
func findTermField(entryType reflect.Type) (reflect.StructField, bool) {
	entryType = indirectType(entryType)
	if entryType.Kind() != reflect.Struct {
		return reflect.StructField{}, false
	}
	return pickField(exportedFields(entryType), names.EntryTerm, isInteger)
}

// entryTerm returns the term of a log entry, or 0 if the entry is a nil pointer.
func entryTerm(logEntry reflect.Value, termField reflect.StructField) int {
	logEntry = reflect.Indirect(logEntry)
	if !logEntry.IsValid() {
		return 0
	}
	return intValue(logEntry.FieldByIndex(termField.Index))
}

// indirectType returns the type that t points to, or t if it is not a pointer.
func indirectType(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

func isBool(t reflect.Type) bool { return t.Kind() == reflect.Bool }

func isInteger(t reflect.Type) bool {
	return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64
}

// isScalar reports whether t is a bool, an integer, a float or a string.
func isScalar(t reflect.Type) bool {
	return t.Kind() <= reflect.Float64 || t.Kind() == reflect.String
}

// intValue returns the value of a signed or unsigned integer.
func intValue(v reflect.Value) int {
	if v.CanUint() {
		return int(v.Uint())
	}
	return int(v.Int())
}
