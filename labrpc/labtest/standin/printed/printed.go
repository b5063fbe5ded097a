// Package printed, for adapters, replaces the functions with which the code under test prints, in
// the copy that the lab command builds. The text goes where it went before, and into the trace:
// see [sim.Printing].
package printed

import (
	"fmt"
	"io"
	"os"
	"reflect"
	"strings"

	"6.824/labrpc/labtest/sim"
)

// Log returns the writer for a logger that writes to out.
func Log(out io.Writer) io.Writer { return sim.Printing(out) }

// file is Log for files only: what goes into a buffer or a hash is not printed.
func file(out io.Writer) io.Writer {
	if _, ok := out.(*os.File); ok {
		return sim.Printing(out)
	}
	return out
}

// Print is fmt.Print.
func Print(a ...any) (int, error) { return Fprint(os.Stdout, a...) }

// Println is fmt.Println.
func Println(a ...any) (int, error) { return Fprintln(os.Stdout, a...) }

// Printf is fmt.Printf.
func Printf(format string, a ...any) (int, error) { return Fprintf(os.Stdout, format, a...) }

// Fprint is fmt.Fprint.
func Fprint(w io.Writer, a ...any) (int, error) { return fmt.Fprint(file(w), a...) }

// Fprintln is fmt.Fprintln.
func Fprintln(w io.Writer, a ...any) (int, error) { return fmt.Fprintln(file(w), a...) }

// Fprintf is fmt.Fprintf.
func Fprintf(w io.Writer, format string, a ...any) (int, error) {
	return fmt.Fprintf(file(w), format, a...)
}

// BuiltinPrint is like the built-in function print.
func BuiltinPrint(a ...any) { fmt.Fprint(file(os.Stderr), strings.Join(shallow(a), "")) }

// BuiltinPrintln is like the built-in function println.
func BuiltinPrintln(a ...any) { fmt.Fprintln(file(os.Stderr), strings.Join(shallow(a), " ")) }

// shallow formats values without calling their methods or reading what they point to, which the
// built-in functions don't do either.
func shallow(values []any) (texts []string) {
	for _, value := range values {
		switch v := reflect.ValueOf(value); {
		case v.Kind() == reflect.String:
			value = v.String()
		case v.Kind() == reflect.Bool:
			value = v.Bool()
		case v.CanInt():
			value = v.Int()
		case v.CanUint():
			value = v.Uint()
		case v.CanFloat():
			value = v.Float()
		default:
			value = reflect.TypeOf(value)
		}
		texts = append(texts, fmt.Sprint(value))
	}
	return texts
}
