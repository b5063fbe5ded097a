package system

// Simulated processes share one address space, but each needs its own package-level variables.
// The lab command therefore rewrites the code under test to access them through [Variable].

// initializers run at the start of each process. They initialize the package-level variables of
// the code under test and call its init functions.
var initializers []func()

// OnStart registers functions that each process runs before its main function. It may only be
// called from an init function.
func OnStart(functions ...func()) { initializers = append(initializers, functions...) }

// Variable returns the calling process's own instance of a package-level variable. The instance
// starts as the zero value. Outside of a run, Variable returns shared itself.
func Variable[T any](shared *T) *T {
	p := Current()
	if p.machine == nil {
		return shared
	}

	p.system.mu.Lock()
	defer p.system.mu.Unlock()
	instance, ok := p.variables[shared].(*T)
	if !ok {
		instance = new(T)
		p.variables[shared] = instance
	}
	return instance
}

// Initialize sets *shared to newValue(), and makes each process initialize its own instance in the
// same way. It may only be called from an init function.
func Initialize[T any](shared *T, newValue func() T) {
	*shared = newValue()
	OnStart(func() { *Variable(shared) = newValue() })
}
