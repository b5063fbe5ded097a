// Package repeat makes runs of arbitrary code repeatable, in a binary that lab has built with the
// runtime of main/lab/internal/build/seeded. With the stock runtime it does nothing.
package repeat

import (
	"hash/fnv"
	"maps"
	"reflect"
	"runtime"
	"runtime/pprof"
	"strings"
	"sync"
	"testing/synctest"
	"time"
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

// variables returns pointers to the variables to restore, by package. It leaves out packages with
// a goroutine outside of the runs, which may use them at any time.
var variables = sync.OnceValue(func() map[string][]any {
	all := maps.Clone(hooks.LabVariables())
	others := maps.Clone(all)
	for _, pkg := range repeated() {
		delete(others, pkg)
	}
	busy := withGoroutines(others)
	if len(busy) > 0 { // they may be about to end or to listen
		time.Sleep(100 * time.Millisecond)
		busy = withGoroutines(others)
	}
	for _, pkg := range busy {
		delete(all, pkg)
	}
	return all
})

// withGoroutines returns the packages that have started a goroutine. Those of tests do not count,
// nor HTTP servers, which many programs start for pprof.
func withGoroutines(packages map[string][]any) (busy []string) {
	var stacks strings.Builder
	_ = pprof.Lookup("goroutine").WriteTo(&stacks, 2) // a builder does not fail
	for stack := range strings.SplitSeq(stacks.String(), "\n\n") {
		calls, creator, _ := strings.Cut(stack, "\ncreated by ")
		if strings.Contains(calls, "\nnet/http.") || strings.Contains(creator, "_test.go:") {
			continue
		}
		for pkg := range packages {
			if strings.HasPrefix(creator, pkg+".") {
				busy = append(busy, pkg)
			}
		}
	}
	return busy
}
