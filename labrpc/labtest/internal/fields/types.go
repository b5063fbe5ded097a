package fields

import (
	"reflect"
	"strings"
	"sync"
)

// isData reports whether values of a type are state of a server in the package home. Locks,
// channels, functions and the harness are not. Nor are the objects of other packages behind a
// pointer, such as a logger: goroutines outside the simulation may be using them.
func isData(t reflect.Type, home string) bool {
	pointer := false
	for range maxDepth { // a type may be its own element
		switch t.Kind() {
		case reflect.Chan, reflect.Func, reflect.UnsafePointer:
			return false
		case reflect.Map: // the keys of a map of channels say who waits
			return true
		case reflect.Pointer, reflect.Slice, reflect.Array:
			pointer, t = t.Kind() == reflect.Pointer, t.Elem()
		case reflect.Struct:
			s := structOf(t)
			return !s.hidden && (!pointer || s.plain || strings.HasPrefix(t.PkgPath(), home))
		default:
			return true
		}
	}
	return false
}

func isHarness(t reflect.Type) bool {
	return t.Name() == "Persister" || t.PkgPath() == "6.824/labrpc"
}

// structInfo caches what is slow to get from package reflect.
type structInfo struct {
	fields []reflect.StructField
	hidden bool // a lock, or a part of the harness
	plain  bool // an atomic value, or all its fields are exported
}

var structs sync.Map // reflect.Type → *structInfo

func structOf(t reflect.Type) *structInfo {
	if s, ok := structs.Load(t); ok {
		return s.(*structInfo)
	}
	pkg := t.PkgPath()
	s := &structInfo{plain: true,
		hidden: isHarness(t) || strings.HasSuffix("/"+pkg, "/sync") ||
			strings.HasSuffix(t.Name(), "Mutex")}
	for i := range t.NumField() {
		s.fields = append(s.fields, t.Field(i))
		s.plain = s.plain && (t.Field(i).IsExported() || pkg == "sync/atomic")
	}
	structs.Store(t, s)
	return s
}
