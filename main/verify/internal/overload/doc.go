// Package overload tests the four references on Raft with ten times the load that they can take.
// It has only tests. Packages mr and pow each have a TestOverload of their own.
package overload
