package rpc

import (
	"encoding"
	"encoding/gob"
	"reflect"
	"slices"
	"strings"

	"6.824/mr/mrtest/internal/system"
)

// This file records data that net/rpc drops silently, or with an error that is often ignored.
// It looks at values, not types: a field that is lost while it is zero does no harm. It does not
// look into maps, since their order is drawn from the seed, which would change the history.

// deepest is how many levels of a value are examined. Values can be cyclic.
const deepest = 6

// encode is [inbox.encode], and records as a mistake what cannot be sent.
func (x *exchange) encode(in *inbox, value any) (*stream, error) {
	s, err := in.encode(value)
	if err != nil {
		system.Current().Mistakenf("%s: %v", x.method, err)
		return nil, err
	}
	system.Current().CheckRegistered(value)
	if !raceEnabled { // these fields may lack a lock
		if lost := lowerCase(nil, reflect.ValueOf(value), 0); lost != nil {
			system.Current().Mistakenf("%s: lower-case field is not sent, and arrives as zero",
				strings.Join(lost, ", "))
		}
	}
	return s, err
}

// decode is [inbox.decode], and records a value that does not fit the receiver's type.
func (x *exchange) decode(in *inbox, s *stream, into any) error {
	err := in.decode(s, into)
	if err != nil {
		system.Current().Mistakenf("%s: %v", x.method, err)
	} else {
		system.Current().CheckRegistered(into)
	}
	return err
}

// checkOverwritten records a call whose decoded reply has fields that were zero at the server.
func (x *exchange) checkOverwritten(reply any) {
	for _, path := range x.omitted {
		if v := fieldAt(reflect.ValueOf(reply), path); v.IsValid() && !isOmitted(v) {
			system.Current().Mistakenf("%s: the reply is decoded into a non-zero variable at %v; "+
				"a field that the server has left zero keeps its old value", x.method,
				x.step.Line())
			return
		}
	}
}

// lowerCase adds to lost each unexported field in v that is not zero, as "Type.field".
func lowerCase(lost []string, v reflect.Value, depth int) []string {
	if depth == deepest {
		return lost
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return lowerCase(lost, v.Elem(), depth+1)
	case reflect.Slice, reflect.Array:
		const examined = 16 // elements
		for i := range min(v.Len(), examined) {
			lost = lowerCase(lost, v.Index(i), depth+1)
		}
	case reflect.Struct:
		if encodesItself(v.Type()) {
			break
		}
		for i := range v.NumField() {
			f := v.Type().Field(i)
			if f.IsExported() {
				lost = lowerCase(lost, v.Field(i), depth+1)
			} else if isData(f.Type) && !isOmitted(v.Field(i)) {
				if name := v.Type().Name() + "." + f.Name; !slices.Contains(lost, name) {
					lost = append(lost, name)
				}
			}
		}
	}
	return lost
}

// zeroFields returns the exported fields in v that gob omits, as prefix+".Field.Field".
func zeroFields(v reflect.Value, prefix string, depth int) (paths []string) {
	v = reflect.Indirect(v)
	if v.Kind() != reflect.Struct || encodesItself(v.Type()) || depth == deepest {
		return nil
	}
	for i := range v.NumField() {
		f := v.Type().Field(i)
		if !f.IsExported() || !isData(f.Type) {
			continue
		}
		switch path := prefix + "." + f.Name; {
		case reflect.Indirect(v.Field(i)).Kind() == reflect.Struct:
			paths = append(paths, zeroFields(v.Field(i), path, depth+1)...)
		case isOmitted(v.Field(i)):
			paths = append(paths, path)
		}
	}
	return paths
}

// fieldAt returns the field at a path of [zeroFields], or the zero Value if v has none.
func fieldAt(v reflect.Value, path string) reflect.Value {
	for name := range strings.SplitSeq(path[1:], ".") {
		v = reflect.Indirect(v)
		if v.Kind() != reflect.Struct {
			return reflect.Value{}
		}
		f, ok := v.Type().FieldByName(name)
		if !ok || len(f.Index) > 1 { // gob does not look into embedded structs
			return reflect.Value{}
		}
		v = v.Field(f.Index[0])
	}
	return v
}

// isOmitted reports whether gob would leave out a field with this value.
func isOmitted(v reflect.Value) bool {
	return v.IsZero() || (v.Kind() == reflect.Slice && v.Len() == 0)
}

// isData reports whether anybody could expect a field of a type to be sent.
func isData(t reflect.Type) bool {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	isLock := t.PkgPath() == "sync" || strings.HasSuffix(t.PkgPath(), "/standin/sync")
	return t.Kind() != reflect.Func && t.Kind() != reflect.Chan && !isLock
}

// encodesItself reports whether gob leaves a type to its own method, as it does a time.Time.
func encodesItself(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return p.Implements(reflect.TypeFor[gob.GobEncoder]()) ||
		p.Implements(reflect.TypeFor[encoding.BinaryMarshaler]())
}
