// Package process is called by the code that lab rewrites, so that several processes of it can run
// in one. This package is not a stable API.
package process

import (
	"reflect"
	"time"

	"6.824/mr/mrtest/internal/system"
)

// OnStart adds functions that initialize a package. Each process calls them in this order.
func OnStart(initializers ...func()) { system.OnStart(initializers...) }

// Var returns the calling process's own instance of a package-level variable.
func Var[T any](shared *T) *T { return system.Variable(shared) }

// Registered wraps the value that gob.Register gets, whose registry all processes share:
// gob.Register(x) becomes gob.Register(Registered(x)).
func Registered(value any) any {
	system.Current().RecordGobType(value)
	return value
}

// Sleep is time.Sleep. It does not return in a process that has died.
func Sleep(d time.Duration) { system.Current().Sleep(d) }

// Go wraps the function of a new goroutine, so that it belongs to the calling process and a panic
// ends only that: go f(x) becomes go Go(f)(x).
func Go[F any](f F) F {
	p := system.Current()
	v := reflect.ValueOf(f)
	return reflect.MakeFunc(v.Type(), func(args []reflect.Value) []reflect.Value {
		p.Enter()
		defer p.Recover() // which does not return after a panic
		p.Proceed()
		if v.Type().IsVariadic() {
			return v.CallSlice(args)
		}
		return v.Call(args)
	}).Interface().(F)
}
