package stalls

import (
	"math/rand"
	"reflect"
	"slices"
	"time"
)

// In the course of 2026, each server is a process, and so has its own package-level variables. The
// lab command rewrites each use of one into a call that leads here. Clients and the test use the
// variables themselves, as they are one process in the course, too.

// A Package is one whose variables each server has an instance of.
type Package struct {
	Path         string
	Variables    []any    // pointers
	Initializers []func() // set the variables' first values, and then call each init
}

// packages are in the order in which Go has initialized them.
var packages []Package

// AddPackage is called by a package's init, perhaps again in each run.
func AddPackage(p Package) {
	if !slices.ContainsFunc(packages, func(q Package) bool { return q.Path == p.Path }) {
		packages = append(packages, p)
	}
}

// InitializeVariables gives o its own variables. The calling goroutine must be its only one.
func (o *Owner) InitializeVariables() {
	if packages == nil {
		return
	}
	// Real processes start in different milliseconds, so the clock gives them different seeds.
	time.Sleep(time.Millisecond)
	// An init may seed the global source from that clock, which is the same in every run.
	//lint:ignore SA1019 the code under test uses this source
	defer rand.Seed(rand.Int63())

	// The map is complete before any code runs. So it needs no lock, which would hide data races.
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

// Variable returns o's instance of a variable. o may be nil.
func (o *Owner) Variable(shared any) any {
	if o != nil {
		if own, ok := o.variables[shared]; ok {
			return own
		}
	}
	return shared
}

// WithVariables calls f so that it uses o's variables, if there are any. o may be nil.
func (o *Owner) WithVariables(f func()) {
	if o != nil && o.variables != nil {
		if caller := Current(); caller != nil {
			defer caller.Group.Enter()
		}
		o.Group.Enter()
	}
	f()
}

// BecomeServer is InitializeVariables for a server without a simulated machine. It returns the
// owner of that server's handlers, which shares the variables, or nil if there are none.
func (o *Owner) BecomeServer(name string) *Owner {
	if o == nil || packages == nil {
		return nil
	}
	o.InitializeVariables()
	defer o.Group.Enter()
	handlers := o.NewServer(name)
	handlers.variables = o.variables
	return handlers
}
