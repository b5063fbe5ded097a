package os

// labExit is called by Exit, before that does anything else.
var labExit = func(int) {}

// LabOnExit sets labExit. The kit must also compile with the stock library, so it finds this
// method by a type assertion. Only an init may call it.
func (*LinkError) LabOnExit(f func(code int)) { labExit = f }
