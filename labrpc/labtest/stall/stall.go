// Package stall, for adapters, is called by the code that the lab command instruments, and is
// exported only for that. In a simulation code takes no time, so nothing would ever happen between
// a server's Unlock and its next Lock. The command adds sites there at which a goroutine may
// stall: see main/docs/reference/stalls.md.
package stall

import (
	"reflect"

	"6.824/labrpc/labtest/internal/stalls"
)

type (
	// A Site is a point in the source at which a goroutine may stall.
	Site = stalls.Site
	// A Place is a line of the source.
	Place = stalls.Place
	// A Note is a line that a report may quote.
	Note = stalls.Note
	// A Lock records who holds a mutex, so that a deadlock can be reported as a cycle.
	Lock = stalls.Lock
)

// Enable declares that the binary has sites or notes. Without that, scenarios about stalls are
// skipped, and reports quote no steps.
func Enable() { stalls.Instrumented.Store(true) }

// At may stall the calling goroutine. It does not return in a process that has been stopped.
func At(site *Site) {
	stalls.Linger()
	stalls.Proceed()
	if o := stalls.Calling(); o != nil {
		o.Visit(site)
	}
}

// Pass records that the calling goroutine is at a note, if its run is traced.
func Pass(note *Note) {
	if o := stalls.Noting(); o != nil {
		o.Pass(note, true)
	}
}

// If is [Pass] within a condition: it records and returns the condition's value.
func If[B ~bool](note *Note, value B) B {
	if o := stalls.Noting(); o != nil {
		o.Pass(note, bool(value))
	}
	return value
}

// Index records which element of a map or a list the calling goroutine uses, if its run is traced:
// m[key] becomes m[Index(note, key)].
func Index[K any](note *Note, key K) K {
	if o := stalls.Noting(); o != nil {
		o.Index(note, key)
	}
	return key
}

// Operation begins a method that the suite may call as a client, if its run is traced. The method
// defers the result.
func Operation(name string) (end func()) {
	if o := stalls.Noting(); o != nil && o.Process == nil {
		return o.Operate(name)
	}
	return func() {}
}

// After is [At] within an expression: it returns v, which has just been computed.
func After[T any](site *Site, v T) T {
	At(site)
	return v
}

// Go wraps the function of a new goroutine, which may stall before it begins: go f(x) becomes go
// Go(site, f)(x). So f and x are still evaluated by the go statement.
func Go[F any](site *Site, f F) F {
	// The goroutine of a go statement inherits its owner anyway, but that of a timer does not.
	o := stalls.Current()
	// A method named Go may be the user's own, and recover from the panics of f.
	catches := o != nil && o.Catches() && site.Op.What != "Go"
	if o == nil || (o.Director == nil && !catches && site.Op.What != "AfterFunc") {
		return f
	}
	v := reflect.ValueOf(f)
	begin := stalls.Fork()
	return reflect.MakeFunc(v.Type(), func(args []reflect.Value) (results []reflect.Value) {
		for i := range v.Type().NumOut() { // in case of a panic
			results = append(results, reflect.Zero(v.Type().Out(i)))
		}
		o.Enter()
		defer o.Enter() // the next goroutine with this one's ID must not inherit its past
		if catches {
			defer o.Catch()
		}
		begin()
		At(site)
		if v.Type().IsVariadic() {
			return v.CallSlice(args)
		}
		return v.Call(args)
	}).Interface().(F)
}

// Daemon calls start, which starts a server in a test that has no simulated machines. The server's
// goroutines stop when kill is called, as if they were a process.
func Daemon(start func()) (kill func()) { return stalls.Current().Spawn(start) }
