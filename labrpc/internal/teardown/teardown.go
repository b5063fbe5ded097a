// Package teardown lets the simulator say that its network is closed as a matter of routine.
package teardown

// Expect tells a new *labrpc.Network that it belongs to a simulated run. Crashes and the end of the
// run cut off its clients, so its ErrClosed is not worth logging. Package labrpc sets Expect.
var Expect func(network any)
