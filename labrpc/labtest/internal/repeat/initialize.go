package repeat

import (
	"runtime"
	"sync"
)

// initRuntime has the entry points with which the patched runtime repeats package initialization.
type initRuntime interface {
	// LabRetire stops the goroutines and timers of the original initialization, and returns the
	// import paths of the packages that each run must initialize again.
	LabRetire() []string
	// LabInitializeAgain initializes those packages in the caller's synctest bubble.
	LabInitializeAgain()
}

// initHooks is nil with the stock runtime, and with the patched runtime of older releases of lab.
// The patches add their entry points as methods of runtime.Frames, a type that every runtime has.
var initHooks, _ = any(new(runtime.Frames)).(initRuntime)

// reinitializedPackages returns the packages that each run initializes again. The first call,
// which [Isolate] makes, also stops the goroutines and timers of their original initialization.
var reinitializedPackages = sync.OnceValue(func() []string {
	if initHooks == nil {
		return nil
	}
	return initHooks.LabRetire()
})

// MustInitialize reports whether each run must call [Initialize]. That is the case if package
// initialization in the code under test creates a channel, timer or goroutine, because these work
// in virtual time only if they are created inside the run's synctest bubble.
func MustInitialize() bool { return reinitializedPackages() != nil }

// Initialize repeats the package initialization of the code under test, in the caller's bubble. If
// that panics, Initialize returns the panic's value, and otherwise nil.
func Initialize() (panicValue any) {
	defer func() { panicValue = recover() }()
	initHooks.LabInitializeAgain()
	return nil
}
