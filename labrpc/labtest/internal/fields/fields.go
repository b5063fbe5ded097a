// Package fields reads the fields of a server under test by reflection, including unexported ones.
// It takes no lock and calls no method of the server, so reading cannot change a run. The caller
// must ensure that all goroutines of the server are blocked.
package fields

import (
	"bytes"
	"reflect"
	"time"
)

// A Reader tracks the fields of the structs that make up one server. The zero value is ready to
// use.
type Reader struct {
	rootTypes  []reflect.Type // types of the structs passed to Add
	fields     []field
	numUpdates int    // number of non-nil results of Changes
	scratch    []byte // buffer that is reused for encoding
}

// A field is a tracked field of a server.
type field struct {
	name      string        // qualified by the struct's name, as in "Raft.votedFor"
	serverPkg string        // import path of the struct's package
	value     reflect.Value // the live field
	lastJSON  []byte        // encoding of value at the previous call of Changes
}

// Add starts tracking the struct that server points to. It ignores other kinds of values, and
// structs of the test harness.
func (r *Reader) Add(server any) {
	v := reflect.ValueOf(server)
	if v.Kind() != reflect.Pointer || v.Elem().Kind() != reflect.Struct {
		return
	}
	t := v.Type().Elem()
	if isHarness(t) {
		return
	}

	r.rootTypes = append(r.rootTypes, t)
	for i := range t.NumField() {
		if f := t.Field(i); isServerState(f.Type, t.PkgPath()) {
			r.fields = append(r.fields, field{
				name:      t.Name() + "." + f.Name,
				serverPkg: t.PkgPath(),
				value:     makeReadable(v.Elem().Field(i)),
			})
		}
	}
}

// FullEvery is the interval between full updates: one in every FullEvery results of
// [Reader.Changes] lists all fields, whether or not they changed. A viewer can therefore
// reconstruct a server's state without reading the run from its start.
const FullEvery = 100

// Changes returns an update: a JSON object with the fields that have changed since the previous
// call. It returns nil if none has changed. Times are given relative to start.
func (r *Reader) Changes(start time.Time) []byte {
	isFullUpdate := r.numUpdates%FullEvery == 0
	anyChanged := false
	var update []byte
	for i := range r.fields {
		f := &r.fields[i]
		changed := r.refresh(f, start)
		if changed {
			anyChanged = true
		}
		if changed || isFullUpdate {
			update = appendMember(update, f)
		}
	}
	if !anyChanged {
		return nil
	}
	r.numUpdates++
	return append(update, '}')
}

// refresh updates f.lastJSON from the live field, and reports whether it has changed.
func (r *Reader) refresh(f *field, start time.Time) bool {
	e := encoder{
		out:        r.scratch[:0],
		serverPkg:  f.serverPkg,
		rootTypes:  r.rootTypes,
		start:      start,
		valuesLeft: maxValues,
	}
	e.writeValue(f.value, 0)
	r.scratch = e.out
	if bytes.Equal(e.out, f.lastJSON) {
		return false
	}
	f.lastJSON = append(f.lastJSON[:0], e.out...)
	return true
}

// appendMember appends f to an unfinished JSON object. If object is empty, it opens the object.
func appendMember(object []byte, f *field) []byte {
	if len(object) == 0 {
		object = append(object, '{')
	} else {
		object = append(object, ',')
	}
	object = appendString(object, f.name)
	object = append(object, ':')
	return append(object, f.lastJSON...)
}

// Size returns the total size, in bytes, of the JSON of all tracked fields. It indicates how
// expensive the latest call of Changes was.
func (r *Reader) Size() int {
	size := 0
	for _, f := range r.fields {
		size += len(f.lastJSON)
	}
	return size
}

// makeReadable returns a view of the addressable struct field f without the restrictions that
// package reflect places on unexported fields.
func makeReadable(f reflect.Value) reflect.Value {
	if f.CanInterface() {
		return f
	}
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}
