package labtest

import "runtime"

// breakpoint stops the process in the debugger. The simulator calls it at the virtual time given
// by -lab.break. breakpoint is a variable so that a test can replace it.
//
// The comment in the function's body is addressed to the user, who sees it when the debugger
// stops.
var breakpoint = func() {
	// The run is paused just before the event. Set a breakpoint in the code, and continue.
	runtime.Breakpoint()
}
