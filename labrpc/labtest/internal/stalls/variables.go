package stalls

import (
	"math/rand"
	"reflect"
	"slices"
	"time"
)

// This file gives each simulated server private copies of the package-level variables, because the
// 2026 edition of the course runs each server as a separate process. The lab command rewrites each
// use of such a variable so that it goes through [Owner.Variable]. Clients and the test use the
// originals, because the course also runs the clients and the test in one process.

// A Package describes a Go package whose variables are copied for each server.
type Package struct {
	Path         string
	Variables    []any    // pointers to the original variables
	Initializers []func() // the variables' initializers, followed by the init functions
}

// packages holds the registered packages, in the order in which Go initialized them.
var packages []Package

// AddPackage registers a package. It ignores repeated calls, since init may run again in each run.
func AddPackage(p Package) {
	if !slices.ContainsFunc(packages, func(q Package) bool { return q.Path == p.Path }) {
		packages = append(packages, p)
	}
}

// InitializeVariables creates and initializes o's copies of the variables. The calling goroutine
// must be o's only goroutine.
func (o *Owner) InitializeVariables() {
	if packages == nil {
		return
	}
	// Code may derive a random seed from the clock. Sleep so that each server starts in a
	// different millisecond, as real processes do.
	time.Sleep(time.Millisecond)
	// An init function may seed math/rand from the virtual clock, which is the same in every run.
	// Reseed it afterwards, so that runs still differ.
	//lint:ignore SA1019 the code under test uses this source
	defer rand.Seed(rand.Int63())

	// Fill the map before any of the server's code runs. The map is then read-only and needs no
	// lock. A lock would add synchronization that could hide data races.
	o.variables = map[any]any{}
	for _, p := range packages {
		for _, shared := range p.Variables {
			o.variables[shared] = reflect.New(reflect.TypeOf(shared).Elem()).Interface()
		}
	}
	for _, p := range packages {
		for _, initialize := range p.Initializers {
			initialize()
		}
	}
}

// Variable returns a pointer to o's copy of the variable to which shared points. It returns shared
// if o is nil or has no copy.
func (o *Owner) Variable(shared any) any {
	if o != nil {
		if own, ok := o.variables[shared]; ok {
			return own
		}
	}
	return shared
}

// WithVariables calls f, which sees o's copies of the variables if o has any. o may be nil.
func (o *Owner) WithVariables(f func()) {
	if o != nil && o.variables != nil {
		// Make o the owner of this goroutine while f runs, and then restore the previous owner.
		if caller := Current(); caller != nil {
			defer caller.Group.Enter()
		}
		o.Group.Enter()
	}
	f()
}

// BecomeServer creates o's copies of the variables, for a server that runs without a simulated
// machine. It returns a new owner for the server's RPC handlers, which shares o's copies. It
// returns nil if o is nil or no package is registered.
func (o *Owner) BecomeServer(name string) *Owner {
	if o == nil || packages == nil {
		return nil
	}
	o.InitializeVariables()
	defer o.Group.Enter() // NewServer moves this goroutine to the new owner, so move it back
	handlers := o.NewServer(name)
	handlers.variables = o.variables
	return handlers
}
