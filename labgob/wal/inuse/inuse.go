// Package inuse, a part of files, mr and the commands, waits for a file that is open elsewhere.
// Windows refuses to rename, replace or remove such a file, even if it is only being read, as by
// another of our commands or by a virus scanner. This package is not a stable API.
package inuse

import (
	"errors"
	"runtime"
	"syscall"
	"time"
)

const (
	timeout = 2 * time.Second // as in the go command's cmd/internal/robustio
	pause   = 10 * time.Millisecond
)

// Retry calls change, which renames or removes one file, and returns its last error. On Windows it
// repeats the call for up to two seconds, as long as the error may mean that a file is open.
func Retry(change func() error) error {
	err := change()
	for waited := time.Duration(0); mayBeOpen(err) && waited < timeout; waited += pause {
		time.Sleep(pause)
		err = change()
	}
	return err
}

func mayBeOpen(err error) bool {
	const (
		accessDenied     = syscall.Errno(5)  // ERROR_ACCESS_DENIED, for a file to replace
		sharingViolation = syscall.Errno(32) // ERROR_SHARING_VIOLATION, for one to move or remove
	)
	return runtime.GOOS == "windows" &&
		(errors.Is(err, accessDenied) || errors.Is(err, sharingViolation))
}
