// Package standin holds the packages that lab puts into its copy of a MapReduce for the course, so
// that its processes run in the simulator and touch nothing real. They are exported only for that.
// This package is not a stable API.
//
//	process                what the rewritten code calls: variables, goroutines and sleeps
//	os, ioutil, filepath   files, as on Linux
//	net, http, rpc         net/rpc, over the simulated network
//	log                    a logger per process
//
// Each has the names of the standard package that solutions of the lab use, with the same
// meanings. Code that uses another name does not build with them, and lab then runs it as real
// processes. So it does if a run calls for something that is not modelled, such as a file in
// /proc.
package standin
