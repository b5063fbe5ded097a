// Package repeat makes runs of arbitrary code repeatable, in a binary that lab has built with the
// runtime of main/lab/internal/seeded. With the stock runtime it does nothing.
package repeat

import (
	"bytes"
	"hash/fnv"
	"maps"
	"reflect"
	"runtime"
	"runtime/pprof"
	"sync"
	"testing/synctest"
	"unsafe"
)

// The seeded runtime offers its entry points as methods of a type that every runtime has.
var hooks, seeded = any(new(runtime.Frames)).(interface {
	LabSeed(seed uint64)
	LabVariables() map[string][]any
	LabCopyMap(to unsafe.Pointer, from any)
})

// Seeded reports whether the binary has the seeded runtime.
func Seeded() bool { return seeded }

// Seed seeds the runtime's choices in the caller's bubble, which has just begun.
func Seed(scenario string, seed int64) {
	if !seeded {
		return
	}
	name := fnv.New64a()
	name.Write([]byte(scenario))
	synctest.Wait()
	hooks.LabSeed(name.Sum64() ^ uint64(seed))
}

var oneRun sync.Mutex

// Isolate waits until no other run goes on, and saves the package-level variables of the code
// under test. The function that it returns restores them.
func Isolate() (end func()) {
	if !seeded {
		return func() {}
	}
	oneRun.Lock()
	s := &snapshot{packages: variables(), seen: map[object]bool{}}
	for _, pointers := range s.packages {
		for _, p := range pointers {
			s.save(reflect.ValueOf(p).Elem())
		}
	}
	return func() {
		defer oneRun.Unlock()
		s.restore()
	}
}

// variables returns pointers to the variables to restore, by package. It leaves out packages that
// have started a goroutine before the first run: that may use them at any time.
var variables = sync.OnceValue(func() map[string][]any {
	var stacks bytes.Buffer
	_ = pprof.Lookup("goroutine").WriteTo(&stacks, 2) // a buffer does not fail
	all := maps.Clone(hooks.LabVariables())
	maps.DeleteFunc(all, func(pkg string, _ []any) bool {
		return bytes.Contains(stacks.Bytes(), []byte("\ncreated by "+pkg+"."))
	})
	return all
})
