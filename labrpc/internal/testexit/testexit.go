// Package testexit notices that package testing ends a goroutine, as t.Fatal and t.Skip do. Unlike
// a panic, that can't be recovered.
package testexit

import "runtime"

// A Cause is the method of a test that ends a goroutine.
type Cause string

// The causes. Fatal and testify's require call FailNow, and Skip calls SkipNow.
const (
	FailNow Cause = "testing.(*common).FailNow"
	SkipNow Cause = "testing.(*common).SkipNow"
)

// Or returns recovered, unless that is nil. Then it returns the [Cause] that is ending the
// goroutine, or nil if there is none. A deferred function calls it with the result of recover.
func Or(recovered any) any {
	if recovered != nil {
		return recovered
	}
	var callers [4]uintptr // the deferred function, its wrapper, Goexit and the cause
	for _, pc := range callers[:runtime.Callers(2, callers[:])] {
		name := Cause(runtime.FuncForPC(pc - 1).Name())
		if name == FailNow || name == SkipNow {
			return name
		}
	}
	return nil
}
