package labtest

import "fmt"

// catchPanic calls f. If f panics, it returns the panic as an error. It guards the optional steps
// that explain a failure, such as shrinking, so that a bug in them can't suppress the report.
func catchPanic(f func()) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	f()
	return nil
}
