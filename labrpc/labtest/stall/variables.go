package stall

import "6.824/labrpc/labtest/internal/stalls"

// PerServer gives each server its own instances of a package's variables, as if it were a process.
// variables has pointers to them. A server calls the initializers as it starts.
func PerServer(path string, variables []any, initializers ...func()) {
	stalls.AddPackage(stalls.Package{Path: path, Variables: variables, Initializers: initializers})
}

// Var returns the calling server's instance of a package-level variable: see [PerServer].
func Var[T any](shared *T) *T { return stalls.Current().Variable(shared).(*T) }

// OwnVariables gives the calling [Daemon] its instances. server is its name on the network. The
// test must make its own calls of the server's methods through call.
func OwnVariables(server string) (call func(func())) {
	return stalls.Current().BecomeServer(server).WithVariables
}
