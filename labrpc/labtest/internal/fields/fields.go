// Package fields reads the fields of a server under test by reflection, unexported ones included.
// It takes no lock and calls no method of the server, so reading can't change a run. The caller
// makes sure that the server's goroutines are at rest.
package fields

import (
	"bytes"
	"reflect"
	"time"
)

// A Reader reads the structs that make up one server. Its zero value has none.
type Reader struct {
	roots   []reflect.Type
	fields  []field
	changes int // how often Changes has returned some
	buf     []byte
}

type field struct {
	name  string // Raft.votedFor
	home  string // the package of its struct
	value reflect.Value
	last  []byte // as JSON
}

// Add adds the struct that server points to. It ignores other values.
func (r *Reader) Add(server any) {
	v := reflect.ValueOf(server)
	if v.Kind() != reflect.Pointer || v.Elem().Kind() != reflect.Struct {
		return
	}
	t := v.Type().Elem()
	if isHarness(t) {
		return
	}
	r.roots = append(r.roots, t)
	for i := range t.NumField() {
		if f := t.Field(i); isData(f.Type, t.PkgPath()) {
			r.fields = append(r.fields, field{name: t.Name() + "." + f.Name, home: t.PkgPath(),
				value: readable(v.Elem().Field(i))})
		}
	}
}

// FullEvery is how often Changes returns all fields, for those who read only the end of a run.
const FullEvery = 100

// Changes returns the fields that have changed since the last call as a JSON object, or nil if
// none has. Times are given relative to start.
func (r *Reader) Changes(start time.Time) []byte {
	var out []byte
	changed := false
	for i := range r.fields {
		f := &r.fields[i]
		e := encoder{out: r.buf[:0], home: f.home, roots: r.roots, start: start, room: maxValues}
		e.value(f.value, 0)
		r.buf = e.out
		if !bytes.Equal(e.out, f.last) {
			changed = true
			f.last = append(f.last[:0], e.out...)
		} else if r.changes%FullEvery != 0 {
			continue
		}
		out = append(append(appendString(append(out, ','), f.name), ':'), f.last...)
	}
	if !changed {
		return nil
	}
	r.changes++
	out[0] = '{'
	return append(out, '}')
}

// Size returns how many bytes of JSON the last call of Changes has compared.
func (r *Reader) Size() (n int) {
	for _, f := range r.fields {
		n += len(f.last)
	}
	return n
}

// readable returns an addressable field without the restrictions of an unexported one.
func readable(f reflect.Value) reflect.Value {
	if f.CanInterface() {
		return f
	}
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}
