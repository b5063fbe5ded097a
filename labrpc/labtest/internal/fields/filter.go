package fields

import (
	"path"
	"reflect"
	"strings"
	"sync"
)

// isServerState reports whether values of type t should be shown as state of a server that is
// declared in the package serverPkg.
//
// Locks, channels, functions and objects of the test harness are excluded. A pointer to another
// package's struct, such as a logger, is excluded if the struct has unexported fields. Goroutines
// outside the simulation may be using such a struct. Pointers, slices and arrays are judged by
// their element type.
func isServerState(t reflect.Type, serverPkg string) bool {
	isBehindPointer := false
	for range maxDepth { // The limit handles recursive types such as "type T []T".
		switch t.Kind() {
		case reflect.Chan, reflect.Func, reflect.UnsafePointer:
			return false
		case reflect.Map: // Even a map of channels is useful: its keys show who is waiting.
			return true
		case reflect.Pointer, reflect.Slice, reflect.Array:
			isBehindPointer = t.Kind() == reflect.Pointer
			t = t.Elem()
		case reflect.Struct:
			info := structInfoOf(t)
			if info.isHidden {
				return false
			}
			pointsToOpaque := isBehindPointer && info.isOpaque
			isServerType := strings.HasPrefix(t.PkgPath(), serverPkg)
			return !pointsToOpaque || isServerType
		default:
			return true
		}
	}
	return false
}

// isHarness reports whether t belongs to the simulated storage or network.
func isHarness(t reflect.Type) bool {
	return t.Name() == "Persister" || t.PkgPath() == "6.824/labrpc"
}

// isSyncType reports whether t is a mutex, or is declared in package sync or a replacement for it.
func isSyncType(t reflect.Type) bool {
	return path.Base(t.PkgPath()) == "sync" || strings.HasSuffix(t.Name(), "Mutex")
}

// A structInfo caches properties of a struct type that are slow to get from package reflect.
type structInfo struct {
	fields   []reflect.StructField
	isHidden bool // whether the type is for synchronization, or part of the harness
	isOpaque bool // whether the type has unexported fields and is not from sync/atomic
}

var structInfoCache sync.Map // map[reflect.Type]*structInfo

// structInfoOf returns the cached structInfo for t, computing it if necessary.
func structInfoOf(t reflect.Type) *structInfo {
	if info, ok := structInfoCache.Load(t); ok {
		return info.(*structInfo)
	}
	info := &structInfo{isHidden: isHarness(t) || isSyncType(t)}
	for f := range t.Fields() {
		info.fields = append(info.fields, f)
		if !f.IsExported() && t.PkgPath() != "sync/atomic" {
			info.isOpaque = true
		}
	}
	structInfoCache.Store(t, info)
	return info
}
