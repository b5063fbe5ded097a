package labtest

import "runtime"

// breakpoint stops the process in the debugger, at the virtual time that -lab.break gives. The
// debugger shows the comment below to the user. It is a variable so that a test can replace it.
var breakpoint = func() {
	// The run is paused just before the event. Set a breakpoint in the code, and continue.
	runtime.Breakpoint()
}
