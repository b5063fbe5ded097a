package repeat

import (
	"runtime"
	"sync"
)

// The runtime of an earlier release of lab lacks these entry points.
var initializer, _ = any(new(runtime.Frames)).(interface {
	LabRetire() []string
	LabInitializeAgain()
})

// repeated returns the packages that each run initializes again. [Isolate] calls it first.
var repeated = sync.OnceValue(func() []string {
	if initializer == nil {
		return nil
	}
	return initializer.LabRetire()
})

// MustInitialize reports whether the initialization of the code under test makes something that
// belongs to a bubble, such as a channel, a timer or a goroutine. Each run then needs its own.
func MustInitialize() bool { return repeated() != nil }

// Initialize initializes that code again, in the caller's bubble. It returns the value of a panic.
func Initialize() (panicked any) {
	defer func() { panicked = recover() }()
	initializer.LabInitializeAgain()
	return nil
}
