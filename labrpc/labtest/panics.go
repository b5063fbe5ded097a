package labtest

import "fmt"

// catchPanic calls f. If f panics, catchPanic returns the panic as an error.
//
// The runner uses catchPanic around optional work on a failed run, such as rendering a web page. A
// bug in that work must not keep the failure from being reported.
func catchPanic(f func()) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	f()
	return nil
}
