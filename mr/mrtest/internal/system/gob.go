package system

import (
	"reflect"
	"sync"
	"sync/atomic"
)

// A real process can send or receive a value in an interface only if it has itself registered the
// type with gob. Simulated processes share gob's registry, and this file notices if that matters.

// registered has the types that any process of any run has registered.
var registered struct {
	sync.Map
	some atomic.Bool
}

// base returns the type by which gob knows a type.
func base(t reflect.Type) reflect.Type {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}

// NoteRegistered notes that the process registers the type of a value with gob.
func (p *Process) NoteRegistered(value any) {
	t := base(reflect.TypeOf(value))
	if t == nil || isPredefined(t) {
		return
	}
	registered.Store(t, true)
	registered.some.Store(true)
	p.Locked(func() { p.gobTypes[t] = true })
}

// isPredefined reports whether gob knows a type from the start: a basic one, or a slice of that.
func isPredefined(t reflect.Type) bool {
	if t.Kind() == reflect.Slice && t.Name() == "" {
		t = t.Elem()
	}
	return t.Name() != "" && t.PkgPath() == ""
}

// CheckRegistered calls [Process.Unmodelled] if gob could encode or decode a value only because
// another process has registered a type.
func (p *Process) CheckRegistered(value any) {
	if !registered.some.Load() {
		return
	}
	if t := p.borrowed(reflect.ValueOf(value)); t != nil {
		_ = p.Unmodelled("a " + t.String() + " that only another process has registered with gob")
	}
}

// borrowed returns such a type within a value, nil if there is none. gob has taken the value, so
// it has no cycles.
func (p *Process) borrowed(v reflect.Value) (t reflect.Type) {
	switch v.Kind() {
	case reflect.Interface:
		if v.IsNil() {
			return nil
		}
		t := base(v.Elem().Type())
		own := false
		p.Locked(func() { own = p.gobTypes[t] })
		if _, known := registered.Load(t); known && !own {
			return t
		}
		return p.borrowed(v.Elem())
	case reflect.Pointer:
		return p.borrowed(v.Elem())
	case reflect.Slice, reflect.Array:
		for i := 0; i < v.Len() && t == nil; i++ {
			t = p.borrowed(v.Index(i))
		}
	case reflect.Map:
		for _, value := range v.Seq2() { // the first type by name, whatever the map's order
			if u := p.borrowed(value); u != nil && (t == nil || u.String() < t.String()) {
				t = u
			}
		}
	case reflect.Struct:
		for i := 0; i < v.NumField() && t == nil; i++ {
			if v.Type().Field(i).IsExported() {
				t = p.borrowed(v.Field(i))
			}
		}
	}
	return t
}
