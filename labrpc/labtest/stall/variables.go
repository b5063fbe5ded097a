package stall

import "6.824/labrpc/labtest/internal/stalls"

// PerServer gives each server private copies of the package-level variables of the package with
// the given import path, as if the server were a separate process. variables holds pointers to the
// originals. Each server calls the initializers when it starts.
func PerServer(path string, variables []any, initializers ...func()) {
	stalls.AddPackage(stalls.Package{Path: path, Variables: variables, Initializers: initializers})
}

// Var returns the calling server's copy of a package-level variable that was passed to
// [PerServer]. Outside of a server, it returns shared. Instrumented code uses *Var(&x) in place of
// x.
func Var[T any](shared *T) *T { return stalls.Current().Variable(shared).(*T) }

// OwnVariables gives a server its private copies of the variables that were passed to [PerServer].
// Call it from the start function passed to [Daemon]. server is the server's name on the network.
//
// The returned function, runAsServer, calls its argument with access to the server's copies. A
// test that calls the server's methods directly must wrap those calls in runAsServer.
func OwnVariables(server string) (runAsServer func(func())) {
	return stalls.Current().BecomeServer(server).WithVariables
}
