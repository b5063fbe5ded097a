package repeat

import (
	"bytes"
	"path"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unsafe"
)

// A snapshot holds copies of variables and of the objects that are reachable from them. It
// restores each object in place, so pointers keep their identity: a sentinel error stays equal to
// itself.
type snapshot struct {
	packages map[string][]any  // variables of the packages under test, by import path
	seen     map[objectID]bool // objects that have been saved
	undo     []func()          // each function restores one object
}

// An objectID identifies an object. The type distinguishes a struct from its first field.
type objectID struct {
	address unsafe.Pointer
	typ     reflect.Type
}

// plainDataPackages lists the standard packages whose structs can be restored by copying memory.
// That is not true of a file, a timer or a logger, for example. The empty path stands for unnamed
// struct types.
var plainDataPackages = []string{
	"", "bytes", "container/list", "container/ring", "math/big", "math/rand", "math/rand/v2",
	"strings", "sync/atomic",
}

// isOpaque reports whether t is a struct type that the snapshot must not look into.
func (s *snapshot) isOpaque(t reflect.Type) bool {
	if t.Kind() != reflect.Struct {
		return false
	}
	pkg := t.PkgPath()
	_, isUnderTest := s.packages[pkg]
	isSync := path.Base(pkg) == "sync" // This includes the simulator's replacement for sync.
	return !isUnderTest && !isSync && !slices.Contains(plainDataPackages, pkg)
}

// save saves the addressable value v and everything that is reachable from it.
func (s *snapshot) save(v reflect.Value) {
	id := objectID{address: v.Addr().UnsafePointer(), typ: v.Type()}
	if s.seen[id] {
		return
	}
	s.seen[id] = true

	saved := shallowCopy(v)
	s.undo = append(s.undo, func() {
		// Do not write to an unchanged object, because it may be in read-only memory.
		if !bytes.Equal(rawBytes(v), rawBytes(saved)) {
			v.Set(saved)
		}
	})
	s.saveReferents(v)
}

// saveReferents saves everything that is reachable from the addressable value v, but not v itself.
func (s *snapshot) saveReferents(v reflect.Value) {
	t := v.Type()
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() && !s.isOpaque(t.Elem()) {
			s.save(v.Elem())
		}
	case reflect.Interface:
		if !v.IsNil() {
			s.saveReferents(shallowCopy(v.Elem()))
		}
	case reflect.Slice:
		if v.Cap() > 0 {
			backingArray := valueAt(reflect.ArrayOf(v.Cap(), t.Elem()), v.UnsafePointer())
			s.save(backingArray)
		}
	case reflect.Array:
		holdsBoolsOrNumbers := t.Elem().Kind() <= reflect.Complex128
		if !holdsBoolsOrNumbers {
			for i := range v.Len() {
				s.saveReferents(v.Index(i))
			}
		}
	case reflect.Map:
		s.saveMap(v)
	case reflect.Struct:
		s.saveStructReferents(v)
	}
}

// saveStructReferents implements saveReferents for a struct.
func (s *snapshot) saveStructReferents(v reflect.Value) {
	t := v.Type()
	// The contents of a sync.Pool need no saving, because the runtime empties pools.
	if s.isOpaque(t) || t == reflect.TypeFor[sync.Pool]() {
		return
	}
	switch {
	case t == reflect.TypeFor[sync.Map]():
		if !v.IsZero() {
			s.saveSyncMap(v.Addr().Interface().(*sync.Map))
		}
	case t.PkgPath() == "sync/atomic" && strings.HasPrefix(t.Name(), "Pointer["):
		// An atomic.Pointer[T] stores an untyped pointer. The type *T can be recovered from the
		// struct's first field, which is declared as [0]*T.
		pointerType := t.Field(0).Type.Elem()
		s.saveReferents(valueAt(pointerType, v.Addr().UnsafePointer()))
	default:
		for i := range v.NumField() {
			field := v.Field(i)
			s.saveReferents(valueAt(field.Type(), field.Addr().UnsafePointer()))
		}
	}
}

// saveMap saves the entries of m and everything that is reachable from them. It copies the map
// with the patched runtime, which also preserves the iteration order.
func (s *snapshot) saveMap(m reflect.Value) {
	id := objectID{address: m.UnsafePointer(), typ: m.Type()}
	if m.IsNil() || s.seen[id] {
		return
	}
	s.seen[id] = true

	saved := reflect.MakeMap(m.Type())
	hooks.LabCopyMap(saved.UnsafePointer(), m.Interface())
	s.undo = append(s.undo, func() { hooks.LabCopyMap(id.address, saved.Interface()) })
	for key, value := range m.Seq2() {
		s.saveReferents(shallowCopy(key))
		s.saveReferents(shallowCopy(value))
	}
}

// saveSyncMap saves the entries of m and everything that is reachable from them.
func (s *snapshot) saveSyncMap(m *sync.Map) {
	type entry struct{ key, value any }
	var entries []entry
	for key, value := range m.Range {
		entries = append(entries, entry{key: key, value: value})
		s.saveReferents(reflect.ValueOf(&key).Elem())
		s.saveReferents(reflect.ValueOf(&value).Elem())
	}
	s.undo = append(s.undo, func() {
		m.Clear()
		for _, e := range entries {
			m.Store(e.key, e.value)
		}
	})
}

// restore returns all saved objects to their saved state.
func (s *snapshot) restore() {
	for _, undo := range s.undo {
		undo()
	}
}

// shallowCopy returns an addressable shallow copy of v.
func shallowCopy(v reflect.Value) reflect.Value {
	clone := reflect.New(v.Type()).Elem()
	clone.Set(v)
	return clone
}

// valueAt returns the value of type t at address. The result is writable, even if address points
// to an unexported field.
func valueAt(t reflect.Type, address unsafe.Pointer) reflect.Value {
	return reflect.NewAt(t, address).Elem()
}

// rawBytes returns the memory that the addressable value v occupies.
func rawBytes(v reflect.Value) []byte {
	return unsafe.Slice((*byte)(v.Addr().UnsafePointer()), v.Type().Size())
}
