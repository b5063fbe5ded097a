package wal

import (
	"errors"
	"fmt"
	"time"
)

// ErrHung means that a disk has neither done nor failed a write. The write may still take effect,
// so this process must not write anything else to that file.
var ErrHung = errors.New("the disk does not answer")

// Await calls write on another goroutine and returns its result, or [ErrHung] after a minute and a
// second for each of its megabytes. It is for event loops, which a hung disk would freeze.
func Await(bytes int, write func() error) error {
	done := make(chan error, 1)
	go func() { done <- write() }()
	const steps = 4 // so that a process that was suspended does not blame its disk
	limit := time.Minute + time.Duration(bytes/1e6)*time.Second
	for range steps {
		select {
		case err := <-done:
			return err
		case <-time.After(limit / steps):
		}
	}
	return fmt.Errorf("%w within %v", ErrHung, limit)
}
