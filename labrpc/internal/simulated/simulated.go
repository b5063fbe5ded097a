// Package simulated connects the simulator with packages loop and labrpc, beyond their APIs.
// Package sim replaces the functions that loop calls, so a program without sim does not link it.
package simulated

// ExpectClosing tells a new *labrpc.Network that it belongs to a simulated run. Crashes and the end
// of the run routinely cut off its clients, so its ErrClosed is not worth logging. Package labrpc
// sets this function.
var ExpectClosing func(network any)

// RunLoop calls run. On a goroutine of a simulated world, a panic in run that no caller recovers
// from fails that world's run, and ends only the goroutine.
var RunLoop = func(run func()) { run() }

// QuietPace returns a function like the Pace of a simulated process, but whose calls don't count as
// a use of the machine's clock. It returns nil for any other host.
var QuietPace = func(any) func() float64 { return nil }

// SetsTimer tells a simulated process that its code has set a timer. It ignores any other host.
var SetsTimer = func(any) {}
