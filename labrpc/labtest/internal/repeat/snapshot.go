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

// A snapshot holds copies of variables and of what they point to. It restores each object in
// place, so pointers keep their identity: a sentinel error stays equal to itself.
type snapshot struct {
	packages map[string][]any // under test
	seen     map[object]bool
	undo     []func()
}

type object struct {
	at  unsafe.Pointer
	typ reflect.Type
}

// plainData are the standard packages whose structs are nothing but memory. A file, a timer or a
// logger can't be turned back.
var plainData = []string{"", "bytes", "container/list", "container/ring", "math/big", "math/rand",
	"math/rand/v2", "strings", "sync/atomic"}

// opaque reports whether a type is a struct that the snapshot must not look into.
func (s *snapshot) opaque(t reflect.Type) bool {
	pkg := t.PkgPath()
	_, tested := s.packages[pkg]
	return t.Kind() == reflect.Struct && !tested && !slices.Contains(plainData, pkg) &&
		path.Base(pkg) != "sync" // or its stand-in
}

// first reports whether the snapshot meets an object for the first time.
func (s *snapshot) first(at unsafe.Pointer, t reflect.Type) bool {
	seen := s.seen[object{at, t}]
	s.seen[object{at, t}] = true
	return !seen
}

// save saves an addressable value and what it points to.
func (s *snapshot) save(v reflect.Value) {
	if !s.first(v.Addr().UnsafePointer(), v.Type()) {
		return
	}
	was := copyOf(v)
	s.undo = append(s.undo, func() {
		if !bytes.Equal(memory(v), memory(was)) { // what has not changed may be read-only
			v.Set(was)
		}
	})
	s.follow(v)
}

// follow saves what an addressable value points to.
func (s *snapshot) follow(v reflect.Value) {
	switch t := v.Type(); v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() && !s.opaque(t.Elem()) {
			s.save(v.Elem())
		}
	case reflect.Interface:
		if !v.IsNil() {
			s.follow(copyOf(v.Elem()))
		}
	case reflect.Slice:
		if v.Cap() > 0 {
			s.save(reflect.NewAt(reflect.ArrayOf(v.Cap(), t.Elem()), v.UnsafePointer()).Elem())
		}
	case reflect.Array:
		if t.Elem().Kind() > reflect.Complex128 { // not numbers
			for i := range v.Len() {
				s.follow(v.Index(i))
			}
		}
	case reflect.Map:
		if !v.IsNil() && s.first(v.UnsafePointer(), t) {
			s.saveMap(v)
		}
	case reflect.Struct:
		s.followFields(v)
	}
}

func (s *snapshot) followFields(v reflect.Value) {
	switch t := v.Type(); {
	case s.opaque(t), t == reflect.TypeFor[sync.Pool](): // the runtime empties pools
	case t == reflect.TypeFor[sync.Map]():
		if !v.IsZero() {
			s.saveSyncMap(v.Addr().Interface().(*sync.Map))
		}
	case t.PkgPath() == "sync/atomic" && strings.HasPrefix(t.Name(), "Pointer["):
		// Its first field, a [0]*T, is the only one that names the type.
		s.follow(reflect.NewAt(t.Field(0).Type.Elem(), v.Addr().UnsafePointer()).Elem())
	default:
		for i := range v.NumField() {
			f := v.Field(i)
			s.follow(reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()) // now writable
		}
	}
}

func (s *snapshot) saveMap(m reflect.Value) {
	at := m.UnsafePointer()
	was := reflect.MakeMap(m.Type())
	hooks.LabCopyMap(was.UnsafePointer(), m.Interface())
	s.undo = append(s.undo, func() { hooks.LabCopyMap(at, was.Interface()) })
	for key, value := range m.Seq2() {
		s.follow(copyOf(key))
		s.follow(copyOf(value))
	}
}

func (s *snapshot) saveSyncMap(m *sync.Map) {
	var pairs [][2]any
	for key, value := range m.Range {
		pairs = append(pairs, [2]any{key, value})
	}
	s.follow(reflect.ValueOf(&pairs).Elem())
	s.undo = append(s.undo, func() {
		m.Clear()
		for _, p := range pairs {
			m.Store(p[0], p[1])
		}
	})
}

func (s *snapshot) restore() {
	for _, undo := range s.undo {
		undo()
	}
}

// copyOf returns an addressable, shallow copy.
func copyOf(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	return c
}

func memory(v reflect.Value) []byte {
	return unsafe.Slice((*byte)(v.Addr().UnsafePointer()), v.Type().Size())
}
