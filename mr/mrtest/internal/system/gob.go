package system

import (
	"reflect"
	"sync"
	"sync/atomic"
)

// A real process can send or receive an interface value only if it has itself registered the
// concrete type with gob. Simulated processes share gob's global registry, which would hide a
// missing registration. This file detects that case.

var (
	// registeredTypes is the set of reflect.Types that any process of any run has registered.
	registeredTypes sync.Map
	// hasRegisteredTypes is true if registeredTypes is not empty.
	hasRegisteredTypes atomic.Bool
)

// baseType strips all pointers from t, as gob does. For example, **T becomes T.
func baseType(t reflect.Type) reflect.Type {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}

// RecordGobType records that the process has registered the type of value with gob.
func (p *Process) RecordGobType(value any) {
	t := baseType(reflect.TypeOf(value))
	if t == nil || isPredefined(t) {
		return
	}
	registeredTypes.Store(t, true)
	hasRegisteredTypes.Store(true)
	p.Locked(func() { p.gobTypes[t] = true })
}

// isPredefined reports whether t is a basic type or a slice of one. These need no registration.
func isPredefined(t reflect.Type) bool {
	if t.Kind() == reflect.Slice && t.Name() == "" {
		t = t.Elem()
	}
	return t.Name() != "" && t.PkgPath() == ""
}

// CheckRegistered calls [Process.Unmodelled] if gob could encode or decode value only because
// another process has registered a type.
func (p *Process) CheckRegistered(value any) {
	if !hasRegisteredTypes.Load() {
		return
	}
	if t := p.findUnregistered(reflect.ValueOf(value)); t != nil {
		_ = p.Unmodelled("a " + t.String() + " that only another process has registered with gob")
	}
}

// findUnregistered searches the interface values within v for a type that only other processes
// have registered. It returns nil if there is none. gob has accepted v, so v has no cycles.
func (p *Process) findUnregistered(v reflect.Value) reflect.Type {
	switch v.Kind() {
	case reflect.Interface:
		if v.IsNil() {
			return nil
		}
		if t := baseType(v.Elem().Type()); p.isRegisteredOnlyByOthers(t) {
			return t
		}
		return p.findUnregistered(v.Elem())
	case reflect.Pointer:
		return p.findUnregistered(v.Elem())
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			if t := p.findUnregistered(v.Index(i)); t != nil {
				return t
			}
		}
	case reflect.Map:
		return p.findUnregisteredInMap(v)
	case reflect.Struct:
		for i := range v.NumField() {
			if !v.Type().Field(i).IsExported() {
				continue
			}
			if t := p.findUnregistered(v.Field(i)); t != nil {
				return t
			}
		}
	}
	return nil
}

// findUnregisteredInMap searches the values of a map. It returns the type whose name sorts first,
// so that the result does not depend on the iteration order.
func (p *Process) findUnregisteredInMap(m reflect.Value) reflect.Type {
	var first reflect.Type
	for _, value := range m.Seq2() {
		t := p.findUnregistered(value)
		if t == nil {
			continue
		}
		if first == nil || t.String() < first.String() {
			first = t
		}
	}
	return first
}

func (p *Process) isRegisteredOnlyByOthers(t reflect.Type) bool {
	_, isRegistered := registeredTypes.Load(t)
	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	return isRegistered && !p.gobTypes[t]
}
