package repeat

import (
	"runtime"
	"sync"
)

// initRuntime lists the functions for repeating package initialization. They exist only in the
// patched Go runtime with which the lab command builds tests.
type initRuntime interface {
	// LabRetire stops the goroutines and timers of the original initialization, and returns the
	// import paths of the packages that each run must initialize again.
	LabRetire() []string
	// LabInitializeAgain initializes those packages in the caller's synctest bubble.
	LabInitializeAgain()
}

// initHooks gives access to those functions. The patch declares them as methods of runtime.Frames,
// so that a type assertion can detect them. initHooks is nil if the runtime is unpatched.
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
// initialization in the code under test creates a channel, timer or goroutine. Such objects work
// in virtual time only if they are created inside the run's synctest bubble.
func MustInitialize() bool { return reinitializedPackages() != nil }

// Initialize repeats the package initialization of the code under test, in the caller's bubble. If
// that panics, Initialize returns the panic's value, and otherwise nil.
func Initialize() (panicValue any) {
	defer func() { panicValue = recover() }()
	initHooks.LabInitializeAgain()
	return nil
}
