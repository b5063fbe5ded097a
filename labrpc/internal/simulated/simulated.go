// Package simulated has what package loop needs of the simulator beyond the methods of a host.
// Package sim replaces these functions, so that a program without it does not link it.
package simulated

// RunLoop calls run. On a goroutine of a simulated world, a panic in run that no caller recovers
// from fails that world's run, and does not end the process.
var RunLoop = func(run func()) { run() }

// QuietPace returns a function like the Pace of a simulated process, but whose calls don't count as
// a use of the machine's clock. It returns nil for any other host.
var QuietPace = func(any) func() float64 { return nil }

// SetsTimer tells a simulated process that its code has set a timer. It ignores any other host.
var SetsTimer = func(any) {}
