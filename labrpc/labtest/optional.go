package labtest

import "fmt"

// withoutPanic calls f, and returns its panic as an error. It is for the steps that explain a
// failure, none of which may cost the report.
func withoutPanic(f func()) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	f()
	return nil
}
