package cli

import (
	"errors"
	"fmt"
	"io"
	"syscall"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/atomicfile"
	"6.824/main/internal/outfile"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
)

// An errWriter remembers the first error of the writer that it wraps. Code can then print without
// checking each call, and a full disk is still noticed at the end.
type errWriter struct {
	io.Writer
	err error
}

func (w *errWriter) Write(p []byte) (int, error) {
	n, err := w.Writer.Write(p)
	if w.err == nil {
		w.err = err
	}
	return n, err
}

// failed reports whether a write has failed. A closed pipe, as in "lab list | head", does not
// count as a failure.
func (w *errWriter) failed() bool {
	return w.err != nil && !errors.Is(w.err, syscall.EPIPE)
}

// printParagraph prints a message in the language of out, wrapped to the width of a report.
func printParagraph(out screen.Screen, message contract.Message) {
	fmt.Fprintln(out, screen.Wrap(message.In(out.Words), report.Width, "\n"))
}

// saveOutput writes data to path atomically. It refuses to overwrite any of the command's inputs.
func saveOutput(path string, data []byte, inputs ...outfile.Input) error {
	if err := outfile.CheckAgainst(inputs, outfile.Output{Path: path}); err != nil {
		return err
	}
	return atomicfile.Save(path, data)
}
