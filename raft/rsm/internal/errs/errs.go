// Package errs has the error that a service's servers and clients share. Package clerk exports it.
package errs

import "errors"

// ErrMaybe marks the error of an operation that may have been executed, whatever else that error
// wraps.
var ErrMaybe = errors.New("the operation may have been executed")
