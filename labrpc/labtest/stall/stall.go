// Package stall is called by the code that the lab command instruments. It is public only so that
// such code can import it. In a simulation, code takes no time, so nothing would ever happen
// between a server's Unlock and its next Lock. The command therefore inserts sites, at which a
// goroutine may stall (be descheduled for some virtual time). See "Stalls" in
// main/docs/reference/determinism.md. This package is not a stable API.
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
	// A Lock records who holds a mutex, so that a deadlock can be reported as a cycle.
	Lock = stalls.Lock
)

// Enable declares that the binary contains instrumented code. Unless it is called, scenarios that
// need stalls are skipped, and reports quote no executed lines.
func Enable() { stalls.Instrumented.Store(true) }

// At marks a site, at which the calling goroutine may stall. If the goroutine's simulated process
// has crashed, At may block forever.
func At(site *Site) {
	stalls.Jitter()
	stalls.BlockIfStopped()
	if o := stalls.CurrentIfDirected(); o != nil {
		o.Visit(site)
	}
}

// After calls [At] and returns v. It places a site within an expression: n.Load() + 1 becomes
// After(site, n.Load()) + 1.
func After[T any](site *Site, v T) T {
	At(site)
	return v
}

// Go wraps f, the function of a new goroutine. The wrapper lets the goroutine stall before f
// begins, and turns a panic in f into a failure of the run. The statement go f(x) becomes go
// Go(site, f)(x), which still evaluates f and x on the parent goroutine.
func Go[F any](site *Site, f F) F {
	// The owner is the simulated process or test client to which this goroutine belongs.
	owner := stalls.Current()
	if owner == nil {
		return f
	}
	startedBy := site.Op.What // the statement or function that starts the goroutine
	// The lab command also wraps the argument of a method named Go, as in wg.Go(f). That method
	// may be the user's own, and may recover from the panics of f itself.
	catchesPanics := owner.CatchesPanics() && startedBy != "Go"
	// A go statement passes the owner on to the new goroutine, but a timer does not.
	inheritsOwner := startedBy != "AfterFunc"
	tracksGoroutines := owner.Director != nil
	needsWrapper := tracksGoroutines || catchesPanics || !inheritsOwner
	if !needsWrapper {
		return f
	}

	fn := reflect.ValueOf(f)
	inherit := stalls.Fork()
	wrapper := func(args []reflect.Value) (results []reflect.Value) {
		// After a caught panic, the wrapper returns these zero values.
		for out := range fn.Type().Outs() {
			results = append(results, reflect.Zero(out))
		}
		owner.Enter()
		// Enter also discards the state recorded under the goroutine's ID. Call it again on exit,
		// because a later goroutine may get the same ID.
		defer owner.Enter()
		if catchesPanics {
			defer owner.CatchPanic()
		}
		inherit()
		At(site)
		if fn.Type().IsVariadic() {
			return fn.CallSlice(args)
		}
		return fn.Call(args)
	}
	return reflect.MakeFunc(fn.Type(), wrapper).Interface().(F)
}

// Daemon calls start, which starts a server in a test that has no simulated machines. The server's
// goroutines stop when kill is called, as if they were a process.
func Daemon(start func()) (kill func()) { return stalls.Current().Spawn(start) }
