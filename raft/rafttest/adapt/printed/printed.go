// Package printed takes the place of the calls with which code of the course prints, when lab run
// -code tests it. The text goes where it went before, and into the trace: see [sim.Printing].
package printed

import (
	"fmt"
	"io"
	"os"

	"6.824/labrpc/labtest/sim"
)

// Stdout returns the writer for fmt.Print and its relatives.
func Stdout() io.Writer { return sim.Printing(os.Stdout) }

// Log returns the writer for a logger that writes to out.
func Log(out io.Writer) io.Writer { return sim.Printing(out) }

// File returns the writer for fmt.Fprint and its relatives. What they write to a buffer or a hash
// is not printed.
func File(out io.Writer) io.Writer {
	if _, ok := out.(*os.File); ok {
		return sim.Printing(out)
	}
	return out
}

// Print is like the built-in function print.
func Print(args ...any) {
	for _, arg := range args {
		fmt.Fprint(sim.Printing(os.Stderr), arg)
	}
}

// Println is like the built-in function println.
func Println(args ...any) { fmt.Fprintln(sim.Printing(os.Stderr), args...) }
