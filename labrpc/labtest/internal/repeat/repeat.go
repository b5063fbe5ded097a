// Package repeat makes runs of arbitrary code repeatable. It seeds the runtime's random choices,
// and resets package-level variables between runs. Both need the patched ("seeded") Go runtime
// with which the lab command builds tests: see main/lab/internal/build/seeded. With the stock
// runtime, this package does nothing.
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

// seededRuntime has the entry points of the patched runtime.
type seededRuntime interface {
	// LabSeed seeds the caller's synctest bubble. All other goroutines of the bubble must be
	// blocked.
	LabSeed(seed uint64)
	// LabVariables returns pointers to the package-level variables under test, by import path.
	LabVariables() map[string][]any
	// LabCopyMap overwrites a map with a clone of another, including its iteration order.
	LabCopyMap(to unsafe.Pointer, from any)
}

// The patches add the entry points as methods of runtime.Frames. Finding them by a type assertion
// lets this package compile with the stock runtime too.
var hooks, hasSeededRuntime = any(new(runtime.Frames)).(seededRuntime)

// Seeded reports whether the binary has the seeded runtime.
func Seeded() bool { return hasSeededRuntime }

// Seed makes the runtime's random choices in the caller's bubble depend only on scenario and seed.
// Call it at the start of the bubble.
func Seed(scenario string, seed int64) {
	if !hasSeededRuntime {
		return
	}
	hash := fnv.New64a()
	hash.Write([]byte(scenario))
	synctest.Wait()
	hooks.LabSeed(hash.Sum64() ^ uint64(seed))
}

// runMu is held for the duration of a run, because all runs share the package-level variables.
var runMu sync.Mutex

// Isolate waits until no other run is in progress, and then saves the package-level variables of
// the code under test. Calling end restores the variables and lets the next run begin.
func Isolate() (end func()) {
	if !hasSeededRuntime {
		return func() {}
	}
	runMu.Lock()
	s := &snapshot{packages: restorableVariables(), seen: map[objectID]bool{}}
	for _, pointers := range s.packages {
		for _, p := range pointers {
			s.save(reflect.ValueOf(p).Elem())
		}
	}
	return func() {
		defer runMu.Unlock()
		s.restore()
	}
}

// restorableVariables returns pointers to the variables that Isolate restores, by import path. It
// omits any package that has a background goroutine outside the simulation. That goroutine could
// access the variables while they are being restored.
var restorableVariables = sync.OnceValue(func() map[string][]any {
	const settleTime = 100 * time.Millisecond
	variables := maps.Clone(hooks.LabVariables())

	// Some packages are initialized again in each run. Their original background goroutines were
	// stopped, so these packages need no check.
	candidates := maps.Clone(variables)
	for _, pkg := range reinitializedPackages() {
		delete(candidates, pkg)
	}
	active := packagesWithGoroutines(candidates)
	if len(active) > 0 {
		// Wait and check again. A goroutine may be about to exit, or about to become an HTTP
		// server, which packagesWithGoroutines ignores.
		time.Sleep(settleTime)
		active = packagesWithGoroutines(candidates)
	}

	for _, pkg := range active {
		delete(variables, pkg)
	}
	return variables
})

// packagesWithGoroutines returns the import path of each given package that started a goroutine
// which is still alive. Only the keys of packages are used. It ignores goroutines started by test
// files, and HTTP servers, which many programs start for pprof.
func packagesWithGoroutines(packages map[string][]any) []string {
	const panicFormat = 2 // the debug level that prints stacks as a panic does
	var dump strings.Builder
	_ = pprof.Lookup("goroutine").WriteTo(&dump, panicFormat) // Writing to a Builder cannot fail.

	var active []string
	for stack := range strings.SplitSeq(dump.String(), "\n\n") {
		calls, creator, _ := strings.Cut(stack, "\ncreated by ")
		isHTTPServer := strings.Contains(calls, "\nnet/http.")
		isStartedByTest := strings.Contains(creator, "_test.go:")
		if isHTTPServer || isStartedByTest {
			continue
		}
		for pkg := range packages {
			if strings.HasPrefix(creator, pkg+".") {
				active = append(active, pkg)
			}
		}
	}
	return active
}
