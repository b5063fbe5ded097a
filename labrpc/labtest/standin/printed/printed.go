// Package printed replaces the printing functions in the lab command's copy of the code under
// test. The output still reaches its original destination, and is also recorded in the trace of
// the run. Reports can then show each printed line next to the events that surrounded it. This
// package is not a stable API.
package printed

import (
	"fmt"
	"io"
	"os"
	"reflect"
	"strings"

	"6.824/labrpc/labtest/sim"
)

// Log wraps out, the destination of a logger, so that the logged text is also recorded.
func Log(out io.Writer) io.Writer { return sim.Printing(out) }

// traceIfFile wraps out so that its text is also recorded, but only if out is a file. Writing to a
// buffer or a hash does not count as printing.
func traceIfFile(out io.Writer) io.Writer {
	if _, ok := out.(*os.File); ok {
		return sim.Printing(out)
	}
	return out
}

// Print replaces [fmt.Print].
func Print(a ...any) (int, error) { return Fprint(os.Stdout, a...) }

// Println replaces [fmt.Println].
func Println(a ...any) (int, error) { return Fprintln(os.Stdout, a...) }

// Printf replaces [fmt.Printf].
func Printf(format string, a ...any) (int, error) { return Fprintf(os.Stdout, format, a...) }

// Fprint replaces [fmt.Fprint].
func Fprint(w io.Writer, a ...any) (int, error) { return fmt.Fprint(traceIfFile(w), a...) }

// Fprintln replaces [fmt.Fprintln].
func Fprintln(w io.Writer, a ...any) (int, error) { return fmt.Fprintln(traceIfFile(w), a...) }

// Fprintf replaces [fmt.Fprintf].
func Fprintf(w io.Writer, format string, a ...any) (int, error) {
	return fmt.Fprintf(traceIfFile(w), format, a...)
}

// BuiltinPrint replaces the built-in function print.
func BuiltinPrint(a ...any) { fmt.Fprint(traceIfFile(os.Stderr), formatLikeBuiltin(a, "")) }

// BuiltinPrintln replaces the built-in function println.
func BuiltinPrintln(a ...any) { fmt.Fprintln(traceIfFile(os.Stderr), formatLikeBuiltin(a, " ")) }

// formatLikeBuiltin formats values and joins them with separator. Like the built-in print, it
// never calls a method of a value or follows a pointer.
func formatLikeBuiltin(values []any, separator string) string {
	texts := make([]string, len(values))
	for i, value := range values {
		texts[i] = fmt.Sprint(scalarOrType(value))
	}
	return strings.Join(texts, separator)
}

// scalarOrType converts a string, boolean or number to a predeclared type, which has no methods.
// For any other value, it returns the value's type.
func scalarOrType(value any) any {
	v := reflect.ValueOf(value)
	switch {
	case v.Kind() == reflect.String:
		return v.String()
	case v.Kind() == reflect.Bool:
		return v.Bool()
	case v.CanInt():
		return v.Int()
	case v.CanUint():
		return v.Uint()
	case v.CanFloat():
		return v.Float()
	default:
		return reflect.TypeOf(value)
	}
}
