package os

// labExit is a hook that Exit calls first, with the exit code. The test framework uses the hook to
// end only a simulated process instead of the whole test binary.
var labExit = func(int) {}

// LabOnExit sets the hook that Exit calls. It may be called only during package initialization.
//
// The receiver is unused. LabOnExit is a method of an existing type so that the test framework can
// detect it with a type assertion, and still compile with the unmodified standard library.
func (*LinkError) LabOnExit(f func(code int)) { labExit = f }
