package rules

import (
	"reflect"
	"slices"
	"sync"

	"6.824/raft/rafttest/names"
)

// A view is a struct of an unknown type. The zero view has no fields.
type view struct {
	reflect.Value
	fields []reflect.StructField // the exported ones, with those of embedded structs
}

// layouts caches the fields of a view by reflect.Type, for all runs of the process.
var layouts sync.Map

// viewOf returns a view of the struct that body points to, or the zero view.
func viewOf(body any) view { return viewOfValue(reflect.ValueOf(body)) }

func viewOfValue(v reflect.Value) view {
	v = reflect.Indirect(v)
	if v.Kind() != reflect.Struct {
		return view{}
	}
	return view{v, layoutOf(v.Type())}
}

func layoutOf(t reflect.Type) []reflect.StructField {
	fields, ok := layouts.Load(t)
	if !ok {
		fields = slices.DeleteFunc(reflect.VisibleFields(t), func(f reflect.StructField) bool {
			_, behindPointer := reflect.Zero(t).FieldByIndexErr(f.Index)
			return !f.IsExported() || behindPointer != nil ||
				(f.Anonymous && f.Type.Kind() == reflect.Struct)
		})
		layouts.Store(t, fields)
	}
	return fields.([]reflect.StructField)
}

func (v view) field(f reflect.StructField) reflect.Value { return v.FieldByIndex(f.Index) }

// only returns the field with such a name and type. It returns false unless there is exactly one.
func (v view) only(n *names.Pattern, fits func(reflect.Type) bool) (reflect.StructField, bool) {
	return pick(v.fields, n, fits)
}

func pick(fields []reflect.StructField, n *names.Pattern,
	fits func(reflect.Type) bool) (reflect.StructField, bool) {
	return names.Pick(n, func(yield func(string, reflect.StructField) bool) {
		for _, f := range fields {
			if f.IsExported() && fits(f.Type) && !yield(f.Name, f) {
				return
			}
		}
	})
}

// A Field is an integer or a bool in a message. It is invalid if the message has no such field.
type Field struct{ reflect.Value }

// FieldOf returns the field with such a name of the struct that body points to.
func FieldOf(body any, n *names.Pattern) Field {
	v := reflect.Indirect(reflect.ValueOf(body))
	fits := isInteger
	if n == names.Granted || n == names.Success || n == names.PreVote {
		fits = isBool
	}
	if v.Kind() != reflect.Struct {
		return Field{}
	}
	f, ok := pick(reflect.VisibleFields(v.Type()), n, fits)
	if !ok {
		return Field{}
	}
	value, _ := v.FieldByIndexErr(f.Index) // it is invalid if an embedded pointer is nil
	return Field{value}
}

// True reports whether a bool exists and is true.
func (f Field) True() bool { return f.IsValid() && f.Bool() }

// Number returns the value of an integer, or 0 if it is invalid.
func (f Field) Number() int {
	if !f.IsValid() {
		return 0
	}
	return integer(f.Value)
}

// SetNumber sets an integer. Many implementations count terms and indices in uint64.
func (f Field) SetNumber(n int) { f.Set(reflect.ValueOf(n).Convert(f.Type())) }

// number returns the only integer with such a name.
func (v view) number(n *names.Pattern) (int, bool) {
	f, ok := v.only(n, isInteger)
	if !ok {
		return 0, false
	}
	return integer(v.field(f)), true
}

// entry reads two numbers into e, and reports whether both exist.
func (v view) entry(e *entry, index, term *names.Pattern) bool {
	var hasIndex, hasTerm bool
	e.index, hasIndex = v.number(index)
	e.term, hasTerm = v.number(term)
	return hasIndex && hasTerm
}

// data returns the fields that are not numbers, bools or strings, and so may hold entries or a
// snapshot.
func (v view) data() []reflect.StructField {
	return slices.DeleteFunc(slices.Clone(v.fields), func(f reflect.StructField) bool {
		return f.Type.Kind() <= reflect.Float64 || f.Type.Kind() == reflect.String
	})
}

// hasNil reports whether a field is an empty interface value, as the command of a no-op often is.
func (v view) hasNil() bool {
	return slices.ContainsFunc(v.fields, func(f reflect.StructField) bool {
		return f.Type.Kind() == reflect.Interface && v.field(f).IsNil()
	})
}

// termFieldOf returns the field with the term in a type of entries, which may be pointers.
func termFieldOf(entryType reflect.Type) (reflect.StructField, bool) {
	entryType = pointee(entryType)
	if entryType.Kind() != reflect.Struct {
		return reflect.StructField{}, false
	}
	return pick(layoutOf(entryType), names.EntryTerm, isInteger)
}

// termReader returns a function that reads the term of an entry. That of a nil entry is 0.
func termReader(entryType reflect.Type) (termOf func(reflect.Value) int, ok bool) {
	f, ok := termFieldOf(entryType)
	return func(e reflect.Value) int {
		e = reflect.Indirect(e)
		if !e.IsValid() {
			return 0
		}
		return integer(e.FieldByIndex(f.Index))
	}, ok
}

// pointee returns the type that t points to, or t if it is no pointer.
func pointee(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

func isBool(t reflect.Type) bool { return t.Kind() == reflect.Bool }

func isInteger(t reflect.Type) bool {
	return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64
}

func integer(v reflect.Value) int {
	if v.CanUint() {
		return int(v.Uint())
	}
	return int(v.Int())
}
